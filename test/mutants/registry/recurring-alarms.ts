import { type Mutant, byTest } from "../mutant.ts";

const actors = "packages/services/src/actors";
const recurrence = `${actors}/transitions/recurrence.ts`;
const clusterTest = "packages/testing/src/recurring-alarms.test.ts";

/** Mutants of recurring alarms. */
export const recurringAlarms: readonly Mutant[] = [
  {
    name: "schedule-drifts",
    rule: "R77",
    breaks: "the next run of a recurring alarm is computed from the time at which it fired",
    rewrites: [{ file: recurrence, from: "nextTime(schedule, scheduledAt,", to: "nextTime(schedule, now," }],
    killer: byTest(clusterTest, "rolling restart"),
  },
  {
    name: "missed-runs-replayed",
    rule: "R77",
    breaks: "every run that was missed during an outage fires afterwards",
    rewrites: [{ file: recurrence, from: "Math.max(scheduledAt, now)", to: "scheduledAt" }],
    killer: byTest(clusterTest, "an outage"),
  },
  {
    name: "schedule-restarted",
    rule: "R77",
    breaks: "setting the same schedule again postpones its next run",
    rewrites: [{ file: recurrence, from: "earlier && isSameSchedule(earlier, alarm)", to: "false" }],
    killer: byTest(clusterTest, "same schedule"),
  },
  {
    name: "failure-ends-schedule",
    rule: "R35",
    breaks: "a failed run removes its recurring alarm",
    rewrites: [
      {
        file: `${actors}/failures/record.ts`,
        from: "alarmRemoval(work.alarm)",
        to: "alarmRemoval({ ...work.alarm, run: undefined })",
      },
    ],
    killer: byTest(clusterTest, "a failed run"),
  },
];
