import { defineMachine } from "@quorate/machine";
import { z } from "zod";

/** The current sign-offs and, after the launch, the two that triggered it. */
export interface LaunchState {
  readonly signed: readonly string[];
  readonly launchedBy: readonly string[] | null;
  /** For an order with a time limit: whether it is still open, or expired without a second sign-off. */
  readonly limit?: "open" | "passed";
}

const SIGN_OFFS_NEEDED = 2;

const general = z.string().min(1).max(64);
const initial: LaunchState = { signed: [], launchedBy: null };

/**
 * A missile launch that happens at the second sign-off. A sign-off can be revoked until then; afterwards neither has an
 * effect.
 */
export default defineMachine({
  name: "icbm",
  initial,
  transitions: {
    sign: {
      input: z.object({ general }),
      apply: (state, { general }) => {
        if (state.launchedBy !== null || state.limit === "passed" || state.signed.includes(general))
          return toTransitionResult(state);
        const signed = [...state.signed, general];
        if (signed.length < SIGN_OFFS_NEEDED) return toTransitionResult({ ...state, signed });
        return { ...toTransitionResult({ ...state, signed, launchedBy: signed }), alarms: { expire: null } };
      },
    },
    /** The first sign-off of a launch order, which expires unless a second person signs it in time. */
    order: {
      input: z.object({ general, withinMs: z.int().positive() }),
      apply: (state, { general, withinMs }) => {
        if (state.signed.length > 0 || state.launchedBy !== null) return toTransitionResult(state);
        const step = toTransitionResult({ signed: [general], launchedBy: null, limit: "open" });
        return { ...step, alarms: { expire: { afterMs: withinMs, transition: "expire" } } };
      },
    },
    expire: { apply: () => toTransitionResult({ signed: [], launchedBy: null, limit: "passed" }) },
    unsign: {
      input: z.object({ general }),
      apply: (state, { general }) => {
        if (state.launchedBy !== null) return toTransitionResult(state);
        return toTransitionResult({ ...state, signed: state.signed.filter((name) => name !== general) });
      },
    },
  },
});

function toTransitionResult(state: LaunchState): { state: LaunchState; output: { launched: boolean } } {
  return { state, output: { launched: state.launchedBy !== null } };
}
