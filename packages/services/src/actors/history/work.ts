import type { HistoryWork, TransitionWork } from "@quorate/machine";

/** Lists the work of a transition without its inputs, which may hold what the history must redact. */
export function summarizeWork({ alarms = {}, effects = {}, send = [], invalid = [] }: TransitionWork): HistoryWork[] {
  return [
    ...Object.entries(effects).map(([name, each]) => ({ kind: "effect", name, target: each?.type ?? null }) as const),
    ...Object.entries(alarms).map(
      ([name, each]) => ({ kind: "alarm", name, target: each?.transition ?? null }) as const,
    ),
    ...send
      .filter((each) => !invalid.includes(each))
      .map(
        ({ machine, id, transition }) => ({ kind: "message", name: `${machine}/${id}`, target: transition }) as const,
      ),
  ];
}
