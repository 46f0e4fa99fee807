import type { AlarmRun, Moment, SentMessage, SetAlarm, StartedEffect } from "@quorate/machine";
import type { Current } from "@quorate/replica";
import { machinePrefix } from "../../store/base/instance-register.ts";
import { isObject } from "../../store/base/parse-json.ts";
import type { Marks } from "../history/copies.ts";

/** The metadata that is stored with the state of an instance. A writer must preserve the fields it does not change. */
export interface Tag {
  /** The version of the machine that wrote the state. Default: 1. */
  readonly version?: number;
  /** The pending alarms by name. */
  readonly alarms?: Readonly<Record<string, PendingAlarm>>;
  /** The undelivered messages, in the order they were sent. */
  readonly outbox?: readonly PendingMessage[];
  /** The unfinished effects, in the order they were started. */
  readonly effects?: readonly PendingEffect[];
  /** Only in the stateless register of a deleted instance. */
  readonly result?: FinalResult | undefined;
  /** Since when the instance's work is held (R41), as Unix time in milliseconds. */
  readonly pausedAt?: number | undefined;
  /** Set by the first failed alarm or effect. It tells this instance from a later one with the same ID (R35). */
  readonly owner?: string | undefined;
  /** The stack trace of the last failed attempt, by effect id. */
  readonly stacks?: Readonly<Record<string, string>> | undefined;
  /** The encoded history entries (R40). */
  readonly history?: string | undefined;
}

/** What a transition that deleted its instance has left for waiters. */
export interface FinalResult {
  /** The final state as JSON. */
  readonly state: string;
  /** The transition's output as JSON. */
  readonly output: string;
  /** The version of the machine that wrote the state. */
  readonly version: number;
  readonly keepMs: number;
}

/** The code and user that created an alarm, message or effect. */
export interface Origin {
  /** The fingerprint and version of the machine that created it; see `CodeStamp`. */
  readonly code: string;
  /** The id of the user with whose permissions it runs (R27); absent if authentication was disabled. */
  readonly by?: string | undefined;
  /** The W3C `traceparent` of the transition that created a message or effect, if it was sampled. */
  readonly trace?: string | undefined;
  /** The redacted values that its creator has put into it (R40). */
  readonly redacted?: Marks | undefined;
}

/** A pending alarm. `set` identifies the operation that set it. */
export interface PendingAlarm extends SetAlarm, Origin {
  readonly set: string;
  /** The run of a recurring alarm that is being fired. It is stored only in its failure and in the retry of that. */
  readonly run?: AlarmRun;
}

/** An alarm with the name that its machine gave it. */
export interface NamedAlarm extends PendingAlarm {
  readonly name: string;
}

/** The effect whose result a transition receives. `meta` is JSON. */
export type EffectSource = NonNullable<Moment["effect"]>;

/** A message in the outbox of its sender. */
export interface PendingMessage extends Omit<SentMessage, "version" | "input">, Origin {
  /** The input as JSON. */
  readonly input?: string | undefined;
  /** Globally unique. Two attempts of one transition that send different messages use different keys. */
  readonly key: string;
  /** When it was sent, as Unix time in milliseconds. */
  readonly at: number;
  /** Set if the message repeats the result transition of an effect. */
  readonly effect?: EffectSource;
  /** Set if an earlier instance with this ID sent it and was deleted during a pause: the time of that pause (R41). */
  readonly heldAt?: number;
}

/** An effect that waits for a worker, or that a worker is running. */
export interface PendingEffect extends StartedEffect, Origin {
  readonly name: string;
  /** The effect id: globally unique, and the same for every attempt. */
  readonly id: string;
  /** The number of attempts started so far. */
  readonly attempt: number;
  /** When the effect is ready, or the deadline of the running attempt, as Unix time in milliseconds. */
  readonly at: number;
  /** Identifies the claim of the running attempt. */
  readonly claim?: string;
  /** The error of the last failed attempt. */
  readonly error?: string;
  /** Set if the effect has finished, but its result could not be applied yet. `at` is then the time of the result. */
  readonly result?: StoredResult;
}

/** The call of an effect's `onDone` or `onError` transition. */
export interface StoredResult {
  /** Absent if an effect without `onError` was cancelled, and is to become a failure. */
  readonly transition?: string | undefined;
  /** The input as JSON. */
  readonly input?: string | undefined;
}

const emptyTag: Tag = {};
const noAlarms: Readonly<Record<string, PendingAlarm>> = {};

/**
 * Caches recent metadata. One write passes the same text to several readers, and the writes of a batch
 * interleave. It is emptied when its texts reach the limit.
 */
const parseCache = new Map<string, Tag>();
const cachedLengthMax = 1024 * 1024;
const cacheSizeMax = 512;
let cachedLength = 0;

/**
 * Parses the metadata of an instance. The result is shared between callers and must not be mutated. Throws if the text
 * is not JSON.
 */
export function parseTag(text: string | undefined): Tag {
  if (text === undefined) return emptyTag;
  const history = historyOf(text);
  if (history !== undefined) return { ...parseTag(withHistory(text, undefined)), history };
  return parseCache.get(text) ?? cacheTag(text, JSON.parse(text));
}

/** The work that may proceed. While an instance is paused, only the attempts that have started may finish (R41). */
export function activeWorkOf(tag: Tag): Pick<Tag, "alarms" | "outbox" | "effects"> {
  if (tag.pausedAt !== undefined) return { effects: (tag.effects ?? []).filter(({ claim }) => claim !== undefined) };
  return tag.outbox?.some(isHeld) ? { ...tag, outbox: tag.outbox.filter((message) => !isHeld(message)) } : tag;
}

function isHeld({ heldAt }: PendingMessage): boolean {
  return heldAt !== undefined;
}

/** Since when a register has waited for `resume`; undefined if it does not. */
export function heldSince({ pausedAt, outbox }: Tag): number | undefined {
  return pausedAt ?? outbox?.find(isHeld)?.heldAt;
}

/** Confines the pause of a deleted instance to its messages, so that a new instance with its ID runs (R41). */
export function confinePause({ pausedAt, outbox = [], ...others }: Tag): Tag {
  return { ...others, outbox: pausedAt === undefined ? outbox : outbox.map((each) => ({ heldAt: pausedAt, ...each })) };
}

/** Parses the metadata of an instance for {@link activeWorkOf}. */
export function parseActiveWork(text: string | undefined): ReturnType<typeof activeWorkOf> {
  return activeWorkOf(parseTag(withHistory(text, undefined)));
}

function cacheTag(text: string, fields: unknown): Tag {
  const tag = dropMalformedFields(fields);
  cachedLength += text.length;
  if (cachedLength > cachedLengthMax || parseCache.size === cacheSizeMax) {
    parseCache.clear();
    cachedLength = text.length;
  }
  parseCache.set(text, tag);
  return tag;
}

/** Drops malformed fields and items. A stored tag may be any JSON (R26). */
function dropMalformedFields(parsed: unknown): Tag {
  if (!isObject(parsed)) return emptyTag;
  const { version, alarms, outbox, effects, result, pausedAt, owner, stacks } = parsed;
  const tag: Partial<Record<keyof Tag, unknown>> = {};
  if (typeof version === "number") tag.version = version;
  if (isObject(alarms)) tag.alarms = Object.fromEntries(Object.entries(alarms).filter(([, each]) => isAlarm(each)));
  if (Array.isArray(outbox)) tag.outbox = outbox.filter(isMessage);
  if (Array.isArray(effects)) tag.effects = effects.filter(isEffect);
  if (isFinalResult(result)) tag.result = result;
  if (typeof pausedAt === "number") tag.pausedAt = pausedAt;
  if (typeof owner === "string") tag.owner = owner;
  if (isObject(stacks)) tag.stacks = stacks;
  return tag as Tag;
}

function isFinalResult(value: unknown): boolean {
  return isObject(value) && typeof value["state"] === "string" && typeof value["keepMs"] === "number";
}

const isAlarm = hasWorkFields("transition");
const isMessage = hasWorkFields("machine", "id", "transition", "key");
const isEffect = hasWorkFields("name", "id", "type");

/** Returns a predicate for an object with a time and these string fields. */
function hasWorkFields(...fields: readonly string[]): (value: unknown) => boolean {
  return (value) =>
    isObject(value) && typeof value["at"] === "number" && fields.every((field) => typeof value[field] === "string");
}

/** Encodes the metadata of an instance without its empty fields; undefined if nothing remains. */
export function encodeTag({
  version = 1,
  alarms = noAlarms,
  outbox = [],
  effects = [],
  result,
  pausedAt,
  owner,
  stacks,
  history,
}: Tag): string | undefined {
  const fields = {
    version: version === 1 ? undefined : version,
    alarms: Object.keys(alarms).length === 0 ? undefined : alarms,
    outbox: outbox.length === 0 ? undefined : outbox,
    effects: effects.length === 0 ? undefined : effects,
    result,
    pausedAt,
    owner,
  };
  if ((fields.version ?? fields.alarms ?? fields.outbox ?? fields.effects ?? result ?? pausedAt ?? owner) === undefined)
    return withHistory(undefined, history);
  const text = JSON.stringify(fields);
  cacheTag(text, fields);
  return withHistory(withStacks(text, stacks && stacksOfPending(stacks, effects)), history);
}

function stacksOfPending(stacks: NonNullable<Tag["stacks"]>, effects: readonly PendingEffect[]): Tag["stacks"] {
  const kept = Object.entries(stacks).filter(([key]) => effects.some(({ id }) => id === key));
  return kept.length === 0 ? undefined : Object.fromEntries(kept);
}

/** Whether the register of an instance only holds the undelivered messages or the final result of a deleted instance. */
export function isStateless(current: Pick<Current, "payload"> | undefined): boolean {
  return current !== undefined && current.payload.length === 0;
}

/**
 * The register of an instance as clients see it: a stateless register is reported as absent.
 */
export function unlessStateless<Stored extends Pick<Current, "payload">>(
  current: Stored | undefined,
): Stored | undefined {
  return isStateless(current) ? undefined : current;
}

/** Like {@link unlessStateless}, for a register that may also be a key, whose value can be empty. */
export function visibleContent(register: string, current: Current | undefined): Current | undefined {
  return register.startsWith(machinePrefix) ? unlessStateless(current) : current;
}

/** A decision for the register of an instance, without its output. */
export type InstanceWrite =
  | { readonly kind: "write"; readonly payload: Uint8Array; readonly tag: string | undefined }
  | { readonly kind: "delete"; readonly payload?: undefined; readonly tag?: undefined };

/**
 * Replaces the metadata of an instance and keeps its state. Deletes the register of a deleted instance once its outbox
 * is empty, unless it has a final result.
 */
export function writeWithTag(current: Pick<Current, "payload">, tag: Tag): InstanceWrite {
  return isStateless(current)
    ? deletionWrite(tag, tag.result)
    : { kind: "write", payload: current.payload, tag: encodeTag(tag) };
}

/**
 * Deletes the state, alarms and effects of an instance. Its messages and `result` stay in a stateless register. A pause
 * stays with the messages, and the history with the result.
 */
export function deletionWrite({ outbox = [], pausedAt, history }: Tag, result?: FinalResult): InstanceWrite {
  if (outbox.length === 0 && result === undefined) return { kind: "delete" };
  const kept = { outbox, result, pausedAt: outbox.length > 0 ? pausedAt : undefined, history: result && history };
  return { kind: "write", payload: new Uint8Array(), tag: encodeTag(kept) };
}

/** The alarms of an instance that may fire, by their names. */
export function parseAlarms(tag: string | undefined): Readonly<Record<string, PendingAlarm>> {
  return parseActiveWork(tag).alarms ?? noAlarms;
}

/** The version of the machine that wrote a state. */
export function parseMachineVersion(tag: string | undefined): number {
  return parseTag(withHistory(tag, undefined)).version ?? 1;
}

/** Returns the metadata with all of its alarms, messages and effects attributed to this user. */
export function attributeToUser({ alarms = noAlarms, outbox = [], effects = [], ...others }: Tag, by: string): Tag {
  return {
    ...others,
    alarms: Object.fromEntries(Object.entries(alarms).map(([name, alarm]) => [name, { ...alarm, by }])),
    outbox: outbox.map((message) => ({ ...message, by })),
    effects: effects.map((effect) => ({ ...effect, by })),
  };
}

/**
 * Whether two alarms are the same. Comparing `set` is not enough: it identifies the operation, and a store may hold the
 * alarm of an attempt that ran on another state and was not chosen.
 */
export function isSameAlarm(one: PendingAlarm, other: PendingAlarm): boolean {
  if (!isSameSchedule(one, other)) return false;
  return (["set", "at", "transition", "input", "by"] as const).every((field) => one[field] === other[field]);
}

/** Whether two alarms have equal schedules, or none. */
export function isSameSchedule(one: SetAlarm, other: SetAlarm): boolean {
  return one.schedule === other.schedule || JSON.stringify(one.schedule) === JSON.stringify(other.schedule);
}

// Pure functions for the time limit of an attempt (R34).

/** The largest `timeoutMs` that a transition may give. An effect without one is stored with a larger value. */
const givenTimeoutMsMax = 24 * 60 * 60_000;

/** The default for a worker without a lease, whose crash only the timeout reveals. */
const unleasedTimeoutMs = 30_000;

/** The key of the worker whose lease a claim depends on. */
export function workerKeyOf(claim: string | undefined): string | undefined {
  const end = claim?.indexOf(".") ?? -1;
  return end < 0 ? undefined : claim?.slice(0, end);
}

/** The time limit of the attempt with this claim. Without a claim, it is that for a worker without a lease. */
export function attemptTimeoutMs({ timeoutMs, claim }: Pick<PendingEffect, "timeoutMs" | "claim">): number {
  return timeoutMs > givenTimeoutMsMax && workerKeyOf(claim) === undefined ? unleasedTimeoutMs : timeoutMs;
}

/** When the running attempt was claimed, as Unix time in milliseconds. */
export function attemptStartOf(effect: PendingEffect): number {
  return effect.at - attemptTimeoutMs(effect);
}

// The layout of an instance's metadata as JSON. The diagnostic fields `stacks` and `history` come last, in that order,
// and each starts a line. They can therefore be skipped or replaced without parsing.

const stacksStart = '\n"stacks":';
const historyStart = '\n"history":[';

/** The items of the array `history`. */
export function historyOf(tag: string | undefined): string | undefined {
  const at = tag?.indexOf(historyStart) ?? -1;
  return at < 0 ? undefined : tag?.slice(at + historyStart.length, -"]}".length);
}

/** Replaces or removes the history. */
export function withHistory(tag: string | undefined, history: string | undefined): string | undefined {
  const others = cutAt(tag, historyStart);
  return history === undefined ? others : appendField(others, `${historyStart}${history}]`);
}

/** Adds stacks to metadata that has no diagnostic field. */
function withStacks(tag: string | undefined, stacks: Readonly<Record<string, string>> | undefined): string | undefined {
  return stacks === undefined ? tag : appendField(tag, stacksStart + JSON.stringify(stacks));
}

export function withoutDiagnostics(tag: string | undefined): string | undefined {
  return cutAt(cutAt(tag, historyStart), stacksStart);
}

function cutAt(tag: string | undefined, fieldStart: string): string | undefined {
  const at = tag?.indexOf(fieldStart) ?? -1;
  if (at < 0) return tag;
  return at === "{".length ? undefined : `${tag?.slice(0, at - ",".length)}}`;
}

function appendField(tag: string | undefined, field: string): string {
  return tag === undefined ? `{${field}}` : `${tag.slice(0, -1)},${field}}`;
}
