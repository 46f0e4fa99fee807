import type { Quorum } from "@quorate/synod";
import type { Clock } from "../api/ports.ts";
import { type ReadLimits, unsizedReadsMax } from "../api/unsized-reads.ts";
import type { Peers } from "./peers.ts";
import { TransferWindow } from "./transfer-window.ts";

export interface ReadWindowOptions {
  readonly clock: Pick<Clock, "now">;
  readonly roundMs: number;
  readonly limits: ReadLimits;
  readonly peers: Pick<Peers, "quorumRoundTripMs">;
  readonly currentConfiguration: { dataQuorumContext(): { readonly quorum: Quorum } };
}

/** Ends a read, with the size of its key and value if they have arrived. */
export type EndRead = (bytes?: number) => void;

/** The maximum number of concurrent reads, however small the values have been so far. */
const readsMax = 64;

/**
 * Paces the reads of scanned keys. If the local store is new or far behind, their values cross its links beside the
 * votes, so they have a window like any other transfer (R54). Only a response reveals a value's size.
 */
export class ReadWindow {
  readonly #options: ReadWindowOptions;
  readonly #window: TransferWindow;
  /** The size of the last value, as an estimate of the next. */
  #lastBytes: number | undefined;

  constructor(options: ReadWindowOptions) {
    const { clock, roundMs, limits } = options;
    this.#options = options;
    this.#window = new TransferWindow(clock, { roundMs, waitingBytesMax: limits.waitingBytesMax });
  }

  /** Resolves when a read may begin. `localBytes` is the size of the local store's version, if there is one. */
  async admit(localBytes?: number): Promise<EndRead> {
    const { limits, peers, currentConfiguration } = this.#options;
    const { bytes: windowBytes } = this.#window;
    // Until a size is known, any value may fill the window.
    const likelyBytes = Math.max(this.#lastBytes ?? localBytes ?? windowBytes, localBytes ?? 0);
    const end = await this.#window.admit(Math.max(likelyBytes, windowBytes / unsizedReadsMax(limits, readsMax)));
    const idleMs = 2 * peers.quorumRoundTripMs(currentConfiguration.dataQuorumContext().quorum);
    return (bytes) => {
      this.#lastBytes = bytes ?? this.#lastBytes;
      end(bytes === undefined ? undefined : { idleMs, bytes });
    };
  }
}
