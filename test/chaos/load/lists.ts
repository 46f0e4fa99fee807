import type { Client } from "@quorate/client";
import { mapConcurrently } from "@quorate/primitives";
import { withClient } from "../../cluster/support/cluster-fixture.ts";
import type { Random } from "../random.ts";
import { type ClientOptions, ClientLoops, countOutcome } from "./clients.ts";
import { type Writer, findListProblem, slots } from "./list-history.ts";

interface ListLoadOptions extends ClientOptions {
  /** The number of accounts between the keys of the writers. Their total is 0. */
  readonly keys: number;
  /** Whether the accounts exist already. */
  readonly isFilled?: boolean;
  readonly writers: number;
  /** The number of clients that transfer between the accounts. Default: none. */
  readonly transfers?: number;
  /** The average pause between two lists. A writer pauses for a twentieth of it. */
  readonly pauseMs: number;
}

export const prefix = "list/";
const keysPerTransaction = 100;

/** Writers whose keys span all pages of a range, and a client that checks each list of it as one atomic read (L1 to L8). */
export class ListLoad extends ClientLoops {
  /** Counts by operation, outcome and reason. */
  readonly outcomes: Map<string, number> = new Map();
  readonly problems: string[] = [];
  /** Resolves when the accounts exist, and the lists begin. */
  readonly filled: Promise<void>;
  readonly #keys: number;
  readonly #writers: readonly Writer[];

  constructor(options: ListLoadOptions) {
    super(options);
    this.#keys = options.keys;
    this.#writers = Array.from({ length: options.writers }, (_, id) => ({ id, isMover: id % 2 === 1, steps: [] }));
    this.filled = options.isFilled === true ? Promise.resolve() : this.#fill();
    for (const writer of this.#writers) this.repeat(options.pauseMs / 20, (client) => this.#step(client, writer));
    for (let index = 0; index < (options.transfers ?? 0); index++) {
      this.repeat(options.pauseMs / 20, async (client, random) => {
        await this.filled;
        await countOutcome(
          this.outcomes,
          "transfer",
          transfer(client, random.below(this.#keys), random.below(this.#keys)),
        );
      });
    }
    this.repeat(options.pauseMs, async (client, random) => {
      await this.filled;
      await countOutcome(this.outcomes, "list", this.#check(client, random));
    });
  }

  async #fill(): Promise<void> {
    const { credentials, endpoints } = this.options;
    const keys = Array.from({ length: this.#keys }, (_, position) => keyAt(position));
    const batches = Map.groupBy(keys, (_, index) => Math.floor(index / keysPerTransaction)).values();
    await withClient({ ...credentials, endpoints: endpoints(), timeoutMs: 30_000 }, (client) =>
      mapConcurrently(batches, 4, async (batch) => {
        const put = () =>
          client.transaction(async (tx) => void (await Promise.all(batch.map((key) => tx.put(key, "")))));
        while (!this.signal.aborted && !(await countOutcome(this.outcomes, "fill", put())));
      }),
    );
  }

  /** Takes the writer's next step, or repeats its last one. A delayed attempt finds a later step, and writes nothing. */
  async #step(client: Client, { id, isMover, steps }: Writer): Promise<void> {
    if (steps.at(-1)?.return !== Infinity) steps.push({ call: performance.now(), return: Infinity });
    const step = steps.length;
    const keyOf = (number: number) => {
      const slot = number % slots;
      // Consecutive steps are far apart, in both directions.
      return `${keyAt(Math.floor((((2 * slot) % slots) * this.#keys) / slots) + id)}/${id}/${slot}`;
    };
    const move = () =>
      client.transaction(async (tx) => {
        const previous = await tx.get(keyOf(step - 1));
        const started = await tx.get(`mover/${id}`);
        if (step === 1 ? started !== undefined : numberOf(previous?.value) !== step - 1) return;
        if (step === 1) await tx.put(`mover/${id}`, "");
        await Promise.all([tx.delete(keyOf(step - 1)), tx.put(keyOf(step), String(step))]);
      });
    const overwrite = async () => void (await client.update<number>(keyOf(step), (old) => Math.max(old ?? 0, step)));
    if (await countOutcome(this.outcomes, "step", isMover ? move() : overwrite()))
      (steps.at(-1) as Writer["steps"][number]).return = performance.now();
  }

  async #check(client: Client, random: Random): Promise<void> {
    const seen = new Map<number, Map<number, number>>();
    const call = performance.now();
    let [firstEntry, accounts, total] = [Infinity, 0, 0];
    for await (const { key, value } of client.list({ prefix, reverse: random.chance(0.3) })) {
      if (firstEntry === Infinity) firstEntry = performance.now();
      const [, , id, slot] = key.split("/");
      if (id === undefined) [accounts, total] = [accounts + 1, total + numberOf(value)];
      else seen.getOrInsertComputed(Number(id), () => new Map()).set(Number(slot), numberOf(value));
    }
    if (this.signal.aborted) return;
    const problem =
      accounts === this.#keys && total === 0
        ? findListProblem(this.#writers, seen, { call, firstEntry })
        : `it has ${accounts} of ${this.#keys} accounts, whose total is ${total}`;
    if (problem !== undefined) this.problems.push(`a list showed no state that existed: ${problem}`);
  }
}

/** Moves 1 between two accounts. A balance keeps the size of its value. */
export async function transfer(client: Client, from: number, to: number): Promise<void> {
  await client.transaction(async (tx) => {
    const add = async (position: number, amount: number): Promise<void> => {
      const value = (await tx.get(keyAt(position)))?.value;
      await tx.put(keyAt(position), String(numberOf(value) + amount).padEnd(value?.length ?? 0));
    };
    await Promise.all(from === to ? [add(from, 0)] : [add(from, -1), add(to, 1)]);
  });
}

export function keyAt(position: number): string {
  return prefix + String(position).padStart(7, "0");
}

function numberOf(value: Uint8Array | undefined): number {
  return value === undefined ? Number.NaN : Number(Buffer.from(value).toString());
}
