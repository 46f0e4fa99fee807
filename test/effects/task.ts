import { defineMachine, message } from "@quorate/machine";
import { z } from "zod";

/** Starts the effect that it is given. `forward` passes the effect's result to the instance `log`. */
export const task = defineMachine({
  name: "task",
  initial: [] as unknown[],
  transitions: {
    start: { input: z.any(), apply: (state, effect) => ({ state, effects: { x: effect } }) },
    note: { internal: true, input: z.unknown(), apply: (state, input) => ({ state: [...state, input] }) },
    forward: {
      internal: true,
      input: z.string(),
      apply: (state, input) => ({ state, send: [message("task", "log", "note", input)] }),
    },
  },
});
