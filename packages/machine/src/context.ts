/**
 * What a transition gets beside its state and its input. Both are chosen once for the operation: a pure function stays pure,
 * and an attempt that has to be repeated sees the same.
 */
export interface TransitionContext {
  /** Milliseconds since 1970 that a majority of the nodes' clocks have passed. */
  readonly now: number;
  /** The next random number, from 0 up to 1. */
  readonly random: () => number;
}

/** A context as it is stored and sent. */
export interface Moment {
  readonly now: number;
  /** 0 to 2^32 - 1. */
  readonly seed: number;
}

/** Where there is no moment, as in a log whose events are applied again later, a machine cannot ask for one. */
export function contextOf(moment: Moment | undefined): TransitionContext {
  if (moment === undefined) return timeless;
  let state = moment.seed;
  return {
    now: moment.now,
    random: () => {
      // Mulberry32: the same on every node, and good enough to draw lots.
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
    "this transition runs without a moment, so it has no time and no random numbers: now, random and afterMs need one",
  );
}
