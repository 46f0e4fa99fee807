import { defineMachine } from "@quorate/machine";
import { z } from "zod";

/**
 * The state of the example: the military officers (generals) who have approved the missile launch, and whether it has
 * happened.
 */
interface Launch {
  readonly signed: readonly string[];
  readonly launched: boolean;
}

const initial: Launch = { signed: [], launched: false };
const input = z.object({ general: z.string().min(1) });

/**
 * The missile-launch machine. Two different generals must sign off. A sign-off can be revoked until the launch, after
 * which the state is final. Both transitions return the new state.
 */
export default defineMachine({
  name: "icbm",
  initial,
  transitions: {
    sign: {
      input,
      apply: (state, { general }) => {
        if (state.launched || state.signed.includes(general)) return { state, output: state };
        const signed = [...state.signed, general];
        const next = { signed, launched: signed.length === 2 };
        return { state: next, output: next };
      },
    },
    unsign: {
      input,
      apply: (state, { general }) => {
        if (state.launched) return { state, output: state };
        const next = { ...state, signed: state.signed.filter((name) => name !== general) };
        return { state: next, output: next };
      },
    },
  },
});
