import { type Change, type Current, PendingDecision } from "@quorate/replica";
import type { TransitionResult } from "./transition-result.ts";
import { parseActiveWork, parseAlarms, type NamedAlarm } from "./tag.ts";

// Pure functions that defer a transition while its instance has an alarm that is due (R24).

/** The output of a transition that did not run because this alarm must fire first. */
export interface AlarmDue {
  readonly kind: "alarm-due";
  readonly alarm: NamedAlarm;
}

/** The alarms of an instance that may fire, earliest first. */
export function alarmsInOrder(tag: string | undefined): readonly NamedAlarm[] {
  return sortAlarms(parseAlarms(tag));
}

export function sortAlarms(alarms: ReturnType<typeof parseAlarms>): readonly NamedAlarm[] {
  return Object.entries(alarms)
    .map(([name, alarm]) => ({ name, ...alarm }))
    .toSorted((a, b) => a.at - b.at);
}

/** The earliest alarm of an instance, if it is due at `dueBy`. */
export function dueAlarmOf(current: Current | undefined, dueBy: number | undefined): NamedAlarm | undefined {
  if (current?.tag === undefined || dueBy === undefined) return undefined;
  if (parseActiveWork(current.tag).alarms === undefined) return undefined;
  const [first] = alarmsInOrder(current.tag);
  return first !== undefined && first.at <= dueBy ? first : undefined;
}

/**
 * Wraps a transition so that it does not run if an alarm is due at `dueBy`. The check is part of the change, so it
 * costs no read.
 */
export function unlessAlarmDue(
  change: Change<TransitionResult>,
  dueBy: number | undefined,
): Change<TransitionResult | AlarmDue> {
  return (current) => {
    const alarm = current instanceof PendingDecision ? undefined : dueAlarmOf(current, dueBy);
    return alarm === undefined ? change(current) : { kind: "keep", output: { kind: "alarm-due", alarm } };
  };
}
