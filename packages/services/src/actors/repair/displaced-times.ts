import type { Schedule } from "@quorate/machine";
import { attemptTimeoutMs } from "../transitions/attempt-timeout.ts";
import { clockErrorMsMin, correctedTime } from "../transitions/recurrence.ts";
import type { PendingAlarm, PendingEffect, Tag } from "../transitions/tag.ts";

// Pure functions for the due times that were computed while the cluster time was ahead (R77).

/** The longest delay before the next attempt of an effect. */
const backoffMsMax = 24 * 60 * 60_000;

/**
 * Returns the metadata with such times moved back; undefined if it has none. An alarm that was set after `now` may
 * equally show that `now` is wrong, so it moves only if the node has seen the clock being corrected.
 */
export function withCorrectedTimes(tag: Tag, now: number, hasSteppedBack: boolean): Tag | undefined {
  const moved = Object.entries(tag.alarms ?? {}).flatMap(([name, alarm]) => {
    if (alarm.schedule === undefined || (isSetAfter(alarm, now) && !hasSteppedBack)) return [];
    const at = tryCorrectedTime(alarm.schedule, alarm.at, now);
    return at === alarm.at ? [] : [[name, { ...alarm, at, set: `${now}.0` }] as const];
  });
  const { effects = [] } = tag;
  if (moved.length === 0 && effects.every((effect) => correctedEffectTime(effect, now) === effect.at)) return undefined;
  return {
    ...tag,
    alarms: { ...tag.alarms, ...Object.fromEntries(moved) },
    effects: effects.map((effect) => Object.assign({}, effect, { at: correctedEffectTime(effect, now) })),
  };
}

/**
 * A stored claim may have the long default timeout also for a worker without a lease, whose crash only the deadline reveals
 * (R34). Such a deadline is as distant as one from a clock that was ahead.
 */
function correctedEffectTime(effect: PendingEffect, now: number): number {
  const { claim, attempt, at, result } = effect;
  if (claim === undefined) return attempt > 0 && at > now + backoffMsMax + clockErrorMsMin ? now : at;
  const timeoutMs = attemptTimeoutMs(effect);
  const hasShortDefault = result === undefined && timeoutMs < effect.timeoutMs;
  return hasShortDefault && at > now + timeoutMs + clockErrorMsMin ? now + timeoutMs : at;
}

/** A schedule that this node cannot evaluate becomes a failure when it is due. */
function tryCorrectedTime(schedule: Schedule, at: number, now: number): number {
  try {
    return correctedTime(schedule, at, now);
  } catch {
    return at;
  }
}

/** The name of an alarm that was set after `now`. Only its machine knows whether it meant a delay or a date. */
export function findDelayedAlarm({ alarms = {} }: Tag, now: number): string | undefined {
  return Object.entries(alarms).find(([, alarm]) => isSetAfter(alarm, now) && alarm.at > now + clockErrorMsMin)?.[0];
}

/** The `set` of a transition's alarm starts with the time of that transition. */
function isSetAfter({ set }: PendingAlarm, now: number): boolean {
  return Number(/^(\d+)\.\d+$/.exec(set)?.[1]) > now + clockErrorMsMin;
}
