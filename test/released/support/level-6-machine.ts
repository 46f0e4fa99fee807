import { defineMachine } from "@quorate/machine";

const hourMs = 3_600_000;
const retry = { delayMs: hourMs, maxDelayMs: hourMs };

/** A machine with a history. Each deployment replaces the text of its label. */
export default defineMachine({
  name: "journal",
  initial: { count: 0, drawn: 0 },
  history: { entries: 4 },
  transitions: {
    label: { apply: (state) => ({ state, output: "LABEL" }) },
    add: { apply: ({ count }, _, { random }) => ({ state: { count: count + 1, drawn: random() } }) },
    remind: { apply: (state) => ({ state, alarms: { soon: { afterMs: 1, transition: "add" } } }) },
    print: { apply: (state) => ({ state, effects: { page: { type: "print", retry } } }) },
  },
});
