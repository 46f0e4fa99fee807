import { type Change, type Current, PendingDecision } from "@quorate/replica";
import type { TransitionResult } from "./transition-result.ts";
import { type NamedAlarm, parseAlarms, parseTag, withHistory } from "./tag.ts";

// Pure functions that defer a transition while its instance has an alarm that is due (R76).

/** An alarm that must fire before the next transition of its instance. */
export interface DueAlarm extends NamedAlarm {
  /** Set if the instance is paused, so that the alarm cannot fire and the transition cannot run yet (R41). */
  readonly isHeld?: true;
}

/** The output of a transition that did not run because this alarm must fire first. */
export interface AlarmDue {
  readonly kind: "alarm-due";
  readonly alarm: DueAlarm;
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
export function dueAlarmOf(current: Current | undefined, dueBy: number | undefined): DueAlarm | undefined {
  if (current?.tag === undefined || dueBy === undefined) return undefined;
  const { alarms, pausedAt } = parseTag(withHistory(current.tag, undefined));
  const first = alarms && sortAlarms(alarms)[0];
  if (first === undefined || first.at > dueBy) return undefined;
  return pausedAt === undefined ? first : { ...first, isHeld: true };
}

/**
 * Wraps a transition so that it does not run if an alarm is due at `dueBy`. The check is part of the change, so it
 * costs no read. A change that runs no code of the machine sets `ignoresHeld`.
 */
export function unlessAlarmDue(
  change: Change<TransitionResult>,
  dueBy: number | undefined,
  ignoresHeld = false,
): Change<TransitionResult | AlarmDue> {
  return (current) => {
    const alarm = current instanceof PendingDecision ? undefined : dueAlarmOf(current, dueBy);
    return alarm === undefined || (ignoresHeld && alarm.isHeld)
      ? change(current)
      : { kind: "keep", output: { kind: "alarm-due", alarm } };
  };
}
