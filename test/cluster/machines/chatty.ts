import { defineMachine } from "@quorate/machine";
import { z } from "zod";

/** Prints its input, and then throws it. */
export default defineMachine({
  name: "chatty",
  initial: 0,
  transitions: {
    say: {
      input: z.string(),
      apply: (_state, text) => {
        console.log(text);
        console.error(text);
        throw new TypeError(text);
      },
    },
  },
});
