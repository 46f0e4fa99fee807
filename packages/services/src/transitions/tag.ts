import type { AlarmChanges, SetAlarm } from "@quorate/machine";
import type { Current, Decision } from "@quorate/replica";
import type { Ran } from "./transition-result.ts";

/** The metadata that is stored with the state of an instance. */
interface Tag {
  /** The version of the machine that wrote the state. Default: 1. */
  readonly version?: number;
  /** The pending alarms by name. */
  readonly alarms?: Readonly<Record<string, PendingAlarm>>;
}

/** A pending alarm. `set` identifies the operation that set it. */
export interface PendingAlarm extends SetAlarm {
  readonly set: string;
  /** The fingerprint of the machine that set it. */
  readonly code: string;
  /** The id of the user with whose permissions the alarm fires (R27); absent if authentication was disabled. */
  readonly by?: string;
}

const alarmsMax = 100;
/** The alarms are sent in every message that carries the state, and must fit in the same frame. */
const charactersMax = 64 * 1024;
const none: Readonly<Record<string, PendingAlarm>> = {};

/** The alarms of an instance by their names. */
export function alarmsIn(tag: string | undefined): Readonly<Record<string, PendingAlarm>> {
  return tag === undefined ? none : ((JSON.parse(tag) as Tag).alarms ?? none);
}

/** The version of the machine that wrote a state. */
export function versionIn(tag: string | undefined): number {
  return tag === undefined ? 1 : ((JSON.parse(tag) as Tag).version ?? 1);
}

/** The machine version, code fingerprint, operation and user that write a state. */
export interface Writer extends Pick<PendingAlarm, "set" | "code" | "by"> {
  readonly version: number;
}

/** Adds the tag to a decision that writes a state. Rejects the transition if its alarms exceed the limits. */
export function withAlarms(
  decision: Decision<Ran>,
  changes: AlarmChanges | undefined,
  current: Pick<Current, "tag"> | undefined,
  { version, ...writer }: Writer,
): Decision<Ran> {
  if (decision.kind !== "write") return decision;
  if (changes === undefined && current?.tag === undefined && version === 1) return decision;
  const alarms = new Map(Object.entries(alarmsIn(current?.tag)));
  for (const [name, alarm] of Object.entries(changes ?? {})) {
    alarms.delete(name);
    if (alarm !== null) alarms.set(name, { ...alarm, ...writer });
  }
  const tag = tagOf(version, Object.fromEntries(alarms));
  const problem = problemOf(alarms.size, tag);
  if (problem === undefined) return { ...decision, tag };
  return { kind: "keep", output: { kind: "rejected", message: `the instance would have ${problem}`, isMistake: true } };
}

function problemOf(count: number, tag: string | undefined): string | undefined {
  if (count > alarmsMax) return `${count} alarms; at most ${alarmsMax} are allowed`;
  const { length } = tag ?? "";
  if (length <= charactersMax) return undefined;
  return `alarms of ${length} characters with their inputs; at most ${charactersMax} are allowed`;
}

/** The tag with all of its alarms attributed to this user. */
export function setBy(tag: string, by: string): string | undefined {
  const alarms = Object.entries(alarmsIn(tag)).map(([name, alarm]) => [name, { ...alarm, by }] as const);
  return tagOf(versionIn(tag), Object.fromEntries(alarms));
}

/**
 * `set` alone is not enough. It identifies the operation, and a store may hold the alarm of an attempt that ran on another state
 * and was not chosen.
 */
export function isSameAlarm(one: PendingAlarm, other: PendingAlarm): boolean {
  return (["set", "at", "transition", "input", "by"] as const).every((field) => one[field] === other[field]);
}

/** The tag without this alarm; undefined if the alarm is no longer set. */
export function withoutAlarm(
  tag: string | undefined,
  name: string,
  expected: PendingAlarm,
): { readonly tag: string | undefined } | undefined {
  const { [name]: alarm, ...others } = alarmsIn(tag);
  return alarm !== undefined && isSameAlarm(alarm, expected) ? { tag: tagOf(versionIn(tag), others) } : undefined;
}

function tagOf(version: number, alarms: Readonly<Record<string, PendingAlarm>>): string | undefined {
  const isQuiet = Object.keys(alarms).length === 0;
  if (isQuiet && version === 1) return undefined;
  const tag: Tag = { ...(version === 1 ? {} : { version }), ...(isQuiet ? {} : { alarms }) };
  return JSON.stringify(tag);
}

/** An alarm with the name that its machine gave it. */
export interface NamedAlarm extends PendingAlarm {
  readonly name: string;
}
