import { fileURLToPath } from "node:url";
import type { Client } from "@quorate/client";
import { eventually } from "@quorate/harness/wait";
import { mapConcurrently } from "@quorate/primitives";
import { withClient } from "../../cluster/support/cluster-fixture.ts";
import { sleepUnlessStopped } from "../faults/processes.ts";
import { bankPrefix, checkBankTotal } from "./bank.ts";
import { type ClientOptions, ClientLoops, countOutcome } from "./clients.ts";

/** The `--machines` file that the alarms need. */
export const reminderFile: string = fileURLToPath(new URL("../../cluster/leases/reminder.ts", import.meta.url));

const ttlMs = 1_000;
const timeoutMs = 3_000;
const watchMs = 5_000;

/**
 * Clients of the services besides keys and transactions: locks, TTLs, alarms, watches, snapshots and backups. The last
 * three check the total of a running `Bank`.
 */
export class ServiceLoad extends ClientLoops {
  /** Counts by operation, outcome and reason. */
  readonly outcomes: Map<string, number> = new Map();
  readonly problems: string[] = [];
  readonly #tokens = new Set<number>();
  #highestToken = 0;
  #expiring = 0;
  /** The ids of the reminder instances whose alarm was set successfully. */
  readonly #reminders: string[] = [];
  #remindersSent = 0;

  constructor(options: ClientOptions) {
    super({ ...options, credentials: { ...options.credentials, timeoutMs } });
    const repeat = (name: string, pauseMs: number, operation: (client: Client) => Promise<void>): void =>
      this.repeat(pauseMs, (client) => countOutcome(this.outcomes, name, operation(client)));
    repeat("lock", 100, (client) => this.#checkLockTokens(client));
    repeat("lock", 100, (client) => this.#checkLockTokens(client));
    repeat("ttl", 200, (client) => this.#putWithTtl(client));
    repeat("alarm", 200, (client) => this.#setAlarm(client));
    repeat("watch", 100, (client) => this.#checkWatch(client));
    repeat("snapshot", 1_000, (client) => this.#checkSnapshot(client));
    repeat("backup", 6_000, (client) => this.#checkBackup(client));
  }

  /** Waits until every TTL has expired and every alarm has fired. Rejects if that does not happen. */
  async audit(): Promise<void> {
    await withClient({ ...this.options.credentials, endpoints: this.options.endpoints() }, async (client) => {
      await eventually("the expiry of all TTLs", async () => {
        const keys = await Array.fromAsync(client.listKeys({ prefix: "ttl/" }));
        if (keys.length > 0) throw new Error(`${keys.join()} remain`);
        return true;
      });
      await mapConcurrently(this.#reminders, 16, async (id) => {
        const rings = await eventually(`the alarm of reminder ${id}`, async () => {
          const { state } = await client.machine("reminder", id).get();
          return (state as { readonly rings: number }).rings || undefined;
        });
        if (rings !== 1) this.problems.push(`the alarm of reminder ${id} fired ${rings} times`);
      });
    });
  }

  async #checkLockTokens(client: Client): Promise<void> {
    const highestBefore = this.#highestToken;
    const lock = await client.lock("chaos", { ttlMs: 2 * ttlMs, timeoutMs });
    if (lock.fence <= highestBefore || this.#tokens.has(lock.fence)) {
      this.problems.push(`fencing token ${lock.fence} was reused, or granted after token ${highestBefore}`);
    }
    this.#tokens.add(lock.fence);
    this.#highestToken = Math.max(this.#highestToken, lock.fence);
    await lock.release();
  }

  async #putWithTtl(client: Client): Promise<void> {
    const [key, sentAt] = [`ttl/${this.#expiring++}`, performance.now()];
    await client.put(key, "value", { ttlMs });
    await sleepUnlessStopped(ttlMs / 2, this.signal);
    if ((await client.get(key)) === undefined && performance.now() - sentAt < ttlMs) {
      this.problems.push(`${key} expired early`);
    }
  }

  async #setAlarm(client: Client): Promise<void> {
    const id = String(this.#remindersSent++);
    await client.machine("reminder", id).execute("set", { afterMs: ttlMs });
    this.#reminders.push(id);
  }

  async #checkWatch(client: Client): Promise<void> {
    const accounts = client.follow({ prefix: bankPrefix });
    const values = (): Uint8Array[] => [...accounts.values()].map(({ value }) => value);
    accounts.on("change", () => this.#checkBank("a watch", values()));
    await sleepUnlessStopped(watchMs, this.signal);
    accounts.close();
    await accounts.ready;
  }

  async #checkSnapshot(client: Client): Promise<void> {
    const values = await Array.fromAsync(client.list({ prefix: bankPrefix }), ({ value }) => value);
    this.#checkBank("a snapshot", values);
  }

  async #checkBackup(client: Client): Promise<void> {
    const values: Uint8Array[] = [];
    for await (const entries of (await client.backup({ signal: this.signal })).entries) {
      for (const { key, value } of entries) if (key.startsWith(`kv/${bankPrefix}`)) values.push(value);
    }
    this.#checkBank("a backup", values);
  }

  /** The accounts are created in one transaction, so a reader sees none or all of them. */
  #checkBank(reader: string, values: readonly Uint8Array[]): void {
    const amounts = values.map((value) => Number(Buffer.from(value).toString()));
    const problem = amounts.length === 0 ? undefined : checkBankTotal(amounts, reader);
    if (problem !== undefined) this.problems.push(problem);
  }
}
