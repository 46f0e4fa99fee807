import { defineMachine } from "@quorate/machine";

const dayMs = 86_400_000;
const startAt = Date.UTC(2100, 0);
const limit = { key: "tenant", concurrency: 5, rate: { count: 100, perMs: dayMs } };

/** A machine with recurring alarms, a limited effect and a final result, whose behavior does not depend on the date. */
export default defineMachine({
  name: "report",
  initial: "new",
  transitions: {
    schedule: {
      apply: (state) => ({
        state,
        alarms: {
          daily: { everyMs: dayMs, startAt, transition: "render" },
          weekly: { cron: "30 9 * * MON", timeZone: "Asia/Tokyo", startAt, transition: "render" },
        },
      }),
    },
    render: { apply: (state) => ({ state, effects: { pdf: { type: "pdf", limit, onDone: "finish" } } }) },
    finish: { apply: () => ({ state: "done", output: "report.pdf", delete: true, keepResultMs: dayMs }) },
  },
});
