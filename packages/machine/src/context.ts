/**
 * The time and random numbers available to a transition. Both are fixed once per operation, so the transition stays
 * deterministic and a retry sees the same values.
 */
export interface TransitionContext {
  /** Unix time in milliseconds. The clocks of a majority of the nodes have reached this time. */
  readonly now: number;
  /** Returns the next pseudorandom number in [0, 1). Not cryptographically secure. */
  readonly random: () => number;
}

/** The timestamp and random seed from which a {@link TransitionContext} is built. */
export interface Moment {
  /** Unix time in milliseconds. */
  readonly now: number;
  /** The random seed, from 0 to 2^32 - 1. */
  readonly seed: number;
}

/** Builds a transition's context. Without a moment, as when a log is replayed, `now` and `random` throw. */
export function contextOf(moment: Moment | undefined): TransitionContext {
  if (moment === undefined) return timeless;
  let state = moment.seed;
  return {
    now: moment.now,
    random: () => {
      // Mulberry32: deterministic on every node, and sufficient for non-cryptographic use.
      state = (state + 0x6d2b79f5) | 0;
      let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
      mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
      return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
    },
  };
}

const timeless: TransitionContext = {
  get now(): number {
    throw noMoment();
  },
  random: () => {
    throw noMoment();
  },
};

function noMoment(): TypeError {
  return new TypeError(
    "this transition cannot use `now`, `random` or `afterMs`, because its caller, such as @quorate/log, provides no time or random seed (the `moment` argument)",
  );
}
