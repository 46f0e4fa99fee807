import { defineMachine } from "@quorate/machine";

/** A machine that has one instance in the archived data of every release. */
export default defineMachine({
  name: "tally",
  initial: { value: 0 },
  transitions: { add: { apply: ({ value }) => ({ state: { value: value + 1 }, output: value + 1 }) } },
});
