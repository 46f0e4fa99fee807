import { defineMachine, reject } from "@quorate/machine";

export default defineMachine({
  name: "stock",
  initial: 0,
  transitions: {
    add: { apply: (count: number) => ({ state: count + 1, output: count + 1 }) },
    take: { apply: (count: number) => (count === 0 ? reject("SOLD_OUT") : { state: count - 1, output: count - 1 }) },
  },
});
