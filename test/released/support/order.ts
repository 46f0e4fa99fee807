import { defineMachine } from "@quorate/machine";

/** A machine with a version and an alarm that stays pending for as long as the release is tested. */
export default defineMachine({
  name: "order",
  version: 2,
  migrate: (state) => state as { items: number },
  initial: { items: 0 },
  transitions: {
    add: {
      apply: ({ items }) => ({
        state: { items: items + 1 },
        output: items + 1,
        alarms: { expire: { at: Date.UTC(2100, 0), transition: "add" } },
      }),
    },
  },
});
