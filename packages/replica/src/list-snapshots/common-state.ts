import type { Ballot, ProposerId, StoreId } from "@quorate/synod";
import { hasLock } from "../transactions/lock-resolver.ts";
import { type UnsettledKey, UnsettledKeys, type UnsettledKeysOptions, unsettledBytesOf } from "./unsettled-keys.ts";

/** A store has durably accepted a ballot. The local store also supplies the value. */
export interface Report {
  readonly key: string;
  readonly ballot: Ballot;
  readonly value: Uint8Array | undefined;
}

export interface CommonStateOptions extends Omit<UnsettledKeysOptions, "stores"> {
  readonly self: StoreId;
  readonly stores: readonly StoreId[];
  /** Whether a store whose reports are complete up to this batch has reached the earliest state that may be used. */
  readonly isRecent: (store: StoreId, batch: number) => boolean;
}

/** The reports of one store that have not been replayed. */
interface History {
  /** Each step leads from one state that the store was in to another. */
  readonly steps: Report[][];
  /** The reports of the step that has not ended yet. */
  open: Report[];
  isRecent: boolean;
}

/**
 * Finds the first state that every store has passed through, each at its own time (L9). It replays a store's reports
 * only while that store lacks a ballot of another, so no store passes that state.
 */
export class CommonState {
  /** The last replayed accept of the local store for each key. */
  readonly localWrites: Map<string, Report> = new Map();
  readonly #options: CommonStateOptions;
  readonly #histories: ReadonlyMap<StoreId, History>;
  readonly #differences: UnsettledKeys;
  readonly #proposers = new Set<ProposerId>();
  #bytes = 0;

  /** `differences` are the keys on which the stores may differ after all earlier reports. */
  constructor(options: CommonStateOptions, differences: Iterable<UnsettledKey>) {
    this.#options = options;
    this.#histories = new Map(options.stores.map((store) => [store, { steps: [], open: [], isRecent: false }]));
    this.#differences = new UnsettledKeys({ ...options, stores: options.stores.length });
    for (const { key, ballot, holders } of differences) this.#differences.report(key, ballot, holders, 0);
  }

  /** Whether every store has reached a state that may be used. */
  get isRecent(): boolean {
    return this.#histories.values().every(({ isRecent }) => isRecent);
  }

  get isFound(): boolean {
    return this.#differences.size === 0 && this.isRecent;
  }

  /** Whether only a gap between the writes is likely to help. Those of one node reach all stores in the same order. */
  get needsGap(): boolean {
    return this.#proposers.size > 1 && this.#differences.size > 0 && this.isRecent;
  }

  add(store: StoreId, report: Report): void {
    this.#proposers.add(report.ballot.proposer);
    this.#histories.get(store)?.open.push(report);
    this.#charge(bytesOf(report));
  }

  /** The store has reported all accepts up to this batch, and no others. */
  endStep(store: StoreId, batch: number): void {
    const history = this.#histories.get(store);
    if (history === undefined) return;
    if (!history.isRecent) this.#replay(store, history.open);
    else if (history.open.length > 0) history.steps.push(history.open);
    history.open = [];
    history.isRecent ||= this.#options.isRecent(store, batch);
    while (this.#advance());
  }

  /** Returns the memory. */
  close(): void {
    this.#charge(-this.#bytes);
    for (const entry of this.#differences.values()) this.#differences.forget(entry);
  }

  /** Replays one step of a store that is behind. Returns false if there is none. */
  #advance(): boolean {
    for (const [store, { steps }] of this.#histories) {
      if (steps.length === 0 || !this.#isBehind(store)) continue;
      this.#replay(store, steps.shift() as Report[]);
      return true;
    }
    return false;
  }

  #isBehind(store: StoreId): boolean {
    return Iterator.from(this.#differences.values()).some(({ holders }) => !holders.includes(store));
  }

  #replay(store: StoreId, step: readonly Report[]): void {
    for (const report of step) {
      const { key, ballot, value } = report;
      const isLocal = store === this.#options.self;
      // The local store does not count for a locked value (L3).
      this.#differences.report(key, ballot, isLocal && hasLock(value) ? [] : [store], 0);
      const needless = isLocal ? this.localWrites.get(key) : report;
      if (needless !== undefined) this.#charge(-bytesOf(needless));
      if (isLocal) this.localWrites.set(key, report);
    }
  }

  #charge(bytes: number): void {
    this.#bytes += bytes;
    this.#options.memory.bytes += bytes;
  }
}

function bytesOf({ key, value }: Report): number {
  return unsettledBytesOf(key) + (value?.length ?? 0);
}
