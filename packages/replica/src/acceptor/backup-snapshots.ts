import { Timer } from "@quorate/primitives";
import type { Configuration } from "@quorate/membership";
import { snapshotStoresOf } from "@quorate/membership/internal";
import type { StoreId, TransactionRecord } from "@quorate/synod";
import type { ResponseBody, ControlBody, FencedBody } from "../api/frame.ts";
import type { AcceptorStore, Clock, StorePage, StoreSnapshot } from "../api/ports.ts";
import { scanRange } from "../cache/ranges/range-scan.ts";
import { transactionBytes } from "../encoding/transaction-record.ts";
import { skipReservedKeys } from "./store-requests.ts";
import type { Vote } from "./vote.ts";

export interface BackupSnapshotsOptions {
  readonly store: Pick<AcceptorStore, "snapshot">;
  readonly clock: Clock;
  readonly pageEntriesMax: number;
  readonly pageBytesMax: number;
  /** Whether the disk is low on space. An open snapshot uses more with every write. */
  readonly isFull: () => boolean;
  /**
   * Whether this node knows that all snapshotting stores have adopted the backup configuration, so that Paxos rounds on
   * data may start (R25).
   */
  readonly mayBegin: () => boolean;
  /** Returns the adopted epoch. */
  readonly epoch: () => number;
  /** Called when a record cannot be read (R19). */
  readonly onFailure: (error: unknown) => void;
}

/** The requests that a backup sends to a store. */
export type BackupRequest = Extract<
  FencedBody | ControlBody,
  { readonly kind: "meet" | "cut" | "records" | "release" }
>;

interface OpenSnapshot {
  readonly snapshot: StoreSnapshot;
  readonly registers: number;
  readonly records: readonly TransactionRecord[];
  readonly recordedKeys: ReadonlySet<string>;
  readonly sinceMs: number;
  lastReadAtMs: number;
}

type SnapshotReadBody = Extract<ControlBody, { readonly kind: "cut" }>;

/**
 * The maximum number of open snapshots. At the limit, the store takes no new snapshot, and the backup's coordinator
 * retries.
 */
export const openSnapshotsMax = 32;

/** A snapshot is closed after `idleMsMax` without a read, and at the latest after `lifetimeMsMax`. */
const idleMsMax = 120_000;
const lifetimeMsMax = 6 * 3_600_000;
const expiryCheckMs = 5_000;

/**
 * The snapshots that this store took when it adopted a backup configuration. They stay open until the backup has read
 * them (R25).
 */
export class BackupSnapshots {
  readonly #options: BackupSnapshotsOptions;
  readonly #kept = new Map<number, OpenSnapshot>();
  /**
   * The highest epoch whose snapshot a backup has released. The release can arrive before a lagging store adopts the
   * backup configuration.
   */
  #releasedEpoch = 0;
  readonly #expiryCheck: Timer;
  #isStopped = false;

  constructor(options: BackupSnapshotsOptions) {
    this.#options = options;
    this.#expiryCheck = new Timer(options.clock, () => this.#closeExpired());
  }

  /** How many snapshots are open. */
  get size(): number {
    return this.#kept.size;
  }

  /**
   * Handles a backup request. Responds once the current batch is durable, so that a configuration adopted in the same
   * batch has taken effect.
   */
  vote(body: BackupRequest): Vote {
    const { mayBegin, epoch, onFailure } = this.#options;
    const requestEpoch = epoch();
    return (respond) => {
      if (body.kind === "meet") {
        // If a later epoch was adopted after the request, `mayBegin` refers to that epoch, not this one.
        respond({
          kind: "met",
          mayBegin: epoch() === requestEpoch && mayBegin(),
          isKept: this.#kept.has(requestEpoch),
        });
      } else if (body.kind === "release") {
        this.#releasedEpoch = Math.max(this.#releasedEpoch, body.epoch);
        this.#release(body.epoch);
        respond({ kind: "released" });
      } else if (body.kind === "records") respond(this.#readRecords(body.epoch, body.offset));
      else this.#readPage(body).then((page) => void (this.#isStopped || respond(page)), onFailure);
    };
  }

  /** Takes the snapshot after an adoption is durable and before it is acknowledged. Later writes are excluded. */
  takeSnapshot(
    self: StoreId,
    configuration: Configuration,
    registers: number,
    records: OpenSnapshot["records"] = [],
  ): void {
    const { store, clock } = this.#options;
    if (store.snapshot === undefined || !snapshotStoresOf(configuration).includes(self)) return;
    if (configuration.epoch === this.#releasedEpoch || this.#kept.size >= openSnapshotsMax) return;
    const now = clock.now();
    this.#kept.set(configuration.epoch, {
      snapshot: store.snapshot(),
      registers,
      records,
      recordedKeys: new Set(records.flatMap(({ keys }) => keys)),
      sinceMs: now,
      lastReadAtMs: now,
    });
    this.#expiryCheck.start(expiryCheckMs);
  }

  /** Reads a page of the snapshot. The values are omitted if the requester has the same ones. */
  async #readPage({ epoch, after, end, entriesMax, sum }: SnapshotReadBody): Promise<ResponseBody> {
    const { clock, pageEntriesMax, pageBytesMax } = this.#options;
    const open = this.#kept.get(epoch);
    if (open === undefined) return snapshotMissingRejection(epoch);
    open.lastReadAtMs = clock.now();
    let isLost = false;
    const list: AcceptorStore["list"] = async (...range) => {
      const page = await open.snapshot.list(...range);
      isLost = page === undefined;
      return page ?? emptyPage;
    };
    // Raise the limit to at least 1, because the store treats a lower limit as a programming error and stops the
    // process.
    const query = { after: skipReservedKeys(after), end, sum, values: true, entriesMax: Math.max(1, entriesMax) };
    const page = await scanRange(query, { store: { list }, pageEntriesMax, pageBytesMax, total: () => open.registers });
    const recorded = page.keys.filter((key) => open.recordedKeys.has(key));
    const flagged = recorded.length === 0 ? page : { ...page, recorded };
    return isLost ? snapshotMissingRejection(epoch) : { kind: "scanned", page: flagged };
  }

  /** Returns a page of the transaction records that the store had when it took the snapshot (M11). */
  #readRecords(epoch: number, offset: number): ResponseBody {
    const { clock, pageBytesMax } = this.#options;
    const open = this.#kept.get(epoch);
    if (open === undefined) return snapshotMissingRejection(epoch);
    open.lastReadAtMs = clock.now();
    const records: TransactionRecord[] = [];
    let bytes = 0;
    for (const record of open.records.slice(offset)) {
      bytes += transactionBytes(record.keys, record.previous);
      if (records.length > 0 && bytes > pageBytesMax) break;
      records.push(record);
    }
    return { kind: "recordPage", records, isLast: offset + records.length >= open.records.length };
  }

  #release(epoch: number): void {
    const kept = this.#kept.get(epoch);
    this.#kept.delete(epoch);
    // Ignore errors in closing the snapshot, because the store reports them itself.
    void kept?.snapshot.close().catch(() => undefined);
  }

  stop(): void {
    this.#isStopped = true;
    for (const epoch of this.#kept.keys()) this.#release(epoch);
    this.#expiryCheck.stop();
  }

  #closeExpired(): void {
    const { clock, isFull } = this.#options;
    const now = clock.now();
    for (const [epoch, { sinceMs, lastReadAtMs }] of this.#kept) {
      if (isFull() || now - lastReadAtMs > idleMsMax || now - sinceMs > lifetimeMsMax) this.#release(epoch);
    }
    if (this.#kept.size > 0) this.#expiryCheck.start(expiryCheckMs);
  }
}

const emptyPage: StorePage = { entries: [], last: true };

function snapshotMissingRejection(epoch: number): ResponseBody {
  return { kind: "refused", why: "wrong-epoch", detail: `this store has no backup snapshot for epoch ${epoch}` };
}
