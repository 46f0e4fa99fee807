import { defineMachine } from "@quorate/machine";
import tally from "./tally.ts";

// The machines of the history and listing workloads.

export const plain = tally;

export const audited = defineMachine({
  name: "audit",
  initial: tally.initial,
  transitions: tally.transitions,
  history: { entries: 20 },
});

const retry = { delayMs: 86_400_000, maxDelayMs: 86_400_000 };

export const invoice = defineMachine({
  name: "invoice",
  initial: "new",
  transitions: {
    open: { apply: () => ({ state: "open" }) },
    pay: { apply: () => ({ state: "paying", effects: { charge: { type: "charge", retry } } }) },
  },
});
