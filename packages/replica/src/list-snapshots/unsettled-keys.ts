import { type Ballot, type StoreId, compareBallots } from "@quorate/synod";
import type { MemoryShare } from "./memory.ts";

/** A key whose highest reported ballot some store of the quorum may lack. */
export interface UnsettledKey {
  readonly key: string;
  readonly ballot: Ballot;
  /** The stores that have accepted the ballot. */
  readonly holders: StoreId[];
  /** When the ballot was first reported. */
  readonly sinceMs: number;
  /** Whether the scan found it. Otherwise it is a write that was probably still in flight. */
  readonly isScanned: boolean;
  /** How often the key has been rewritten since it was last settled. */
  rewrites: number;
}

export interface UnsettledKeysOptions {
  /** The number of stores in the quorum. */
  readonly stores: number;
  readonly isTrusted: (ballot: Ballot) => boolean;
  readonly memory: Pick<MemoryShare, "bytes">;
}

const rememberedMax = 256;

/** The heap that an unsettled key takes. */
export function unsettledBytesOf(key: string): number {
  return 300 + 2 * key.length;
}

/**
 * The keys on which the stores of a quorum may differ (L2). For any other key, every store has accepted the highest
 * ballot that was reported. Reports may be repeated or reordered, which can only make a key unsettled again.
 */
export class UnsettledKeys {
  readonly #options: UnsettledKeysOptions;
  /** In the order of `sinceMs`. */
  readonly #keys = new Map<string, UnsettledKey>();
  /** The ballots that have settled while a page was on its way, which may show an earlier state. */
  readonly #settled = new Map<string, Ballot>();
  #awaitsPage = false;
  #scanned = 0;

  constructor(options: UnsettledKeysOptions) {
    this.#options = options;
  }

  get size(): number {
    return this.#keys.size;
  }

  /** The number of keys that are still as the scan found them. */
  get scanned(): number {
    return this.#scanned;
  }

  get(key: string): UnsettledKey | undefined {
    return this.#keys.get(key);
  }

  /** Returns the keys, those that have not changed for longest first. */
  values(): Iterable<UnsettledKey> {
    return this.#keys.values();
  }

  /** While a page is awaited, a key that settles is not made unsettled again by an outdated report. */
  setAwaitsPage(awaitsPage: boolean): void {
    this.#awaitsPage = awaitsPage;
    this.#settled.clear();
  }

  /** Records that some store has accepted a ballot. Those in `holders` count towards settling the key. */
  report(key: string, ballot: Ballot, holders: readonly StoreId[], nowMs: number, isScanned = false): void {
    const { stores, isTrusted, memory } = this.#options;
    const settled = this.#settled.get(key);
    if (settled !== undefined && compareBallots(ballot, settled) <= 0) return;
    let entry = this.#keys.get(key);
    const order = entry === undefined ? 1 : compareBallots(ballot, entry.ballot);
    if (order < 0) return;
    if (entry === undefined || order > 0) {
      if (entry !== undefined) this.forget(entry);
      entry = { key, ballot, holders: [], sinceMs: nowMs, isScanned, rewrites: entry?.rewrites ?? 0 };
      this.#keys.set(key, entry);
      memory.bytes += unsettledBytesOf(key);
      if (isScanned) this.#scanned++;
    }
    for (const store of holders) if (!entry.holders.includes(store)) entry.holders.push(store);
    if (!(entry.holders.length === stores && isTrusted(ballot))) return;
    this.forget(entry);
    if (this.#awaitsPage && !isScanned && this.#settled.size < rememberedMax) this.#settled.set(key, ballot);
  }

  /** Stops tracking a key, unless a higher ballot has replaced this entry. */
  forget(entry: UnsettledKey): void {
    if (this.#keys.get(entry.key) !== entry) return;
    this.#keys.delete(entry.key);
    this.#options.memory.bytes -= unsettledBytesOf(entry.key);
    if (entry.isScanned) this.#scanned--;
  }
}
