import { invalidArgument } from "../../store/base/error.ts";
import { keyBytesMax } from "../../store/base/context.ts";
import { marksMax } from "../history/copies.ts";
import type { Tag } from "../transitions/tag.ts";
import { isObject } from "../../store/base/parse-json.ts";

// Pure functions that validate the instance metadata (tag) of a backup entry that a client supplies. Readers of stored
// metadata check only its top-level structure.

type Check = readonly [expected: string, holds: (value: unknown) => boolean];
type Shape = Readonly<Record<string, Check>>;

const text: Check = ["a string", (value) => typeof value === "string"];
const name: Check = ["a non-empty string", (value) => typeof value === "string" && value !== ""];
const json: Check = ["a string with JSON", (value) => typeof value === "string" && isJson(value)];
const time: Check = ["a number", (value) => Number.isFinite(value)];
/**
 * Checks an integer field of an effect. It must fit in 32 bits, because a poll encodes it so, in one response with the
 * effects of other instances.
 */
const integerAtLeast = (min: number): Check => [
  `an integer between ${min} and ${2 ** 31 - 1}`,
  (value) => Number.isInteger(value) && (value as number) >= min && (value as number) < 2 ** 31,
];
const optional = ([expected, holds]: Check): Check => [expected, (value) => value === undefined || holds(value)];
const key: Check = [
  `1 to ${keyBytesMax} bytes of UTF-8`,
  (value) =>
    typeof value === "string" && value !== "" && value.isWellFormed() && Buffer.byteLength(value) <= keyBytesMax,
];
const token: Check = [
  "1 to 64 letters, digits, '-', '_' or '.'",
  (value) => typeof value === "string" && /^[\w.-]{1,64}$/.test(value),
];
const marks: Check = [
  `at most ${marksMax} pairs of a position and a length`,
  (value) =>
    Array.isArray(value) &&
    value.length <= marksMax &&
    value.every((mark) => Array.isArray(mark) && mark.length === 2 && mark.every(integerAtLeast(0)[1])),
];

const run: Shape = { name: text, scheduledAt: time, missed: time, nextAt: time };
const alarm: Shape = {
  at: time,
  schedule: optional(["an object", isObject]),
  run: optional(["a run of a recurring alarm", (value) => findShapeProblem(value, run, "") === undefined]),
  transition: name,
  input: optional(json),
  set: optional(text),
  code: optional(text),
  by: optional(text),
  redacted: optional(marks),
};
const source: Shape = { name: text, id: name, meta: optional(json) };
const message: Shape = {
  machine: ["the name of a state machine", (value) => key[1](value) && !(value as string).includes("/")],
  id: key,
  transition: name,
  input: optional(json),
  key: token,
  heldAt: optional(time),
  trace: optional(token),
  at: time,
  code: text,
  by: optional(text),
  redacted: optional(marks),
  effect: optional(["the name and id of an effect", (value) => findShapeProblem(value, source, "") === undefined]),
};
const result: Shape = { transition: optional(name), input: optional(json) };
const rate: Shape = { count: integerAtLeast(1), perMs: integerAtLeast(1) };
const limit: Shape = {
  key: optional(name),
  concurrency: optional(integerAtLeast(1)),
  rate: optional(["a count and a period", (value) => findShapeProblem(value, rate, "") === undefined]),
};
const effect: Shape = {
  name: text,
  id: token,
  type: name,
  input: optional(json),
  onDone: optional(name),
  onError: optional(name),
  timeoutMs: integerAtLeast(1),
  startTimeoutMs: optional(integerAtLeast(1)),
  limit: optional(["a key, concurrency or rate", (value) => findShapeProblem(value, limit, "") === undefined]),
  trace: optional(token),
  attempts: integerAtLeast(1),
  delayMs: integerAtLeast(0),
  maxDelayMs: integerAtLeast(0),
  queue: optional(text),
  meta: optional(json),
  attempt: integerAtLeast(0),
  at: time,
  code: text,
  by: optional(text),
  redacted: optional(marks),
  claim: optional(text),
  error: optional(text),
  result: optional(["a transition and its input", (value) => findShapeProblem(value, result, "") === undefined]),
};
const positive: Check = ["a positive integer", (value) => Number.isSafeInteger(value) && (value as number) >= 1];
const finalResult: Shape = { state: json, output: json, version: positive, keepMs: positive };
const tagShape: Shape = {
  version: optional(positive),
  result: optional(["a final result", (value) => findShapeProblem(value, finalResult, "") === undefined]),
  alarms: optional(["an object", isObject]),
  outbox: optional(["an array", Array.isArray]),
  effects: optional(["an array", Array.isArray]),
  pausedAt: optional(positive),
  owner: optional(token),
  stacks: optional(["an object", isObject]),
  history: optional(["an array", Array.isArray]),
};

/**
 * Parses the tag of a backup entry. Throws INVALID_ARGUMENT, naming the first invalid field. It drops the history and the
 * stacks, which the client could have forged.
 */
export function parseBackupTag(tag: string): Tag {
  const parsed: unknown = isJson(tag) ? JSON.parse(tag) : undefined;
  const problem =
    parsed === undefined
      ? "it is not JSON"
      : (findShapeProblem(parsed, tagShape, "tag") ?? findItemProblem(parsed as Tag));
  if (problem === undefined) return { ...(parsed as Tag), stacks: undefined, history: undefined };
  throw invalidArgument(
    "tag",
    `\`tag\` is not valid state machine metadata: ${problem}; pass the backup entry's \`tag\` unchanged`,
  );
}

function findItemProblem(tag: Tag): string | undefined {
  const { alarms = {}, outbox = [], effects = [] } = tag;
  const problems = [
    ...Object.values(alarms).map((each, index) => findShapeProblem(each, alarm, `alarms[${index}]`)),
    ...outbox.map((each, index) => findShapeProblem(each, message, `outbox[${index}]`)),
    ...effects.map((each, index) => findShapeProblem(each, effect, `effects[${index}]`)),
  ];
  const problem = problems.find((each) => each !== undefined);
  if (problem !== undefined) return problem;
  if (hasDuplicates(outbox.map((each) => each.key))) return "two messages have the same key";
  return hasDuplicates(effects.map((each) => each.id)) ? "two effects have the same id" : undefined;
}

function findShapeProblem(value: unknown, shape: Shape, path: string): string | undefined {
  if (!isObject(value)) return `${path} must be an object`;
  if (Object.keys(value).some((field) => !Object.hasOwn(shape, field))) {
    return `${path} has a field that this release does not support`;
  }
  const failed = Object.entries(shape).find(([field, [, holds]]) => !holds(value[field]));
  return failed && `${path}.${failed[0]} must be ${failed[1][0]}`;
}

function hasDuplicates(values: readonly string[]): boolean {
  return new Set(values).size < values.length;
}

function isJson(value: string): boolean {
  try {
    JSON.parse(value);
    return true;
  } catch {
    return false;
  }
}
