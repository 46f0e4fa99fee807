import { type ClientProcess, type Context, classifyFailure } from "../context.ts";
import { sleep } from "../globals.ts";
import { absent } from "../model.ts";
import { keyPrefix } from "../plan.ts";
import { textOf } from "./calls.ts";

/** Watches the workload's keys. Each event counts as a read between the start of the watch and its arrival. */
export class WatchWorkload {
  /** The value of each key according to the current watch. */
  readonly values = new Map<string, string>();
  readonly #context: Context;
  readonly #stop = new AbortController();

  constructor(context: Context) {
    this.#context = context;
  }

  /** Watches until {@link stop} is called. Starts a new watch whenever one ends. */
  async runClient(process: ClientProcess): Promise<void> {
    while (!this.#stop.signal.aborted) {
      await this.#watch(process).catch((error: unknown) => classifyFailure(this.#context, error));
      if (!this.#stop.signal.aborted) await sleep(20);
    }
  }

  stop(): void {
    this.#stop.abort();
  }

  async #watch(process: ClientProcess): Promise<void> {
    const { history, report, count } = this.#context;
    const startedAt = history.nextTimestamp();
    const delivered = new Map<string, string[]>();
    this.values.clear();
    for await (const event of process.client.watch({ prefix: keyPrefix }, { signal: this.#stop.signal })) {
      if (event.type === "synced") continue;
      count("watch event");
      const value = event.type === "put" ? textOf(event) : absent;
      this.values.set(event.key, value);
      history.recordRead(process.name, event.key, startedAt, value);
      if (value === absent) continue;
      const earlier = delivered.get(event.key) ?? [];
      const newer = earlier.find((other) => other === value || history.precedes(value, other));
      if (newer !== undefined) {
        report("a watch never goes back", "R22", `${event.key} was ${newer} and then ${value}`);
      }
      delivered.set(event.key, [...earlier, value]);
    }
  }
}
