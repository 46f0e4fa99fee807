import { setTimeout as sleep } from "node:timers/promises";
import { withTimeout } from "@quorate/harness/wait";
import type { LoadReport } from "../generators/load.ts";
import { createRecorder } from "../generators/recorder.ts";
import { type ActorDriver, TIMEOUT_MS } from "./system.ts";

export type ActorOperation = "call" | "hot" | "message" | "workflow";

const INSTANCES = 1_000;
const RECEIVERS = 100;
const POLL_MS = 10;

/** Runs closed-loop loads on one system, and verifies every result. */
export class ActorLoad {
  readonly #driver: ActorDriver;
  #operations = 0;
  /** The value that each counter must have once all operations are applied. */
  readonly #expected = new Map<string, number>();
  /** The values that each counter has yet to return. Concurrent calls may be applied in any order. */
  readonly #outstanding = new Map<string, Set<unknown>>();
  readonly #awaitedReceivers = new Set<string>();

  constructor(driver: ActorDriver) {
    this.#driver = driver;
  }

  /**
   * Starts operations for `durationMs`, and measures until all their work is done. Rejects if an operation fails or has
   * a wrong result.
   */
  async run(operation: ActorOperation, callers: number, durationMs: number): Promise<LoadReport> {
    const recorder = createRecorder(callers, performance.now());
    const endsAt = performance.now() + durationMs;
    const loops = Array.from({ length: callers }, async (_, caller) => {
      do {
        const startedAt = performance.now();
        await this.#perform(operation, ++this.#operations);
        recorder.recordSuccess(caller, startedAt, performance.now(), 0);
      } while (performance.now() < endsAt);
    });
    const finished = Promise.all(loops).then(() => this.#awaitDelivery());
    recorder.end(await withTimeout(`the ${operation} load to finish`, durationMs + TIMEOUT_MS, finished));
    return recorder.reports()[0];
  }

  async #perform(operation: ActorOperation, serial: number): Promise<void> {
    if (operation === "workflow") {
      const result = await this.#driver.runWorkflow(`workflow-${serial}`, serial);
      if (result !== 8 * serial) throw new Error(`workflow-${serial} must return ${8 * serial}, got ${String(result)}`);
      return;
    }
    const id = operation === "hot" ? "hot" : `${operation}-${serial % INSTANCES}`;
    const outstanding = this.#outstanding.getOrInsertComputed(id, () => new Set()).add(this.#expectIncrement(id));
    const count = await (operation === "message" ? this.#send(id, serial) : this.#driver.add(id));
    if (!outstanding.delete(count)) throw new Error(`${id} lost or repeated a call: it returned ${String(count)}`);
  }

  #send(id: string, serial: number): Promise<unknown> {
    // Each pass over the senders shifts their receivers by one.
    const to = `receiver-${(serial + Math.floor(serial / INSTANCES)) % RECEIVERS}`;
    this.#expectIncrement(to);
    this.#awaitedReceivers.add(to);
    return this.#driver.send(id, to);
  }

  #expectIncrement(id: string): number {
    const count = (this.#expected.get(id) ?? 0) + 1;
    this.#expected.set(id, count);
    return count;
  }

  /** Resolves with the time at which the last poll began, so that a system is not charged for slow reads. */
  async #awaitDelivery(): Promise<number> {
    for (; ; await sleep(POLL_MS)) {
      const polledAt = performance.now();
      const reads = [...this.#awaitedReceivers].map(async (id) => {
        const [received, sent = 0] = [Number(await this.#driver.read(id)), this.#expected.get(id)];
        if (received > sent) throw new Error(`${id} must receive ${sent} messages, got ${received}`);
        if (received === sent) this.#awaitedReceivers.delete(id);
      });
      await Promise.all(reads);
      if (this.#awaitedReceivers.size === 0) return polledAt;
    }
  }
}
