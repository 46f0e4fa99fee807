import { checkFields, warnOnce } from "./fields.ts";
import { encodeJson } from "./json.ts";

/** When a machine wants to be called, and with what. */
export type Alarm = {
  readonly transition: string;
  /** What the transition is called with: JSON, checked as any other input. */
  readonly input?: unknown;
} & ({ readonly afterMs: number } | { readonly at: number });

/** Alarms by names that the machine chooses. `null` takes one back; one of the same name is replaced. */
export type Alarms = Readonly<Record<string, Alarm | null>>;

/** An alarm as it is stored. */
export interface SetAlarm {
  /** Milliseconds since 1970. */
  readonly at: number;
  readonly transition: string;
  /** A JSON text. */
  readonly input?: string;
}

/** What a transition does to the alarms of its machine. */
export type AlarmChanges = Readonly<Record<string, SetAlarm | null>>;

const alarmFields = ["transition", "input", "afterMs", "at"];
const nameLengthMax = 512;
/** The latest time that a Date can be. */
const atMax = 8.64e15;

/** Returns the alarm changes in a transition's result, or an error message. `owner` is "machine.transition". */
export function alarmChanges(
  alarms: unknown,
  owner: string,
  now: () => number,
  isTransition: (name: string) => boolean,
): AlarmChanges | string {
  if (typeof alarms !== "object" || alarms === null || Array.isArray(alarms)) return "alarms is no object of alarms";
  const changes: [string, SetAlarm | null][] = [];
  for (const [name, alarm] of Object.entries(alarms) as [
    string,
    Partial<Alarm & { afterMs: number; at: number }> | null,
  ][]) {
    if (name === "" || name.length > nameLengthMax) return `the name of an alarm has 1 to ${nameLengthMax} characters`;
    if (alarm === null) {
      changes.push([name, null]);
      continue;
    }
    if (typeof alarm !== "object") return `the alarm ${JSON.stringify(name)} is no object`;
    const misspelt = checkFields(alarm, alarmFields, () => `an alarm of ${owner}`);
    if (misspelt !== undefined) return misspelt;
    if (alarm.at !== undefined && alarm.afterMs !== undefined) {
      warnOnce(`an alarm of ${owner} has both at and afterMs; afterMs is ignored`);
    }
    const { transition, input, afterMs, at = now() + millisecondsOf(afterMs) } = alarm;
    if (typeof transition !== "string" || !isTransition(transition)) {
      return `the alarm ${JSON.stringify(name)} calls ${String(transition)}, which is no transition of the machine`;
    }
    if (typeof at !== "number" || !(Math.abs(at) <= atMax)) {
      return `the alarm ${JSON.stringify(name)} has no time; give it afterMs, or at in milliseconds since 1970`;
    }
    const encoded = input === undefined ? undefined : encodeJson(input, `the input of the alarm ${name}`);
    if (encoded?.kind === "not-json") return encoded.message;
    const given = encoded === undefined ? {} : { input: encoded.text };
    changes.push([name, { at: Math.round(at), transition, ...given }]);
  }
  // An assignment to "__proto__" would lose that one.
  return Object.fromEntries(changes);
}

/** `Number` alone would read null, false and "" as 0, and the alarm would fire at once. */
function millisecondsOf(afterMs: unknown): number {
  const isNumeric = typeof afterMs === "number" || typeof afterMs === "bigint";
  return isNumeric || (typeof afterMs === "string" && afterMs.trim() !== "") ? Number(afterMs) : Number.NaN;
}
