import { storesIn } from "@quorate/membership/internal";
import type { Applied, Current } from "../api/change.ts";
import { type ReadLimits, unsizedReadsMax } from "../api/unsized-reads.ts";
import type { Dependencies } from "../dependencies/dependencies.ts";
import { LockedBy } from "../operations/operation.ts";
import type { Priority, TransferWindows } from "./transfer-windows.ts";

export interface SettlerOptions extends Pick<Dependencies, "clock"> {
  readonly windows: TransferWindows;
  readonly limits: ReadLimits;
  readonly peers: Pick<Dependencies["peers"], "quorumRoundTripMs">;
  readonly currentConfiguration: Pick<Dependencies["currentConfiguration"], "dataQuorumContext">;
  readonly proposer: {
    runIdentityRound(
      key: string,
      deadline: number,
      needsAll: boolean,
    ): Promise<Applied<Current | LockedBy | undefined>>;
  };
}

/** Ends a read or a round, with the size of its key and value if they have arrived. */
export type EndSettling = (bytes?: number) => void;

/** The maximum number of keys in a window, however small the values have been so far. */
const keysMax = 64;

/** The part of a window that a value of unknown size takes. */
const unknownShare = 1 / 4;

const roundMs = 5_000;

/**
 * Paces the reads and rounds with which one job settles the keys on which the stores differ. If a store is new or far
 * behind, their values cross its links beside the votes (R54). Often only a response reveals a value's size.
 */
export class Settler {
  readonly #options: SettlerOptions;
  readonly #priority: Priority;
  /** The size of the last value, as an estimate of the next. */
  #lastBytes: number | undefined;
  /** Until a size is known, any value may fill the window, so the other keys wait for this one. */
  #first: Promise<void> | undefined;

  constructor(options: SettlerOptions, priority: Priority) {
    this.#options = options;
    this.#priority = priority;
  }

  /** Resolves when a read or a round may begin. `knownBytes` is the size of some store's version. */
  async admit(knownBytes?: number, deadline?: number): Promise<EndSettling> {
    const { windows, limits, peers, currentConfiguration } = this.#options;
    while (this.#first !== undefined && knownBytes === undefined) await this.#first;
    const first = (this.#lastBytes ?? knownBytes) === undefined ? Promise.withResolvers<void>() : undefined;
    this.#first ??= first?.promise;
    const { members, quorum } = currentConfiguration.dataQuorumContext();
    const windowBytes = windows.bytesOf(storesIn(members));
    const leastBytes = windowBytes * (first === undefined ? 1 / unsizedReadsMax(limits, keysMax) : unknownShare);
    const likelyBytes = Math.max(this.#lastBytes ?? 0, knownBytes ?? 0, leastBytes);
    const end = await windows.admit(storesIn(members), likelyBytes, this.#priority, deadline);
    return (bytes) => {
      this.#lastBytes = bytes ?? this.#lastBytes;
      if (this.#first === first?.promise) this.#first = undefined;
      first?.resolve();
      end(bytes === undefined ? undefined : { idleMs: 2 * peers.quorumRoundTripMs(quorum), bytes });
    };
  }

  /**
   * Rewrites a key with an identity round, unless `plan`, which is called when the round is due, returns undefined. A
   * majority may miss a value that only one store has, which a round that needs all members finds.
   */
  async rewrite(
    key: string,
    knownBytes: number | undefined,
    plan: () => { needsAllMembers: boolean } | undefined,
  ): Promise<void> {
    const { proposer, clock } = this.#options;
    const end = await this.admit(knownBytes);
    try {
      const round = plan();
      if (round === undefined) return;
      const { output } = await proposer.runIdentityRound(key, clock.now() + roundMs, round.needsAllMembers);
      end(key.length + (output instanceof LockedBy ? 0 : (output?.payload.length ?? 0)));
    } finally {
      end();
    }
  }
}
