import {
  checkExactFields,
  checkInteger,
  checkText,
  isRecord,
  isSimilarName,
  describeValue,
  isObject,
} from "./fields.ts";
import { type Json, encodeJsonOrThrow } from "./json.ts";
import { type MachineNames, checkName, checkTransitionName } from "./names.ts";
import type { StandardSchema } from "./schema.ts";

/** Work with side effects, which a worker runs at least once after the transition is committed. */
export interface Effect {
  /** Selects the worker's handler: 1 to 128 printable characters, without "/" or surrounding spaces. */
  readonly type: string;
  /** The handler's input. It must be JSON. */
  readonly input?: unknown;
  /** The transition to call with the handler's output. */
  readonly onDone?: string | undefined;
  /** The transition to call with an {@link EffectError} after the last attempt has failed. */
  readonly onError?: string | undefined;
  /**
   * The time limit of one attempt, up to 24 hours. Default: as long as its worker is alive, up to 7 days. A worker that
   * polls without an ID gives no sign of life, and gets 30 seconds.
   */
  readonly timeoutMs?: number | undefined;
  /**
   * How long the effect may wait for an attempt to start, up to 24 hours. It then fails with the code `START_TIMEOUT`,
   * without further attempts. The delay before a retry does not count. Default: no limit.
   */
  readonly startTimeoutMs?: number | undefined;
  /** Limits the attempts of this type across all instances, workers and nodes. */
  readonly limit?: EffectLimit | undefined;
  /** How failed attempts are repeated. */
  readonly retry?: EffectRetry | undefined;
  /** An instance's effects with the same queue run one at a time, in the order in which they were started. */
  readonly queue?: string | undefined;
  /** JSON that `onDone` and `onError` receive as `effect.meta` in their context. The handler does not receive it. */
  readonly meta?: unknown;
  /**
   * What happens if effects with the same name are pending. "queue" runs this one after them, "replace" cancels them,
   * and "keep" does not start this one. Default: "queue".
   */
  readonly ifPending?: "queue" | "replace" | "keep" | undefined;
}

/** A cluster-wide limit, which the effects with the same machine, type and key share. */
export interface EffectLimit {
  /** Each key, such as a tenant, has its own limit. Keys take turns when workers are busy. At most 512 characters. */
  readonly key?: string | undefined;
  /** The maximum number of running attempts, up to 1,000. */
  readonly concurrency?: number | undefined;
  /** At most `count` attempts, up to 1,000,000, start in any period of `perMs`, up to 24 hours. */
  readonly rate?: { readonly count: number; readonly perMs: number } | undefined;
}

/** The retry policy of an effect: exponential backoff with jitter. */
export interface EffectRetry {
  /** The number of attempts, including the first. Default: 5. */
  readonly attempts?: number | undefined;
  /** The delay before the second attempt. Default: 1,000, or `maxDelayMs` if that is less. */
  readonly delayMs?: number | undefined;
  /** The longest delay between attempts. Default: 60,000, or `delayMs` if that is greater. */
  readonly maxDelayMs?: number | undefined;
}

/** Effects by name. An effect runs after the pending ones with the same name, and `null` cancels them. */
export type Effects = Readonly<Record<string, Effect | null | undefined>>;

/** The stored form of an effect, with its defaults filled in. See {@link Effect} for the fields. */
export interface StartedEffect {
  /** Selects the worker's handler. */
  readonly type: string;
  /** The handler's input, encoded as JSON. */
  readonly input?: string;
  /** The transition to call with the handler's output. */
  readonly onDone?: string;
  /** The transition to call after the last attempt has failed. */
  readonly onError?: string;
  /** The time limit of one attempt. A value above 24 hours stands for the default. */
  readonly timeoutMs: number;
  /** How long the effect may wait for an attempt to start. */
  readonly startTimeoutMs?: number;
  /** The limit under which its attempts run. */
  readonly limit?: EffectLimit;
  /** The number of attempts, including the first. */
  readonly attempts: number;
  /** The delay before the second attempt. */
  readonly delayMs: number;
  /** The longest delay between attempts. */
  readonly maxDelayMs: number;
  /** The queue in which the effect waits for earlier effects of its instance. */
  readonly queue?: string;
  /** The value of `effect.meta` in the context of `onDone` and `onError`, encoded as JSON. */
  readonly meta?: string;
  /** Absent if the effect waits for the pending ones with its name. It is not stored. */
  readonly ifPending?: "replace" | "keep";
}

/** The effects that a transition started, by name. `null` marks a cancelled effect. */
export type EffectChanges = Readonly<Record<string, StartedEffect | null>>;

/** The input of an effect's `onError` transition. */
export interface EffectError {
  /** The message of the last attempt's error. */
  readonly message: string;
  /** The error's code, such as the one that the handler passed to `reject`. */
  readonly code?: string;
  /** The number of attempts that were made. */
  readonly attempts: number;
  /** The JSON form of the thrown value: an error's name and own enumerable fields, or any other value itself. */
  readonly data?: Json;
}

/** The input schema for an `onError` transition. */
export const effectError: StandardSchema<EffectError> = {
  "~standard": {
    version: 1,
    vendor: "quorate",
    validate: (value) =>
      isRecord(value) &&
      typeof value["message"] === "string" &&
      typeof value["attempts"] === "number" &&
      (value["code"] === undefined || typeof value["code"] === "string")
        ? { value: value as unknown as EffectError }
        : { issues: [{ message: "an effect's error must have the form { message, attempts, code?, data? }" }] },
  },
};

const effectFields = ["type", "input", "onDone", "onError", "timeoutMs", "retry", "queue", "meta"];
/** Listed separately, because a result with `{ type, limit: 10 }` must still commit; see `reportInvalidWork`. */
const laterFields = ["startTimeoutMs", "limit", "ifPending"];
const limitFields = ["key", "concurrency", "rate"];
const retryFields = ["attempts", "delayMs", "maxDelayMs"];
const nameLengthMax = 512;
const durationMax = 24 * 60 * 60 * 1_000;
/** Above every value that a transition may give, so that a node can tell the two apart. */
const defaultTimeoutMs = 7 * durationMax;
const attemptsMax = 1_000_000;
const concurrencyMax = 1_000;
const rateCountMax = 1_000_000;

/** Whether a value is meant as effects by name, even if they are not valid ones. */
export function resemblesEffects(value: unknown): boolean {
  if (!isRecord(value)) return false;
  if (hasResultTransition(value)) return true;
  if (Array.isArray(value)) return value.some(hasResultTransition);
  const entries = Object.values(value);
  return entries.some((entry) => hasResultTransition(entry) || resemblesEffect(entry));
}

/** Whether a value is an object that contains only cancellations, or is empty. */
export function hasOnlyCancellations(value: unknown): boolean {
  if (!isObject(value)) return false;
  return Object.values(value).every((entry) => entry === null || entry === undefined);
}

function hasResultTransition(value: unknown): boolean {
  return isRecord(value) && (typeof value["onDone"] === "string" || typeof value["onError"] === "string");
}

/**
 * Whether a value is meant as an effect, valid or not. `{ type: "mail", to }` is unrelated data, but `{ type: "mail",
 * timeout }` is an invalid effect.
 */
function resemblesEffect(value: unknown): boolean {
  if (!isObject(value)) return false;
  const fields = Object.keys(value);
  const likely = [...effectFields, ...retryFields, "timeout", "retries"];
  const isLikely = (field: string): boolean =>
    likely.some((known) => isSimilarName(field, known)) || isLaterField(field, value[field]);
  return (
    fields.some((field) => isSimilarName(field, "type")) &&
    (["input", "timeoutMs", "retry"].some((field) => field in value) || fields.every(isLikely))
  );
}

/** Deployed code may use these fields for unrelated data, so they count only if they have the right shape. */
function isLaterField(field: string, value: unknown): boolean {
  if (value === undefined) return laterFields.includes(field);
  if (field === "ifPending") return value === "queue" || value === "keep" || value === "replace";
  if (field === "startTimeoutMs") return typeof value === "number";
  return (
    field === "limit" &&
    isObject(value) &&
    Object.keys(value).some((name) => limitFields.some((known) => isSimilarName(name, known)))
  );
}

/** Validates and encodes the `effects` in a result of `machine`. Throws a TypeError if they are invalid. */
export function parseEffectChanges(effects: unknown, machine: MachineNames): EffectChanges {
  if (!isObject(effects) || hasResultTransition(effects)) {
    throw new TypeError("effects must be an object that maps names to effects: effects: { NAME: { type, input } }");
  }
  const changes = Object.entries(effects)
    .filter(([, effect]) => effect !== undefined)
    .map(([name, effect]) => {
      const where = `effects[${JSON.stringify(checkText("an effect name", name, nameLengthMax))}]`;
      return [name, effect === null ? null : parseEffect(effect, where, machine)] as const;
    });
  // Plain assignment would drop an effect named "__proto__".
  return Object.fromEntries(changes);
}

function parseEffect(effect: unknown, where: string, machine: MachineNames): StartedEffect {
  if (!isObject(effect)) {
    throw new TypeError(`${where} must be an object or null, got ${describeValue(effect)}`);
  }
  checkExactFields(effect, [...effectFields, ...laterFields], where);
  const { type, input, onDone, onError, queue, meta, ifPending = "queue" } = effect;
  if (ifPending !== "queue" && ifPending !== "replace" && ifPending !== "keep") {
    throw new TypeError(`${where}.ifPending must be "queue", "replace" or "keep", got ${describeValue(ifPending)}`);
  }
  return {
    type: checkName(`${where}.type`, type),
    ...(input === undefined ? {} : { input: encodeJsonOrThrow(input, `${where}.input`) }),
    ...(onDone === undefined ? {} : { onDone: checkTransitionName(`${where}.onDone`, onDone, machine) }),
    ...(onError === undefined ? {} : { onError: checkTransitionName(`${where}.onError`, onError, machine) }),
    ...checkEffectTiming(effect, where),
    ...(queue === undefined ? {} : { queue: checkText(`${where}.queue`, queue, nameLengthMax) }),
    ...(meta === undefined ? {} : { meta: encodeJsonOrThrow(meta, `${where}.meta`) }),
    ...(ifPending !== "queue" && { ifPending }),
  };
}

/**
 * Validates the `timeoutMs`, `startTimeoutMs`, `limit` and `retry` of an effect, and returns them with their defaults.
 * Throws a TypeError if they are invalid. `where` names the object in messages.
 */
export function checkEffectTiming(
  effect: {
    readonly timeoutMs?: unknown;
    readonly startTimeoutMs?: unknown;
    readonly limit?: unknown;
    readonly retry?: unknown;
  },
  where: string,
): Pick<StartedEffect, "timeoutMs" | "startTimeoutMs" | "limit" | "attempts" | "delayMs" | "maxDelayMs"> {
  const { timeoutMs, startTimeoutMs, limit, retry = {} } = effect;
  return {
    timeoutMs: timeoutMs === undefined ? defaultTimeoutMs : checkDuration(`${where}.timeoutMs`, timeoutMs, 1),
    ...(startTimeoutMs !== undefined && {
      startTimeoutMs: checkDuration(`${where}.startTimeoutMs`, startTimeoutMs, 1),
    }),
    ...(limit !== undefined && { limit: parseLimit(limit, `${where}.limit`) }),
    ...parseRetryPolicy(retry, `${where}.retry`),
  };
}

function parseLimit(limit: unknown, where: string): EffectLimit {
  const { key, concurrency, rate } = checkObject(where, limit, limitFields);
  return {
    ...(key !== undefined && { key: checkText(`${where}.key`, key, nameLengthMax) }),
    ...(concurrency !== undefined && {
      concurrency: checkInteger(`${where}.concurrency`, concurrency, 1, concurrencyMax),
    }),
    ...(rate !== undefined && { rate: parseRate(rate, `${where}.rate`) }),
  };
}

function parseRate(rate: unknown, where: string): EffectLimit["rate"] {
  const { count, perMs } = checkObject(where, rate, ["count", "perMs"]);
  return {
    count: checkInteger(`${where}.count`, count, 1, rateCountMax),
    perMs: checkDuration(`${where}.perMs`, perMs, 1),
  };
}

function parseRetryPolicy(given: unknown, where: string): Pick<StartedEffect, "attempts" | "delayMs" | "maxDelayMs"> {
  const retry = checkObject(where, given, retryFields);
  const attempts =
    retry["attempts"] === undefined ? 5 : checkInteger(`${where}.attempts`, retry["attempts"], 1, attemptsMax);
  const [first, longest] = ["delayMs", "maxDelayMs"].map((field) =>
    retry[field] === undefined ? undefined : checkDuration(`${where}.${field}`, retry[field], 0),
  );
  const delayMs = first ?? Math.min(1_000, longest ?? durationMax);
  const maxDelayMs = longest ?? Math.max(60_000, delayMs);
  if (maxDelayMs < delayMs) {
    throw new TypeError(`${where}.maxDelayMs must be at least delayMs (${delayMs}), got ${maxDelayMs}`);
  }
  return { attempts, delayMs, maxDelayMs };
}

function checkObject(what: string, value: unknown, fields: readonly string[]): Readonly<Record<string, unknown>> {
  if (!isObject(value))
    throw new TypeError(`${what} must be an object { ${fields.join(", ")} }, got ${describeValue(value)}`);
  checkExactFields(value, fields, what);
  return value;
}

function checkDuration(what: string, value: unknown, min: number): number {
  if (typeof value === "number" && value >= min && value <= durationMax) return Math.round(value);
  throw new TypeError(`${what} must be between ${min} and ${durationMax} (24h), got ${describeValue(value)}`);
}
