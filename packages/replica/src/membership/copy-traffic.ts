import type { Effect, Member, ScanPage } from "@quorate/membership";
import { CongestionWindow } from "@quorate/primitives";
import type { Quorum, StoreId } from "@quorate/synod";
import type { FencedBody } from "../api/frame.ts";
import type { Clock } from "../api/ports.ts";
import { cursorBefore } from "../encoding/keys.ts";
import type { Peers } from "../peers/peers.ts";
import { type EndTransfer, type TransferWindows, bytesOf } from "../ranges/transfer-windows.ts";
import { transferMs } from "../peers/weight.ts";
import type { Dependencies } from "../dependencies/dependencies.ts";

export interface CopyTrafficOptions extends Pick<Dependencies, "self" | "pageBytesMax" | "roundMs"> {
  readonly windows: TransferWindows;
  readonly clock: Pick<Clock, "now">;
  readonly peers: Pick<Peers, "roundTripMsOf" | "quorumRoundTripMs">;
  readonly isResponsive: (store: StoreId) => boolean;
}

/** A request for a page, and the function that measures its response. */
export interface PageRequest {
  readonly body: FencedBody;
  readonly onPage: (page: ScanPage) => void;
}

/** The copies of one batch for one store. */
interface Fill {
  readonly batch: number;
  readonly store: StoreId;
  /** When it must have arrived. Undefined while it waits for the window. */
  dueMs?: number;
  end?: EndTransfer;
}

/**
 * The registers in a page. Reading, merging and writing it each block a node. Its request queues behind votes, so its
 * latency is what clients see: pages are small and infrequent while a store is busy.
 */
const pageLimits = { sizeMin: 128, sizeMax: 1_024, delayMsMax: 10, isBackground: true };

/** Measures the pages, copies and rounds of a membership change, and sizes them to their links and stores (R54). */
export class CopyTraffic {
  readonly #options: CopyTrafficOptions;
  readonly #pauseMaxMs: number;
  readonly #pageEntries = new Map<StoreId, CongestionWindow>();
  /** The stores that have received copies or rounds. Each transfer counts for all, because they may be behind one link. */
  readonly #recipients = new Set<StoreId>();
  readonly #fills = new Set<Fill>();
  /** The time that each store needs for a sync. Without it, a slow disk would look like a narrow link. */
  readonly #syncMs = new Map<StoreId, number>();
  #lateMs = 0;

  constructor(options: CopyTrafficOptions, pauseMaxMs: number) {
    this.#options = options;
    this.#pauseMaxMs = pauseMaxMs;
  }

  /** The bytes of copies and rounds that the coordinator may have in flight. */
  get windowBytes(): number {
    return this.#options.windows.bytesOf([...this.#recipients]);
  }

  /** The pause before the next page is requested: the time by which the last one was late, up to a limit. */
  get pauseMs(): number {
    return Math.min(this.#pauseMaxMs, this.#lateMs);
  }

  /** Records the response to a request that the store had to sync. The first is small: the joint configuration. */
  recordSync(store: StoreId, tookMs: number): void {
    const extraMs = Math.max(0, tookMs - this.#roundTripMsOf(store));
    this.#syncMs.set(store, Math.min(extraMs, this.#syncMs.get(store) ?? extraMs));
  }

  /**
   * Calls `send` when the window has room for these copies, which must call its argument with their acknowledgement.
   * A repeated copy takes the place of the lost one.
   */
  async sendCopies(
    { batch, member: { store }, copies }: Extract<Effect, { readonly kind: "fill" }>,
    send: (onFilled: () => void) => void,
  ): Promise<void> {
    const { clock, roundMs, windows, isResponsive } = this.#options;
    const earlier = this.#fills.values().find((each) => each.batch === batch && each.store === store);
    if (earlier !== undefined && earlier.dueMs === undefined) return;
    const fill = earlier ?? { batch, store };
    if (earlier === undefined) {
      this.#fills.add(fill);
      // A dead store would hold up the others with every batch.
      const bytes = isResponsive(store) ? bytesOf(copies) : 0;
      fill.end = await windows.admit([...this.#recipients.add(store)], bytes);
      if (!this.#fills.has(fill)) return fill.end();
      fill.dueMs = clock.now() + this.#idleMsOf(store) + transferMs(bytes) + roundMs;
    }
    const sentAtMs = clock.now();
    send(() => {
      if (this.#syncMs.has(store)) this.recordSync(store, clock.now() - sentAtMs);
      fill.end?.({ idleMs: this.#idleMsOf(store) });
    });
  }

  /** Builds the request for the ballots that a recipient has from this key on. */
  requestBallots(store: StoreId, key: string): FencedBody {
    const entriesMax = Math.floor(Math.min(pageLimits.sizeMax, ...this.#pageEntries.values().map(({ size }) => size)));
    const bytes = this.#options.windows.bytesOf([store]);
    return { kind: "scan", after: cursorBefore(key), values: false, entriesMax, bytesMax: bytes, isPassing: true };
  }

  /** Frees the window of the batches that are no longer in flight, and of overdue copies. */
  retainBatches(inFlight: readonly number[]): void {
    const nowMs = this.#options.clock.now();
    for (const fill of this.#fills) {
      const isOverdue = nowMs >= (fill.dueMs ?? Number.POSITIVE_INFINITY);
      if (!inFlight.includes(fill.batch)) this.#fills.delete(fill);
      if (isOverdue || !this.#fills.has(fill)) fill.end?.(isOverdue ? "overdue" : undefined);
    }
  }

  /** Begins the measurement of a round. It prepares and accepts with a quorum, and is then confirmed by `holders`. */
  beginRound(bytes: number, quorum: Quorum, holders: readonly Member[]): (isCopied: boolean) => void {
    const { self, clock, windows } = this.#options;
    for (const { store } of holders) this.#recipients.add(store);
    const [startedAtMs, end] = [clock.now(), windows.begin([...this.#recipients.add(self)], bytes)];
    return (isCopied) => {
      const syncMs = Math.min(...this.#syncMs.values());
      const phaseMs = this.#options.peers.quorumRoundTripMs(quorum) + (Number.isFinite(syncMs) ? syncMs : 0);
      const confirmMs = holders.map(({ store }) => this.#idleMsOf(store));
      const tookMs = clock.now() - startedAtMs;
      // The window limits the delay of one message, and both phases have waited in the queue.
      const queuedMs = (tookMs - 2 * phaseMs - Math.max(0, ...confirmMs)) / 2;
      end(isCopied ? { idleMs: tookMs - queuedMs } : undefined);
    };
  }

  requestPage({ member, after, values }: Extract<Effect, { readonly kind: "scan" }>): PageRequest {
    const { self, clock, windows, pageBytesMax } = this.#options;
    const isLocal = member.store === self;
    const [sentAtMs, end] = [clock.now(), windows.begin([member.store], 0)];
    const bytesMax = isLocal ? pageBytesMax : windows.bytesOf([member.store]);
    const entries = this.#pageEntries.getOrInsertComputed(member.store, () => new CongestionWindow(pageLimits));
    const entriesMax = Math.floor(entries.size);
    const onPage = (page: ScanPage): void => {
      this.#lateMs = entries.record(entriesMax, entriesMax, clock.now() - sentAtMs);
      if (!isLocal) end({ idleMs: this.#roundTripMsOf(member.store), bytes: bytesOf(page) });
    };
    return { body: { kind: "scan", after, values, entriesMax, bytesMax, isPassing: true }, onPage };
  }

  /** A request may have to wait for the running sync before its own. */
  #idleMsOf(store: StoreId): number {
    return this.#roundTripMsOf(store) + 2 * (this.#syncMs.get(store) ?? 0);
  }

  #roundTripMsOf(store: StoreId): number {
    return this.#options.peers.roundTripMsOf(store) ?? 0;
  }
}
