import { defineMachine, effectError, message } from "@quorate/machine";
import { z } from "zod";

/** Runs one effect, whose result is the number of its attempt. `loop` sends messages forever. */
export const job = defineMachine({
  name: "job",
  initial: "new",
  transitions: {
    start: {
      apply: () => ({
        state: "running",
        effects: { run: { type: "run", onDone: "done", onError: "failed", timeoutMs: 30_000 } },
      }),
    },
    done: { input: z.number(), apply: (_, attempt) => ({ state: `done in attempt ${attempt}` }) },
    failed: { input: effectError, apply: (_, { message }) => ({ state: `failed: ${message}` }) },
    loop: { apply: (state, _, { id }) => ({ state, send: [message("job", id === "a" ? "b" : "a", "loop")] }) },
  },
  handlers: { run: () => 0 },
});
