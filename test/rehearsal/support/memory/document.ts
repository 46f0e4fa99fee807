import { defineMachine } from "@quorate/machine";
import { z } from "zod";

const initial = { text: "", steps: 0 };

/** An instance of any size, which counts the alarms, messages and results of effects that reach it. */
export default defineMachine({
  name: "document",
  initial,
  transitions: {
    write: {
      input: z.object({ bytes: z.int(), alarmAt: z.number().optional(), effectBytes: z.int().optional() }),
      apply: (_state, { bytes, alarmAt, effectBytes }) => ({
        state: { text: "x".repeat(bytes), steps: 0 },
        ...(alarmAt !== undefined && { alarms: { due: { at: alarmAt, transition: "step", input: "" } } }),
        ...(effectBytes !== undefined && {
          effects: { render: { type: "render", input: "x".repeat(effectBytes), onDone: "step" } },
        }),
      }),
    },
    notify: {
      input: z.object({ ids: z.array(z.string()), bytes: z.int() }),
      apply: (state, { ids, bytes }) => ({
        state,
        send: ids.map((id) => ({ machine: "document", id, transition: "step", input: "x".repeat(bytes) })),
      }),
    },
    step: { internal: true, input: z.string(), apply: (state) => ({ state: { ...state, steps: state.steps + 1 } }) },
  },
});
