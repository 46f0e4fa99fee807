import { defineMachine, message } from "@quorate/machine";
import { z } from "zod";

// The machines of the `actors/*` cells. actors/restate-service.ts mirrors them.

export const counter = defineMachine({
  name: "counter",
  initial: 0,
  transitions: {
    add: { apply: (count) => ({ state: count + 1, output: count + 1 }) },
    send: {
      input: z.string(),
      apply: (count, to) => ({ state: count + 1, output: count + 1, send: [message("counter", to, "add")] }),
    },
  },
});

function advance(remaining: number, value: number) {
  const state = { remaining, value };
  return remaining === 0 ? { state } : { state, effects: { step: { type: "double", input: value, onDone: "next" } } };
}

export const workflow = defineMachine({
  name: "workflow",
  initial: { remaining: 3, value: 0 },
  transitions: {
    run: { input: z.number(), apply: ({ remaining }, value) => advance(remaining, value) },
    next: { internal: true, input: z.number(), apply: ({ remaining }, value) => advance(remaining - 1, value) },
  },
});
