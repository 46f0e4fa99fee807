import { type AnyMachine, type EffectLimit, defineMachine } from "@quorate/machine";
import { z } from "zod";

/** Starts `count` effects under a limit. */
export const mailer: AnyMachine = defineMachine({
  name: "mailer",
  initial: 0,
  transitions: {
    start: {
      input: z.object({ count: z.int(), limit: z.custom<EffectLimit>() }),
      apply: (state, { count, limit }) => {
        const effect = { type: "mail", input: limit.key, limit };
        return {
          state,
          effects: Object.fromEntries(Array.from({ length: count }, (_, index) => [`e${index}`, effect])),
        };
      },
    },
  },
});
