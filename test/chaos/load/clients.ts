import { setMaxListeners } from "node:events";
import { type Client, type ConnectOptions, QuorateError } from "@quorate/client";
import { withClient } from "../../cluster/support/cluster-fixture.ts";
import { sleepUnlessStopped } from "../faults/processes.ts";
import type { Random } from "../random.ts";

/** The options that all workloads share. */
export interface ClientOptions {
  readonly random: Random;
  /** The URLs of the nodes that are currently serving. */
  readonly endpoints: () => readonly string[];
  readonly credentials?: Pick<ConnectOptions, "tls" | "token" | "discovery" | "timeoutMs">;
}

/** Concurrent clients, each of which moves to a random node every few seconds. */
export class ClientLoops {
  protected readonly options: ClientOptions;
  readonly #stop = new AbortController();
  readonly #loops: Promise<void>[] = [];
  protected readonly signal: AbortSignal = this.#stop.signal;

  constructor(options: ClientOptions) {
    this.options = options;
    setMaxListeners(0, this.signal);
  }

  /** Repeats an operation until stopped, with random pauses that average `pauseMs`. */
  protected repeat(pauseMs: number, operation: (client: Client, random: Random) => Promise<unknown>): void {
    const [{ endpoints, credentials }, random] = [this.options, this.options.random.fork()];
    const useClient = async (client: Client): Promise<void> => {
      const until = performance.now() + random.between(1_000, 5_000);
      while (!this.signal.aborted && performance.now() < until) {
        await operation(client, random);
        await sleepUnlessStopped(random.below(2 * pauseMs), this.signal);
      }
    };
    const loop = (async () => {
      while (!this.signal.aborted)
        await withClient({ ...credentials, endpoints: random.shuffled(endpoints()) }, useClient);
    })();
    // `stop` reports the failure.
    loop.catch(() => undefined);
    this.#loops.push(loop);
  }

  /** Stops after the operations in progress. Rejects if a client failed. */
  async stop(): Promise<void> {
    this.#stop.abort();
    await Promise.all(this.#loops);
  }
}

/** Awaits an operation, and counts it as `name outcome reason`. Resolves with whether it was applied. */
export async function countOutcome(counts: Map<string, number>, name: string, task: Promise<void>): Promise<boolean> {
  const outcome = await task.then(
    () => "applied",
    (error: unknown) => {
      if (error instanceof QuorateError) return `${error.outcome} ${error.reason}`;
      throw error;
    },
  );
  const key = `${name} ${outcome}`;
  counts.set(key, (counts.get(key) ?? 0) + 1);
  return outcome === "applied";
}
