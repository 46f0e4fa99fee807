import { type AlarmChanges, parseAlarmChanges, resemblesAlarms } from "./alarms.ts";
import { type TransitionContext, hostedInstanceIdOf } from "./context.ts";
import { type EffectChanges, parseEffectChanges, hasOnlyCancellations, resemblesEffects } from "./effects.ts";
import { type AddedFields, checkFields, describeValue, isRecord, warnOnce } from "./fields.ts";
import { reportInvalidWork } from "./invalid-work.ts";
import { encodeJson } from "./json.ts";
import { type AnyMachine, findTransition } from "./machine.ts";
import { type SentMessage, resemblesMessages, parseMessages } from "./send.ts";
import { type Rejection, createBugRejection } from "./rejection.ts";
import { describeThrown } from "./text.ts";

/** What a transition requests besides its state and output. Each field is absent if there is nothing to do. */
export interface TransitionWork {
  /** The alarms that were set or cancelled. */
  readonly alarms?: AlarmChanges;
  /** The messages that were sent, in order. */
  readonly send?: readonly SentMessage[];
  /** The effects that were started or cancelled. */
  readonly effects?: EffectChanges;
  /** Reports of objects that were returned as work but cannot run. A node lists them as failures. */
  readonly invalid?: readonly SentMessage[];
  /** Set if the transition deletes its instance. */
  readonly isDeleted?: true;
  /** How long the final state and output are kept. Positive, and only set with `isDeleted`. */
  readonly keepResultMs?: number;
}

/**
 * The result of `runTransition`, with `state` and `output` encoded as JSON. `state` is undefined if it did not change
 * and there is no {@link TransitionWork}.
 */
export type TransitionRun =
  | ({ readonly kind: "applied"; readonly state: string | undefined; readonly output: string } & TransitionWork)
  | Rejection;

/** The transition that returned a result. */
export interface Source {
  readonly machine: AnyMachine;
  readonly name: string;
  /** Set if the result was accepted before, so that a field that was ignored then must not fail now. */
  readonly isReplay?: true;
}

type Result = Readonly<Record<string, unknown>>;

const resultFields = ["state", "output", "alarms"];
const workFields = ["effects", "send", "alarms"] as const;

/** A century stands for any longer time, so that the due time is a safe integer. */
const keepResultMsMax = 36_500 * 24 * 3_600_000;

const addedFields: AddedFields = {
  send: {
    form: "an array of messages",
    accepts: (value) => (Array.isArray(value) && value.length === 0) || resemblesMessages(value),
    synonyms: ["messages"],
    isMisspelt: (value) => resemblesMessages(value) && [value].flat(2).some((item) => "transition" in Object(item)),
  },
  effects: {
    form: "{ NAME: { type, input, onDone, onError } }",
    accepts: (value) => hasOnlyCancellations(value) || resemblesEffects(value),
    isMisspelt: resemblesEffects,
  },
  delete: {
    form: "a boolean",
    accepts: (value) => typeof value === "boolean",
    // `deleted: true` is a common way to describe an outcome.
    isMisspelt: (value, field) => value === true && !/^deleted$/i.test(field),
  },
  keepResultMs: {
    form: "a number of milliseconds, at least 0",
    accepts: isRetention,
    isMisspelt: isRetention,
  },
};

/** Whether ignoring a misspelled field would drop the output or alarms. */
function losesData(meant: string, value: unknown): boolean {
  return meant === "output" || (meant === "alarms" && resemblesAlarms(value));
}

/** Validates and encodes what `apply` returned for the JSON-encoded state `before`. */
export function encodeResult(
  result: unknown,
  before: string,
  source: Source,
  context: TransitionContext,
): TransitionRun {
  if (!isRecord(result) || !("state" in result || result["delete"] === true)) {
    const hint =
      isRecord(result) && result["deleted"] === true ? '; to delete the instance, return "delete: true"' : "";
    return createBugRejection(`apply must return an object { state, output }${hint}`);
  }
  const describeSource = (): string => `the result of ${source.machine.name}.${source.name}`;
  const misspelt = checkFields(result, resultFields, describeSource, addedFields, losesData);
  if (misspelt !== undefined) {
    if (!source.isReplay) return createBugRejection(misspelt);
    warnOnce(misspelt);
  }
  // An object or array under this name is the machine's own data.
  const deletion = result["delete"];
  if (!source.isReplay && deletion && deletion !== true && !isRecord(deletion)) {
    return createBugRejection(`delete must be a boolean, got ${describeValue(deletion)}`);
  }
  if (result["keepResultMs"] !== undefined && !("delete" in result)) {
    warnOnce(`"keepResultMs" in ${describeSource()} is ignored without "delete: true"`);
  }
  const isOmitted = result["delete"] === true && result["state"] === undefined;
  const state = isOmitted ? ({ kind: "ok", text: before } as const) : encodeJson(result["state"], "state");
  if (state.kind === "not-json") return createBugRejection(state.message);
  const output = encodeJson("output" in result ? result["output"] : null, "output");
  if (output.kind === "not-json") return createBugRejection(output.message);
  const work = parseTransitionWork(result, source, context);
  if (typeof work === "string") return createBugRejection(work);
  const invalid = findInvalidWork(result, source, context);
  if (invalid.length > 0) return { kind: "applied", state: state.text, output: output.text, ...work, invalid };
  if (work !== undefined) return { kind: "applied", state: state.text, output: output.text, ...work };
  return { kind: "applied", state: state.text === before ? undefined : state.text, output: output.text };
}

/**
 * Parses the alarms, messages, effects and deletion in a transition's result. Returns undefined if there are none, or
 * an error message if they are invalid.
 */
function parseTransitionWork(
  result: Result,
  source: Source,
  context: TransitionContext,
): TransitionWork | string | undefined {
  const { machine, name, isReplay } = source;
  // A replay does no work again, so an alarm that was valid when it was accepted must not fail it.
  if (isReplay) return undefined;
  const isTransition = (called: string): boolean => findTransition(machine, called) !== undefined;
  const alarms =
    result["alarms"] === undefined
      ? undefined
      : parseAlarmChanges(result["alarms"], `${machine.name}.${name}`, () => context.now, isTransition);
  if (typeof alarms === "string") return alarms;
  const timers = alarms === undefined ? undefined : { alarms };
  if (result["send"] === undefined && result["effects"] === undefined && result["delete"] !== true) return timers;
  try {
    const work = { ...timers, ...parseActorWork(result, machine) };
    return work.isDeleted ? (findDeleteConflict(work) ?? work) : Object.keys(work).length > 0 ? work : undefined;
  } catch (thrown) {
    return describeThrown(thrown);
  }
}

function findInvalidWork(result: Result, { machine, isReplay }: Source, context: TransitionContext): SentMessage[] {
  const unparsed = workFields.filter((field) => {
    const value = result[field];
    // A Map or Set has no properties, so it is parsed as an empty object.
    return (
      isRecord(value) && (value instanceof Map || value instanceof Set || addedFields[field]?.accepts(value) === false)
    );
  });
  if (unparsed.length === 0 || isReplay) return [];
  const id = hostedInstanceIdOf(context);
  return id === undefined ? [] : unparsed.flatMap((field) => reportInvalidWork(field, result[field], machine, id));
}

function parseActorWork(result: Result, machine: AnyMachine): TransitionWork {
  const hasField = (field: string): boolean => addedFields[field]?.accepts(result[field]) === true;
  const send = hasField("send") ? parseMessages(result["send"], machine) : [];
  const changes = hasField("effects") ? parseEffectChanges(result["effects"], machine) : {};
  return {
    ...(send.length > 0 ? { send } : {}),
    ...(Object.keys(changes).length > 0 ? { effects: changes } : {}),
    ...(result["delete"] === true ? { isDeleted: true, ...parseRetention(result["keepResultMs"]) } : {}),
  };
}

function isRetention(ms: unknown): ms is number {
  return typeof ms === "number" && ms >= 0;
}

function parseRetention(ms: unknown): Pick<TransitionWork, "keepResultMs"> {
  if (ms === undefined || ms === null || ms === 0) return {};
  if (isRetention(ms)) return { keepResultMs: Math.min(Math.ceil(ms), keepResultMsMax) };
  throw new TypeError(`keepResultMs must be a number of milliseconds, at least 0, got ${describeValue(ms)}`);
}

function findDeleteConflict({ alarms = {}, effects = {} }: TransitionWork): string | undefined {
  for (const [verb, changes] of [
    ["set the alarm", alarms],
    ["start the effect", effects],
  ] as const) {
    const name = Object.keys(changes).find((key) => changes[key] !== null);
    if (name !== undefined) return `a transition that deletes its instance cannot ${verb} ${JSON.stringify(name)}`;
  }
  return undefined;
}

/**
 * Describes the first message, effect or deletion in `work`, such as "sends a message", for a caller that cannot store
 * it. Returns undefined if there is none.
 */
export function actorWorkIn({ send, effects = {}, isDeleted }: TransitionWork): string | undefined {
  if (send !== undefined) return "sends a message";
  const name = Object.keys(effects).find((key) => effects[key] !== null);
  if (name !== undefined) return `starts the effect ${JSON.stringify(name)}`;
  return isDeleted ? "deletes its instance" : undefined;
}
