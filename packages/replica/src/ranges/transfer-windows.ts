import type { ScanPage } from "@quorate/membership";
import { BoundedMap, CongestionWindow } from "@quorate/primitives";
import type { StoreId } from "@quorate/synod";
import type { Clock } from "../api/ports.ts";
import { peersMax } from "../peers/peers.ts";
import { transferMs } from "../peers/weight.ts";
import { MovingKeys } from "./moving-keys.ts";

/** The bounds of a window. The lower one keeps a transfer moving on a busy node. */
const bytesMin = 128 * 1024;
const bytesMax = 8 * 1024 * 1024;

/** The lower bound on a link that may be narrow. At 1 Mbit/s, the usual one alone takes a round timeout. */
const narrowBytesMin = 32 * 1024;

/** The delay that a transfer may add to other messages, as a fraction of the round timeout. */
const queueShare = 1 / 8;

export interface WindowLimits {
  readonly roundMs: number;
  readonly waitingBytesMax?: number | undefined;
}

/** What a transfer that has arrived says about its links. */
export interface Delivery {
  /** The time that its round trips take on idle links. */
  readonly idleMs: number;
  /** Its size, if only the response has revealed it. */
  readonly bytes?: number | undefined;
}

/** Ends a transfer. One that was lost or abandoned has no delivery. Only the first call counts. */
export type EndTransfer = (delivery?: Delivery | "overdue") => void;

/** A client's transfer goes before those of the background. */
export type Priority = "client" | "background";

interface Window {
  congestion: CongestionWindow;
  isNarrow: boolean;
  readonly inFlight: Record<Priority, number>;
  deliveredAtMs: number;
}

interface Waiter {
  readonly stores: readonly StoreId[];
  readonly start: () => void;
}

/**
 * Counts and queues the bytes of all transfers to and from each store, because votes share those links (R54). A
 * transfer counts in the window of every store that it may reach. A value that exceeds a window travels alone.
 */
export class TransferWindows {
  readonly keys: MovingKeys = new MovingKeys();
  readonly #clock: Pick<Clock, "now" | "after">;
  readonly #limits: WindowLimits;
  readonly #windows = new BoundedMap<StoreId, Window>(peersMax);
  readonly #waiting = { client: new Set<Waiter>(), background: new Set<Waiter>() };

  constructor(clock: Pick<Clock, "now" | "after">, limits: WindowLimits) {
    this.#clock = clock;
    this.#limits = limits;
  }

  /** Returns the smallest window of these stores. */
  bytesOf(stores: readonly StoreId[]): number {
    const sizes = stores.map((store) => Math.floor(this.#windowOf(store).congestion.size));
    return sizes.length === 0 ? bytesMin : Math.min(...sizes);
  }

  /** Counts a transfer that its sender has already fitted to the windows. */
  begin(stores: readonly StoreId[], likelyBytes: number, priority: Priority = "background"): EndTransfer {
    const [startedAtMs, bytes] = [this.#clock.now(), Math.ceil(likelyBytes)];
    const counted = stores.map((store) => this.#windowOf(store)).map((window) => ({ window, others: usedOf(window) }));
    for (const { window } of counted) window.inFlight[priority] += bytes;
    return (delivery) => {
      const nowMs = this.#clock.now();
      for (const { window, others } of counted.splice(0)) {
        if (delivery === "overdue") window.congestion.recordTimeout(bytes, usedOf(window));
        window.inFlight[priority] -= bytes;
        if (typeof delivery !== "object") continue;
        window.deliveredAtMs = nowMs;
        const [actualBytes, extraMs] = [delivery.bytes ?? bytes, Math.max(0, nowMs - startedAtMs - delivery.idleMs)];
        this.#measure(window, actualBytes, Math.max(others, usedOf(window)), extraMs);
      }
      this.#startWaiting();
    };
  }

  /** Begins a transfer when its windows have room, in the order of the calls, or at the deadline of its caller. */
  admit(
    stores: readonly StoreId[],
    bytes: number,
    priority: Priority = "background",
    deadline?: number,
  ): Promise<EndTransfer> {
    return new Promise((resolve) => {
      const start = (): void => {
        cancel?.();
        if (this.#waiting[priority].delete(waiter)) resolve(this.begin(stores, bytes, priority));
      };
      const waiter = { stores, start };
      const cancel =
        deadline === undefined ? undefined : this.#clock.after(Math.max(0, deadline - this.#clock.now()), start);
      this.#waiting[priority].add(waiter);
      this.#startWaiting();
    });
  }

  /** A link is narrow if the usual lower bound takes more than half a round timeout on it. */
  #measure(window: Window, bytes: number, otherBytes: number, extraMs: number): void {
    const [{ congestion }, narrowMs] = [window, this.#limits.roundMs / 2];
    const isFirst = congestion.baselineMs === Number.POSITIVE_INFINITY;
    // The first transfer meets no queue, but a large one may have spent its time on a narrow link.
    if (isFirst) congestion.record(0, 0, Math.max(0, extraMs - transferMs(bytes)));
    congestion.record(bytes, otherBytes + bytes, extraMs);
    // The time of a small transfer says little about the rate.
    const isSlow = bytes < narrowBytesMin / 2 ? !isFirst : extraMs > (narrowMs * bytes) / bytesMin;
    const isQueued = congestion.size === bytesMin && extraMs - congestion.baselineMs > narrowMs;
    if (window.isNarrow === (isSlow && (window.isNarrow || isQueued))) return;
    window.isNarrow = !window.isNarrow;
    window.congestion = this.#createCongestion(window.isNarrow ? narrowBytesMin : bytesMin);
    window.congestion.record(0, 0, congestion.baselineMs);
  }

  #startWaiting(): void {
    for (const priority of ["client", "background"] as const) {
      const awaited = new Set<StoreId>();
      const hasRoom = (store: StoreId): boolean => {
        const window = this.#windowOf(store);
        // Neither priority can starve the other, even with a request to a dead store.
        return !awaited.has(store) && (usedOf(window) < window.congestion.size || window.inFlight[priority] === 0);
      };
      for (const waiter of this.#waiting[priority]) {
        if (waiter.stores.every(hasRoom)) waiter.start();
        else for (const store of waiter.stores) awaited.add(store);
      }
    }
  }

  #windowOf(store: StoreId): Window {
    const [known, nowMs] = [this.#windows.get(store), this.#clock.now()];
    // After a pause or a timeout, the link may be narrower than when the window was measured.
    const isCurrent = known !== undefined && (usedOf(known) > 0 || nowMs - known.deliveredAtMs <= this.#limits.roundMs);
    if (isCurrent) return known;
    const inFlight = { client: 0, background: 0 };
    const window = {
      congestion: this.#createCongestion(narrowBytesMin),
      isNarrow: true,
      inFlight,
      deliveredAtMs: nowMs,
    };
    this.#windows.set(store, window);
    return window;
  }

  #createCongestion(sizeMin: number): CongestionWindow {
    const { roundMs, waitingBytesMax = Number.POSITIVE_INFINITY } = this.#limits;
    // A receiver with the same limits drops the requests that exceed its queue.
    const sizeMax = Math.max(bytesMin, Math.min(bytesMax, waitingBytesMax / 2));
    return new CongestionWindow({ sizeMin, sizeMax, delayMsMax: queueShare * roundMs, isBackground: true });
  }
}

/** Returns the size of a page or a batch of copies. */
export function bytesOf({ keys, values = [] }: Pick<ScanPage, "keys" | "values">): number {
  return [...keys, ...values].reduce((sum, { length }) => sum + length, 0);
}

function usedOf({ inFlight }: Window): number {
  return inFlight.client + inFlight.background;
}
