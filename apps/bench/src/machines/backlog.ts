import { defineMachine, message } from "@quorate/machine";
import { z } from "zod";

// The machine of the `growth/*` cells. Its state counts the alarms, results and messages that it has received.

export const job = defineMachine({
  name: "job",
  initial: 0,
  transitions: {
    sleep: {
      input: z.number(),
      apply: (state, afterMs) => ({ state, alarms: { wake: { afterMs, transition: "count" } } }),
    },
    enqueue: { apply: (state) => ({ state, effects: { run: { type: "run", onDone: "count" } } }) },
    send: { input: z.string(), apply: (state, to) => ({ state, send: [message("job", to, "count")] }) },
    count: { internal: true, input: z.unknown(), apply: (state) => ({ state: state + 1 }) },
  },
});
