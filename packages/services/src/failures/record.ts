import { createHash } from "node:crypto";
import { cutText } from "@quorate/protos/codecs";
import { type Change, type Contents, type Current, OperationError, type Resolution, Unready } from "@quorate/replica";
import { agreedTime } from "../base/agreed-time.ts";
import { readRegister } from "../kv/kv.ts";
import type { MachineContext } from "../transitions/context.ts";
import {
  type InstanceWrite,
  type PendingMessage,
  type Tag,
  isSameAlarm,
  parseTag,
  retagged,
} from "../transitions/tag.ts";
import { workExcess } from "../transitions/work-limits.ts";
import { type FailedWork, type FailureCause, type StoredFailure, decodeFailure, encodeFailure } from "./content.ts";
import { failureIdOf, failureRegister, parseFailureId } from "./failure-id.ts";

/** Beyond this many failed alarms of one instance, those with further names share one failure. */
const alarmFailuresMax = 100;
const batchMax = 128;
const messageLengthMax = 1_000;
const codeLengthMax = 200;

/**
 * Atomically removes an alarm, message or effect from the instance with this register and stores it as a failure (R35).
 * Does nothing if the work is no longer pending, so any number of nodes may call it. Resolves with whether this call
 * stored the failure.
 */
export async function recordFailure(
  node: MachineContext,
  register: string,
  work: FailedWork,
  cause: FailureCause,
  deadline: number,
): Promise<boolean> {
  const slot =
    work.kind === "alarm"
      ? alarmSlot(node, register, work.alarm.name)
      : orderedSlot(node, await readRegister(node, register, deadline), 0);
  const target = failureRegister(register, work.kind, slot);
  const failure = failureOf(node, work, cause);
  const failureId = await move(node, { register, target, deadline }, failure);
  if (failureId !== undefined) report(node, failureId, failure);
  return failureId !== undefined;
}

/**
 * Stores consecutive messages of one sender as failures in one transaction, or only the first ones if they are too many.
 * Does nothing unless all are still pending: the batches of two nodes would otherwise interleave in the list.
 */
export async function recordFailedMessages(
  node: MachineContext,
  register: string,
  messages: readonly (readonly [PendingMessage, FailureCause])[],
  deadline: number,
): Promise<boolean> {
  const [first] = messages;
  if (first === undefined) return false;
  if (messages.length === 1)
    return recordFailure(node, register, { kind: "message", message: first[0] }, first[1], deadline);
  const instance = await readRegister(node, register, deadline);
  const batch = messages.slice(0, batchMax).map(([message, cause], index) => ({
    key: message.key,
    target: failureRegister(register, "message", orderedSlot(node, instance, index)),
    failure: failureOf(node, { kind: "message", message }, cause),
  }));
  const keys = new Set(batch.map(({ key }) => key));
  const transform = (contents: Contents): Resolution<boolean> => {
    const current = contents.get(register);
    const { outbox = [], ...others } = parseTag(current?.tag);
    const remaining = outbox.filter(({ key }) => !keys.has(key));
    if (current === undefined || outbox.length - remaining.length < keys.size)
      return { writes: new Map(), output: false };
    const stored = batch.map(({ target, failure }) => [target, encodeFailure(failure)] as const);
    return { ...writesOf(register, retagged(current, { ...others, outbox: remaining }), stored), output: true };
  };
  try {
    const registers = [register, ...batch.map(({ target }) => target)];
    if (!(await node.replica().transact(registers, transform, deadline))) return false;
  } catch (error) {
    if (!isTooLarge(error)) throw error;
    return await recordFailedMessages(node, register, messages.slice(0, batch.length >> 1), deadline);
  }
  for (const { target, failure } of batch) report(node, failureIdOf(target, failure.nonce), failure);
  return true;
}

function failureOf(node: MachineContext, work: FailedWork, { reason, message, code }: FailureCause): StoredFailure {
  const cause = {
    reason,
    message: cutText(message, messageLengthMax).toWellFormed(),
    ...(code !== undefined && { code: cutText(code, codeLengthMax).toWellFormed() }),
  };
  return { work, cause, at: agreedTime(node), nonce: randomText(node), count: 1 };
}

function report({ workCounters, failureLog }: MachineContext, failureId: string, { work, cause }: StoredFailure): void {
  workCounters.failures[work.kind]++;
  const { machine, id } = parseFailureId(failureId) ?? {};
  // The cause may differ for every instance, so it is not part of the text by which the log is rate-limited.
  failureLog.error(
    { machine, id, failureId, cause: cause.message },
    `${work.kind} of state machine ${machine} failed with ${cause.reason}; see \`quorate failures list\``,
  );
}

function writesOf(
  register: string,
  { payload, tag }: InstanceWrite,
  failures: readonly (readonly [string, Uint8Array])[],
): Omit<Resolution<unknown>, "output"> {
  return {
    writes: new Map<string, Uint8Array | undefined>(failures).set(register, payload),
    tags: new Map(tag === undefined ? [] : [[register, tag]]),
    mayExceedValueLimit: true,
  };
}

function isTooLarge(error: unknown): boolean {
  return error instanceof OperationError && error.reason === "VALUE_TOO_LARGE";
}

interface Move {
  /** The registers of the instance and of the failure. */
  readonly register: string;
  readonly target: string;
  readonly deadline: number;
}

/** Resolves with the id of the failure, or with undefined if the work is no longer pending. */
async function move(node: MachineContext, place: Move, failure: StoredFailure): Promise<string | undefined> {
  const { register, target, deadline } = place;
  const { work } = failure;
  const hasResult = work.kind === "effect" && work.result !== undefined;
  // Without the result, a retry runs the effect again, which its handler must tolerate anyway.
  const withoutResult = () => move(node, place, { ...failure, work: { ...work, result: undefined } as FailedWork });
  if (hasResult && workExcess({ outbox: [work.result] }, node.valueBytesMax) !== undefined) return withoutResult();
  const transform = (contents: Contents): Resolution<string | undefined> => {
    const write = removal(contents.get(register), work);
    if (write === undefined) return { writes: new Map(), output: undefined };
    const stored = merged(contents.get(target), failure);
    return {
      ...writesOf(register, write, [[target, encodeFailure(stored)]]),
      output: failureIdOf(target, stored.nonce),
    };
  };
  try {
    return await node.replica().transact([register, target], transform, deadline);
  } catch (error) {
    if (!isTooLarge(error)) throw error;
    return await (hasResult ? withoutResult() : moveInTwoSteps(node, place, failure));
  }
}

/**
 * For a state that leaves no space for the failure in one transaction. A crash between the steps loses the failure. The
 * other order could run the work twice.
 */
async function moveInTwoSteps(
  { replica }: MachineContext,
  { register, target, deadline }: Move,
  failure: StoredFailure,
): Promise<string | undefined> {
  const remove: Change<boolean> = (current) => {
    if (current instanceof Unready) return current as Unready<boolean>;
    const write = removal(current, failure.work);
    return write === undefined ? { kind: "keep", output: false } : { ...write, output: true };
  };
  const store: Change<string> = (current) => {
    if (current instanceof Unready) return current as Unready<string>;
    const stored = merged(current, failure);
    return { kind: "write", payload: encodeFailure(stored), output: failureIdOf(target, stored.nonce) };
  };
  if (!(await replica().change(register, remove, deadline)).output) return undefined;
  return (await replica().change(target, store, deadline)).output;
}

/** A failure that replaces an earlier one in its slot keeps the id, so that an operator can act on a recurring one. */
function merged(earlier: Current | undefined, failure: StoredFailure): StoredFailure {
  if (earlier === undefined) return failure;
  const { nonce, count } = decodeFailure(earlier.payload);
  return { ...failure, nonce, count: count + 1 };
}

function removal(current: Current | undefined, work: FailedWork): InstanceWrite | undefined {
  const remaining = without(parseTag(current?.tag), work);
  return current && remaining && retagged(current, remaining);
}

/** The tag without this work; undefined if the work is no longer pending. */
function without(tag: Tag, work: FailedWork): Tag | undefined {
  if (work.kind === "alarm") {
    const { [work.alarm.name]: alarm, ...alarms } = tag.alarms ?? {};
    return alarm !== undefined && isSameAlarm(alarm, work.alarm) ? { ...tag, alarms } : undefined;
  }
  if (work.kind === "message") {
    const outbox = tag.outbox?.filter(({ key }) => key !== work.message.key) ?? [];
    return outbox.length < (tag.outbox?.length ?? 0) ? { ...tag, outbox } : undefined;
  }
  // A retry keeps the id but not the time, so a delayed failure of the earlier run does not remove it.
  const { id, attempt, at } = work.effect;
  const effects = tag.effects?.filter((each) => each.id !== id || each.attempt !== attempt || each.at !== at) ?? [];
  return effects.length < (tag.effects?.length ?? 0) ? { ...tag, effects } : undefined;
}

/** Alarms with the same name share a slot, so that a recurring alarm cannot fill the disk. */
function alarmSlot({ failureIndex }: MachineContext, register: string, name: string): string {
  const slot = createHash("sha256").update(JSON.stringify(name)).digest("hex").slice(0, 12);
  const isKnown = failureIndex.has(failureRegister(register, "alarm", slot));
  return isKnown || failureIndex.alarmsOf(register) < alarmFailuresMax ? slot : "others";
}

/** A unique slot. It starts with the version of the instance, so that failures are listed in the order they occurred. */
function orderedSlot(node: MachineContext, instance: Current | undefined, index: number): string {
  return (
    (instance?.version ?? 0).toString(36).padStart(7, "0") + index.toString(36).padStart(2, "0") + randomText(node)
  );
}

function randomText({ random }: MachineContext): string {
  return random.uint32().toString(36).padStart(7, "0");
}
