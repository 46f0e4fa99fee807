import type { CallOptions } from "@quorate/client";
import { reasonAndOutcomeOf, createError } from "./error.ts";
import { type Deadline, deadlineAt, parseTimeout } from "./deadline.ts";
import { eventsMax } from "./position.ts";

/** The size of an item in a batch. */
export interface BatchItem {
  readonly events: number;
  readonly bytes: number;
}

/** The initial size limit of a batch. It is halved whenever a node rejects a batch as too large. */
const initialBytesMax = 262_144;

/** Delays an item's own timeout, so that the client can report its more specific error first. */
const graceMs = 250;

/** Returns the result of an item, or throws its error. */
export type ResultThunk<Result> = () => Result;

interface QueuedItem<Item, Result> {
  readonly item: Item;
  readonly expiresAt: number;
  readonly end: (result: ResultThunk<Result>) => void;
}

/** Runs one batch at a time. Items that arrive while a batch is running form the next batch. */
export class Batcher<Item extends BatchItem, Result> {
  private readonly run: (items: readonly Item[], deadline: Deadline) => Promise<readonly ResultThunk<Result>[]>;
  private readonly waiting: QueuedItem<Item, Result>[] = [];
  private isRunning = false;
  private bytesMax = initialBytesMax;

  constructor(run: Batcher<Item, Result>["run"]) {
    this.run = run;
  }

  /** Queues an item. Resolves with its result, or rejects on timeout or cancellation. */
  async submit(item: Item, options: CallOptions): Promise<Result> {
    const { signal } = options;
    const timeoutMs = parseTimeout(options);
    return await new Promise((resolve) => {
      let hasEnded = false;
      const queued: QueuedItem<Item, Result> = {
        item,
        expiresAt: performance.now() + timeoutMs,
        end: (result) => {
          clearTimeout(timer);
          signal?.removeEventListener("abort", abort);
          // A second result, after a timeout or cancellation, must not create an unhandled rejection.
          if (!hasEnded) resolve((async () => result())());
          hasEnded = true;
        },
      };
      const rejectItem = (reason: "CANCELLED" | "DEADLINE", message: string): void => {
        const index = this.waiting.indexOf(queued);
        if (index >= 0) this.waiting.splice(index, 1);
        const outcome = index >= 0 ? "not-applied" : "unknown";
        queued.end(() => {
          throw createError(reason, message, { outcome, cause: signal?.reason });
        });
      };
      const abort = (): void => rejectItem("CANCELLED", "the operation was cancelled by its AbortSignal");
      const timer = setTimeout(
        () => rejectItem("DEADLINE", `the operation timed out after ${timeoutMs} ms`),
        timeoutMs + graceMs,
      );
      this.waiting.push(queued);
      signal?.addEventListener("abort", abort, { once: true });
      if (signal?.aborted === true) abort();
      void this.drainQueue();
    });
  }

  private async drainQueue(): Promise<void> {
    if (this.isRunning) return;
    this.isRunning = true;
    // Let items that are queued in the same tick join the batch.
    await Promise.resolve();
    while (this.waiting.length > 0) {
      const batch = this.waiting.splice(0, this.countFittingItems());
      const expiresAt = batch.reduce((latest, queued) => Math.max(latest, queued.expiresAt), 0);
      const items = batch.map(({ item }) => item);
      try {
        const results = await this.run(items, deadlineAt(expiresAt));
        for (const [index, queued] of batch.entries()) queued.end(results[index] as ResultThunk<Result>);
      } catch (error) {
        if (reasonAndOutcomeOf(error).reason === "VALUE_TOO_LARGE" && batch.length > 1) {
          this.bytesMax /= 2;
          this.waiting.unshift(...batch);
          continue;
        }
        const fail = (): never => {
          throw error;
        };
        for (const queued of batch) queued.end(fail);
      }
    }
    this.isRunning = false;
  }

  /** The number of waiting items that fit into one register. */
  private countFittingItems(): number {
    let [events, bytes] = [0, 0];
    const tooMany = this.waiting.findIndex(({ item }, index) => {
      events += item.events;
      bytes += item.bytes;
      return index > 0 && (events > eventsMax || bytes > this.bytesMax);
    });
    return tooMany === -1 ? this.waiting.length : tooMany;
  }
}
