import { storesIn } from "@quorate/membership/internal";
import type { StoreId } from "@quorate/synod";
import type { Applied, Current } from "../api/change.ts";
import { type ReadLimits, unsizedReadsMax } from "../api/unsized-reads.ts";
import { LockedBy } from "../operations/operation.ts";
import { type CopierOptions, type MissingRegister, copyRegisters, mayTakeCopies } from "./copier.ts";
import type { Priority } from "./transfer-windows.ts";

export interface SettlerOptions extends CopierOptions {
  readonly limits: ReadLimits;
  readonly proposer: {
    runIdentityRound(
      key: string,
      deadline: number,
      needsAll: boolean,
    ): Promise<Applied<Current | LockedBy | undefined>>;
    readonly sources: { drop(keys: readonly string[]): void };
  };
}

export interface RoundPlan {
  /** Such a round finds a value that only one store has, and allows more time for the promises that carry it. */
  readonly needsAllMembers: boolean;
  /** Whether some store has no value for the key. */
  readonly isAbsentSomewhere?: boolean;
}

/** Ends a read or a round, with the size of its key and value if they have arrived. */
export type EndSettling = (bytes?: number) => void;

/** The maximum number of keys in a window, however small the values have been so far. */
const keysMax = 64;

/** The part of a window that a value of unknown size takes. */
const unknownShare = 1 / 4;

const roundMs = 5_000;

/**
 * Runs the copies and rounds, and paces the reads, with which one job settles the keys on which the stores differ. If a store is new or far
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
   * Copies a register from one of its holders into the local store, if `isWanted` still returns true when that is due.
   * Resolves with false if the key needs a round instead, which would send the value to and from every voter.
   */
  async copy(missing: MissingRegister, holders: readonly StoreId[], isWanted: () => boolean): Promise<boolean> {
    const asked = this.#options.currentConfiguration.dataQuorumContext();
    const source = asked.members.find(({ store }) => store === holders[0]);
    if (source === undefined || !mayTakeCopies(this.#options)) return false;
    return await this.#inTurn(missing.key, missing.valueBytes, async (end, abandon) => {
      if (!isWanted()) return true;
      const copied = await copyRegisters(this.#options, asked, source, [missing], { bytesMax: 1, onOverdue: abandon });
      if (typeof copied !== "object") return false;
      end(copied.bytes);
      return copied.gained > 0;
    });
  }

  /** Rewrites a key with an identity round, unless `plan`, which is called when the round is due, returns undefined. */
  rewrite(
    key: string,
    knownBytes: number | undefined,
    plan: () => RoundPlan | undefined | Promise<RoundPlan | undefined>,
  ): Promise<void> {
    const { proposer, clock, windows, currentConfiguration } = this.#options;
    return this.#inTurn(key, knownBytes, async (end) => {
      const round = await plan();
      if (round === undefined) return;
      // That store may refuse a cached promise only after the value has reached it (M13). Its own promise has no value.
      if (round.isAbsentSomewhere === true) proposer.sources.drop([key]);
      const { epoch } = currentConfiguration.context();
      const { output } = await proposer.runIdentityRound(key, clock.now() + roundMs, round.needsAllMembers);
      const value = output instanceof LockedBy ? undefined : output?.payload;
      if (value !== undefined && currentConfiguration.context().epoch === epoch)
        windows.keys.rewrittenIn.set(key, epoch);
      end(key.length + (value?.length ?? 0));
    });
  }

  /** Runs a step when the windows have room, and no other job of this node is moving the key's value. */
  async #inTurn<Result>(
    key: string,
    knownBytes: number | undefined,
    step: (end: EndSettling, abandon: () => void) => Promise<Result>,
  ): Promise<Result> {
    const end = await this.admit(knownBytes);
    const release = await this.#options.windows.keys.claim([key]);
    const abandon = (): void => void (release(), end());
    return await step(end, abandon).finally(abandon);
  }
}
