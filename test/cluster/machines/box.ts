import { type AnyMachine, defineMachine } from "@quorate/machine";
import { z } from "zod";

/** Stores a text, or hands one to a worker, and stores the length of its result. */
export const box: AnyMachine = defineMachine({
  name: "box",
  initial: "",
  transitions: {
    set: { input: z.string(), apply: (_, text) => ({ state: text }) },
    start: {
      input: z.object({ type: z.string(), text: z.string() }),
      apply: (state, { type, text }) => ({ state, effects: { job: { type, input: text, onDone: "done" } } }),
    },
    done: { internal: true, input: z.unknown(), apply: () => ({ state: "done" }) },
  },
});
