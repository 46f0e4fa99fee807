import { defineMachine } from "@quorate/machine";
import { z } from "zod";

/** A machine that sets several alarms, and records their names as they fire. */
export default defineMachine({
  name: "agenda",
  initial: [] as string[],
  transitions: {
    set: {
      input: z.record(z.string(), z.number()),
      apply: (state, delays) => ({
        state,
        alarms: Object.fromEntries(
          Object.entries(delays).map(([name, afterMs]) => [name, { afterMs, transition: "fire", input: name }]),
        ),
      }),
    },
    fire: { input: z.string(), apply: (fired, name) => ({ state: [...fired, name] }) },
  },
});
