import { defineMachine } from "@quorate/machine";
import { z } from "zod";

/** A machine that counts how often its alarm fired, and records when. */
export default defineMachine({
  name: "reminder",
  initial: { rings: 0, setAt: 0, rangAt: 0 },
  transitions: {
    set: {
      input: z.object({ afterMs: z.number() }),
      apply: (state, { afterMs }, { now }) => ({
        state: { ...state, setAt: now },
        output: null,
        alarms: { wake: { afterMs, transition: "ring" } },
      }),
    },
    ring: {
      apply: ({ rings, setAt }, _, { now }) => ({ state: { rings: rings + 1, setAt, rangAt: now }, output: null }),
    },
  },
});
