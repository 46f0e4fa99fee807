import type { Stream } from "@quorate/simulator/services";
import { type ClientProcess, type Context, classifyFailure } from "../context.ts";
import { sleep } from "../globals.ts";

const name = "queue";
const ttlMs = 3_000;

/** The share of the seeds with lock users that also run this workload. It costs several times as much as the others. */
const share = 0.15;

/** Builds a wait queue that is long enough to be paged. Checks that it is served in order, by one holder at a time. */
export class LockQueueWorkload {
  readonly #context: Context;
  readonly #stream: Stream;
  /** The number of waiters; 0 if the seed does not run this workload. */
  readonly waiters: number;
  #last: { readonly fence: number; readonly signal: AbortSignal } | undefined;

  constructor(context: Context) {
    this.#context = context;
    this.#stream = context.simulation.stream.fork("lock queue workload");
    this.waiters = context.plan.lockers > 0 && this.#stream.chance(share) ? this.#stream.between(80, 130) : 0;
  }

  /** Acquires the lock once. Some waiters time out or cancel in the middle of the queue. */
  async runClient(process: ClientProcess): Promise<void> {
    const stream = this.#stream;
    await sleep(stream.between(0, 300));
    const cancellation = new AbortController();
    const timer = stream.chance(0.1) ? setTimeout(() => cancellation.abort(), stream.between(0, 2_000)) : undefined;
    const timeoutMs = stream.chance(0.1) ? stream.between(0, 2_000) : undefined;
    try {
      await this.#acquireAndRelease(process, { timeoutMs, signal: cancellation.signal });
    } catch (error) {
      classifyFailure(this.#context, error);
    } finally {
      clearTimeout(timer);
    }
  }

  /** Acquires the lock after its register was deleted. */
  async checkReclaimed(process: ClientProcess): Promise<void> {
    await this.#acquireAndRelease(process, { timeoutMs: 20_000 });
  }

  async #acquireAndRelease(
    process: ClientProcess,
    options: { timeoutMs: number | undefined; signal?: AbortSignal },
  ): Promise<void> {
    const { report, count } = this.#context;
    const lock = await process.client.lock(name, { ttlMs, ...options });
    const last = this.#last;
    if (!lock.signal.aborted) {
      count("queued lock acquired");
      if (last?.signal.aborted === false) {
        report("a lock has one holder", "R73", `${lock.fence} was granted during ${last.fence}`);
      } else if (last !== undefined && lock.fence <= last.fence) {
        // Fencing tokens are assigned when a waiter joins the queue, so this also checks that waiters are served in
        // order.
        report("fencing tokens increase", "R72", `${lock.fence} was granted after ${last.fence}`);
      }
      this.#last = lock;
      // The first holder keeps the lock longer, so that the queue grows.
      await sleep(last === undefined ? 800 : 1);
    }
    await lock.release();
  }
}
