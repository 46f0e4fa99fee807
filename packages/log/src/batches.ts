import type { CallOptions } from "@quorate/client";
import { factsOf, failure } from "./error.ts";
import { type Patience, patienceUntil, timeoutOf } from "./deadline.ts";
import { eventsMax } from "./position.ts";

/** The size of an item in a batch. */
export interface Weighed {
  readonly events: number;
  readonly bytes: number;
}

/** The initial size limit of a batch. It is halved whenever a node rejects a batch as too large. */
const bytesMaxFirst = 262_144;

/** Delays an item's own timeout, so that the client can report its more specific error first. */
const graceMs = 250;

/** Returns the result of an item, or throws its error. */
export type Answer<Result> = () => Result;

interface Asked<Item, Result> {
  readonly item: Item;
  readonly endBy: number;
  readonly end: (answer: Answer<Result>) => void;
}

/** Runs one batch at a time. Items that arrive while a batch is running form the next batch. */
export class Batches<Item extends Weighed, Result> {
  private readonly run: (items: readonly Item[], patience: Patience) => Promise<readonly Answer<Result>[]>;
  private readonly waiting: Asked<Item, Result>[] = [];
  private isRunning = false;
  private bytesMax = bytesMaxFirst;

  constructor(run: Batches<Item, Result>["run"]) {
    this.run = run;
  }

  /** Queues an item. Resolves with its result, or rejects on timeout or cancellation. */
  async ask(item: Item, options: CallOptions): Promise<Result> {
    const { signal } = options;
    const timeoutMs = timeoutOf(options);
    return await new Promise((resolve) => {
      let hasEnded = false;
      const asked: Asked<Item, Result> = {
        item,
        endBy: performance.now() + timeoutMs,
        end: (answer) => {
          clearTimeout(timer);
          signal?.removeEventListener("abort", abort);
          // A second result, after a timeout or cancellation, must not create an unhandled rejection.
          if (!hasEnded) resolve((async () => answer())());
          hasEnded = true;
        },
      };
      const giveUp = (reason: "CANCELLED" | "DEADLINE", message: string): void => {
        const index = this.waiting.indexOf(asked);
        if (index >= 0) this.waiting.splice(index, 1);
        const outcome = index >= 0 ? "not-applied" : "unknown";
        asked.end(() => {
          throw failure(reason, message, { outcome, cause: signal?.reason });
        });
      };
      const abort = (): void => giveUp("CANCELLED", "the operation was cancelled by its AbortSignal");
      const timer = setTimeout(
        () => giveUp("DEADLINE", `the operation timed out after ${timeoutMs} ms`),
        timeoutMs + graceMs,
      );
      this.waiting.push(asked);
      signal?.addEventListener("abort", abort, { once: true });
      if (signal?.aborted === true) abort();
      void this.go();
    });
  }

  private async go(): Promise<void> {
    if (this.isRunning) return;
    this.isRunning = true;
    // Let items that are queued in the same tick join the batch.
    await Promise.resolve();
    while (this.waiting.length > 0) {
      const batch = this.waiting.splice(0, this.fitting());
      const endBy = batch.reduce((latest, asked) => Math.max(latest, asked.endBy), 0);
      const items = batch.map(({ item }) => item);
      try {
        const answers = await this.run(items, patienceUntil(endBy));
        for (const [index, asked] of batch.entries()) asked.end(answers[index] as Answer<Result>);
      } catch (error) {
        if (factsOf(error).reason === "VALUE_TOO_LARGE" && batch.length > 1) {
          this.bytesMax /= 2;
          this.waiting.unshift(...batch);
          continue;
        }
        const fail = (): never => {
          throw error;
        };
        for (const asked of batch) asked.end(fail);
      }
    }
    this.isRunning = false;
  }

  /** The number of waiting items that fit into one register. */
  private fitting(): number {
    let [events, bytes] = [0, 0];
    const tooMany = this.waiting.findIndex(({ item }, index) => {
      events += item.events;
      bytes += item.bytes;
      return index > 0 && (events > eventsMax || bytes > this.bytesMax);
    });
    return tooMany === -1 ? this.waiting.length : tooMany;
  }
}
