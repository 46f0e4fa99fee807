import type { Copies, Effect, Member, ScanPage } from "@quorate/membership";
import { CopyThrottle } from "../peers/copy-throttle.ts";
import type { FencedBody } from "../api/frame.ts";
import type { Clock } from "../api/ports.ts";
import type { Peers } from "../peers/peers.ts";
import { TransferWindow, type WindowLimits } from "../peers/transfer-window.ts";
import type { Dependencies } from "./dependencies.ts";

export interface CopyTrafficOptions extends Pick<Dependencies, "self" | "pageBytesMax">, WindowLimits {
  readonly clock: Pick<Clock, "now">;
  readonly peers: Pick<Peers, "roundTripMsOf">;
}

/** A request for a page, and the function that measures its response. */
export interface PageRequest {
  readonly body: FencedBody;
  readonly onPage: (page: ScanPage) => ScanPage;
}

/** Measures the pages, copies and rounds of a membership change, and sizes them to their links and stores (R54). */
export class CopyTraffic {
  readonly #options: CopyTrafficOptions;
  readonly #throttle: CopyThrottle;
  readonly #window: TransferWindow;
  /** Pages come from other stores, and in the other direction, than copies go. */
  readonly #pageWindow: TransferWindow;
  readonly #batches = new Map<number, () => void>();

  constructor(options: CopyTrafficOptions, pauseMaxMs: number) {
    this.#options = options;
    this.#throttle = new CopyThrottle(pauseMaxMs);
    this.#window = new TransferWindow(options.clock, options);
    this.#pageWindow = new TransferWindow(options.clock, options);
  }

  /** The bytes of copies and rounds that the coordinator may have in flight. */
  get windowBytes(): number {
    return this.#window.bytes;
  }

  /** The pause before the next page is requested. */
  get pauseMs(): number {
    return this.#throttle.pauseMs;
  }

  /** Ends the measurements of the batches that are no longer in flight, and begins those of the new ones. */
  recordBatches(inFlight: readonly number[], effects: readonly Effect[]): void {
    for (const [batch, end] of this.#batches) {
      if (inFlight.includes(batch)) continue;
      this.#batches.delete(batch);
      end();
    }
    const fills = effects.filter((effect) => effect.kind === "fill").filter(({ batch }) => !this.#batches.has(batch));
    for (const batch of new Set(fills.map((fill) => fill.batch))) {
      const parts = fills.filter((fill) => fill.batch === batch);
      const end = this.#window.begin(Math.max(...parts.map(({ copies }) => sizeOf(copies))));
      this.#batches.set(batch, () => end({ idleMs: this.#roundTripMsOf(parts.map(({ member }) => member)) }));
    }
  }

  /** Begins the measurement of a round. It takes a round trip to prepare, one to accept and one to confirm. */
  beginRound(bytes: number, members: readonly Member[]): (isCopied: boolean) => void {
    const end = this.#window.begin(bytes);
    return (isCopied) => end(isCopied ? { idleMs: 3 * this.#roundTripMsOf(members) } : undefined);
  }

  requestPage({ member, after, values }: Extract<Effect, { readonly kind: "scan" }>): PageRequest {
    const { self, clock, pageBytesMax } = this.#options;
    const isLocal = member.store === self;
    const [sentAtMs, end] = [clock.now(), this.#pageWindow.begin(0)];
    const bytesMax = isLocal ? pageBytesMax : this.#pageWindow.bytes;
    const onPage = (page: ScanPage): ScanPage => {
      this.#throttle.recordPage(member.store, clock.now() - sentAtMs);
      if (!isLocal) end({ idleMs: this.#roundTripMsOf([member]), bytes: sizeOf(page) });
      if (page.values !== undefined || page.sizes !== undefined) return page;
      // Releases up to 0.6.0 report no sizes, but end a page when its values exceed the limit.
      return { ...page, sizes: page.keys.map(() => Math.ceil(pageBytesMax / page.keys.length)) };
    };
    const { entriesMax } = this.#throttle;
    return { body: { kind: "scan", after, values, entriesMax, bytesMax, isPassing: true }, onPage };
  }

  #roundTripMsOf(members: readonly Member[]): number {
    return Math.max(0, ...members.map(({ store }) => this.#options.peers.roundTripMsOf(store) ?? 0));
  }
}

function sizeOf({ keys, values = [] }: Copies | ScanPage): number {
  let bytes = 0;
  for (const { length } of keys) bytes += length;
  for (const { length } of values) bytes += length;
  return bytes;
}
