import { defineMachine } from "@quorate/machine";
import { z } from "zod";

/** A counter machine whose transition throws for a negative input. */
export default defineMachine({
  name: "fragile",
  initial: { count: 0 },
  transitions: {
    touch: {
      input: z.object({ by: z.int() }),
      apply: ({ count }, { by }) => {
        if (by < 0) throw new Error("never backwards");
        return { state: { count: count + by }, output: { count: count + by } };
      },
    },
  },
});
