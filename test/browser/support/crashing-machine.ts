import { defineMachine } from "@quorate/machine";

/** Its only transition throws. */
export default defineMachine({
  name: "till",
  initial: 0,
  history: true,
  transitions: { round: { apply: (cents) => ({ state: Number(cents.toFixed(cents - 1)) }) } },
});
