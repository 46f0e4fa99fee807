import { checkExactFields, isRecord, isObject, isSimilarName } from "./fields.ts";
import { encodeJson } from "./json.ts";
import { type Schedule, parseSchedule } from "./schedule.ts";
import { describeThrown } from "./text.ts";

/**
 * A durable timer that calls a transition, either after `afterMs` milliseconds or at the Unix time `at` in
 * milliseconds.
 */
export type Alarm = {
  /** The name of the transition to call. */
  readonly transition: string;
  /** The transition's input. It must be JSON, and is validated like any other input. */
  readonly input?: unknown;
} & ({ readonly afterMs: number } | { readonly at: number });

/**
 * An alarm that calls a transition on a schedule until it is cancelled. Runs that were missed, for example during an
 * outage, are combined into one. Setting the same schedule again does not move the next run.
 */
export type RecurringAlarm = Pick<Alarm, "transition" | "input"> & Schedule;

/**
 * Alarms by name. An alarm replaces a pending one with the same name, and `null` cancels it. `Alarms<RecurringAlarm>`
 * includes recurring alarms. The default omits them, so that code that reads `at` or `afterMs` still compiles.
 */
export type Alarms<Recurring extends RecurringAlarm = never> = Readonly<Record<string, Alarm | Recurring | null>>;

/** The stored form of an alarm. */
export interface SetAlarm {
  /**
   * When the alarm fires, as Unix time in milliseconds. For a recurring alarm in a transition's result, it is the time
   * of the transition, from which the node computes the first run.
   */
  readonly at: number;
  /** The name of the transition to call. */
  readonly transition: string;
  /** The transition's input, encoded as JSON. */
  readonly input?: string;
  /** Set if the alarm recurs. */
  readonly schedule?: Schedule;
}

/** The alarms that a transition set, by name. `null` marks a cancelled alarm. */
export type AlarmChanges = Readonly<Record<string, SetAlarm | null>>;

/** An alarm that has not been validated yet. */
type GivenAlarm = Partial<Alarm & { afterMs: number; at: number; everyMs: unknown; cron: unknown; startAt: unknown }>;

const callFields = ["transition", "input"];
const timeFields = ["afterMs", "at", "everyMs", "cron"];
const alarmFields = [...callFields, ...timeFields];
/** What users try in place of `everyMs` and `cron`. */
const scheduleSynonyms = ["every", "interval", "intervalMs", "period", "periodMs", "repeat", "repeatMs", "schedule"];
const nameLengthMax = 512;
/** The largest timestamp that a Date can represent. */
const atMax = 8.64e15;

/** Whether a value is meant as an alarm, or as alarms by name. */
export function resemblesAlarms(value: unknown): boolean {
  return isRecord(value) && [value, ...Object.values(value)].some(resemblesAlarm);
}

function resemblesAlarm(value: unknown): boolean {
  return isRecord(value) && typeof value["transition"] === "string" && timeFields.some((field) => field in value);
}

/** Returns the alarm changes in a transition's result, or an error message. `owner` is "machine.transition". */
export function parseAlarmChanges(
  alarms: unknown,
  owner: string,
  now: () => number,
  isTransition: (name: string) => boolean,
): AlarmChanges | string {
  if (!isObject(alarms)) return "alarms must be an object that maps names to alarms";
  const changes: [string, SetAlarm | null][] = [];
  for (const [name, alarm] of Object.entries(alarms) as [string, GivenAlarm | null][]) {
    if (name === "" || name.length > nameLengthMax)
      return `an alarm name must be 1 to ${nameLengthMax} characters long`;
    if (alarm === null) {
      changes.push([name, null]);
      continue;
    }
    if (typeof alarm !== "object")
      return `the alarm ${JSON.stringify(name)} must be an object or null, got ${typeof alarm}`;
    const timing = parseTiming(name, alarm, owner, now);
    if (typeof timing === "string") return timing;
    const { transition, input } = alarm;
    const { at } = timing;
    if (typeof transition !== "string" || !isTransition(transition)) {
      return `the alarm ${JSON.stringify(name)} must name a transition of the machine, got ${String(transition)}`;
    }
    if (typeof at !== "number" || !(Math.abs(at) <= atMax)) {
      return `the alarm ${JSON.stringify(name)} must have a valid time: set afterMs to a delay, or at to Unix time in milliseconds`;
    }
    const encoded = input === undefined ? undefined : encodeJson(input, `the input of the alarm ${name}`);
    if (encoded?.kind === "not-json") return encoded.message;
    const given = encoded === undefined ? {} : { input: encoded.text };
    changes.push([name, { ...timing, at: Math.round(at), transition, ...given }]);
  }
  // Plain assignment would drop an alarm named "__proto__".
  return Object.fromEntries(changes);
}

function parseTiming(
  name: string,
  alarm: GivenAlarm,
  owner: string,
  now: () => number,
): Pick<SetAlarm, "at" | "schedule"> | string {
  const { at, afterMs, ...others } = alarm;
  const starts = (["at", "afterMs", "startAt"] as const).filter((field) => alarm[field] !== undefined);
  if (starts.length > 1) return `the alarm ${JSON.stringify(name)} has both ${starts[0]} and ${starts[1]}; remove one`;
  const firstAt = (): number => at ?? now() + parseDelayMs(afterMs);
  if (alarm.everyMs !== undefined || alarm.cron !== undefined) {
    try {
      const start = (at ?? afterMs) === undefined ? {} : { startAt: Math.round(firstAt()) };
      return { at: now(), schedule: parseSchedule({ ...others, ...start }, callFields) };
    } catch (error) {
      return `the alarm ${JSON.stringify(name)} is invalid: ${describeThrown(error)}`;
    }
  }
  const recurrence = Object.entries(alarm).find(
    ([field, value]) => value !== undefined && scheduleSynonyms.some((known) => isSimilarName(field, known)),
  );
  if (recurrence !== undefined) {
    return `unknown field ${JSON.stringify(recurrence[0])} in an alarm of ${owner}; use everyMs or cron to repeat it`;
  }
  try {
    checkExactFields(alarm, alarmFields, `an alarm of ${owner}`);
  } catch (error) {
    return describeThrown(error);
  }
  return { at: firstAt() };
}

/**
 * Converts `afterMs` to a number. `Number` alone would read null, false and "" as 0, and the alarm would fire
 * immediately.
 */
function parseDelayMs(afterMs: unknown): number {
  const isNumeric = typeof afterMs === "number" || typeof afterMs === "bigint";
  return isNumeric || (typeof afterMs === "string" && afterMs.trim() !== "") ? Number(afterMs) : Number.NaN;
}
