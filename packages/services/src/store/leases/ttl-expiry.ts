import type { IndexEntry, IndexItem, Indexer, LocalIndex } from "@quorate/replica";
import { type BaseContext, type IndexSource, requestDeadline } from "../base/context.ts";
import { DueQueue } from "../base/due-queue.ts";
import { failureRetryMs } from "../base/scheduler.ts";
import { keyPrefix } from "../kv/list.ts";
import type { Countdown } from "./countdown.ts";
import type { LeaseExpiry, LeaseExpiryOptions } from "./expiry.ts";
import { RunningTime } from "./running-time.ts";

/** The queue of the index that has the due times. */
export const ttlQueue = "ttl";

/** Returns the index entry of a register that expires. Its data is a flag for `isBatchable`, and the renewal. */
export function ttlEntries(countdown: Countdown | undefined): readonly IndexItem[] {
  if (countdown === undefined) return [];
  const { ttlMs, renewal, isBatchable } = countdown;
  return [{ queue: ttlQueue, countdown: { ttlMs, renewal }, data: (isBatchable ? "+" : "-") + renewal }];
}

/**
 * Deletes the keys, idempotency records, final results and failures whose TTL has elapsed (R70). They expire like
 * leases, but their due times are in the index, so their number is limited only by the disk (R47).
 */
export class TtlExpiry {
  /** Assigns the due times of new entries. */
  readonly countdowns: NonNullable<Indexer["countdowns"]>;
  readonly #node: BaseContext;
  readonly #index: IndexSource;
  readonly #leases: LeaseExpiry;
  readonly #time: RunningTime;
  readonly #due: DueQueue;

  constructor(node: BaseContext, index: IndexSource, leases: LeaseExpiry) {
    const { clock, random } = node;
    const time = new RunningTime(clock, random);
    this.#node = node;
    this.#index = index;
    this.#leases = leases;
    this.#time = time;
    this.#due = new DueQueue(clock);
    this.countdowns = {
      // The saved ages of the leases may include those of keys.
      dueOf: (register, { renewal, ttlMs }) => Math.ceil((leases.leftMs(register, renewal) ?? ttlMs) + time.now()),
      onEnded: (register, { renewal, order }) => {
        if (register.startsWith(keyPrefix)) leases.ended.add(register, renewal, order - time.now() + clock.now());
      },
      stamp: () => time.stamp(),
      resume: (stamp) => {
        time.resume(stamp, leases.ages.savedTime);
        leases.ages.saveTimeFrom(() => (index()?.count(ttlQueue) === 0 ? undefined : time.save()));
      },
    };
  }

  /** The number of such registers in the local store. */
  get size(): number {
    return this.#index()?.count(ttlQueue) ?? 0;
  }

  /** Starts deleting expired registers. */
  begin(index: LocalIndex, { rankOf, phaseMs, end }: LeaseExpiryOptions): void {
    this.#due.start({
      index,
      queue: ttlQueue,
      time: () => this.#time.now(),
      // Each store moves its own placeholders.
      rankOf: (entry) => (isPlaceholder(entry) ? 0 : rankOf(entry.key)),
      phaseMs,
      act: async (entry) => {
        if (isPlaceholder(entry)) return index.requeue(entry, requestDeadline(this.#node)).then(() => failureRetryMs);
        // If this store has missed a later write, the stores that have it count its TTL.
        return void (await end(entry.key, entry.data.slice(1), entry.data.startsWith("+")));
      },
    });
    index.whenReady(Number.POSITIVE_INFINITY).then(
      () => this.#leases.dropIndexed(),
      // The replica has stopped.
      () => {},
    );
  }

  stop(): void {
    this.#due.stop();
  }

  /** The remaining TTL according to this node; undefined if it has not seen this renewal. */
  async leftMs(register: string, renewal: string): Promise<number | undefined> {
    const index = this.#index();
    if (index?.status.isReady !== true) return this.#leases.leftMs(register, renewal);
    const due = await index.dueOf(register);
    return due?.renewal === renewal ? Math.max(0, due.order - this.#time.now()) : undefined;
  }

  /** Ends the countdown of this renewal in `leftMs`, unless it ends sooner. */
  async shorten(entry: IndexEntry, renewal: string, leftMs: number): Promise<void> {
    await this.#index()?.shorten?.(entry, { renewal, order: this.#time.now() + leftMs });
  }

  /** The times until the next entries are due. They are negative once they have elapsed. */
  nextLeftMs(): readonly number[] {
    return this.#due.entries().map(({ order }) => order - this.#time.now());
  }
}

function isPlaceholder({ data }: IndexEntry): boolean {
  return data === "";
}
