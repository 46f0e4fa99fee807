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
import { failureIdOf, failureRegister, placeOf } from "./failure-id.ts";

/** Beyond this many failed alarms of one instance, those with further names share one failure. */
const alarmFailuresMax = 100;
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
  return await record(node, { register, slot, deadline }, work, cause);
}

/** Like {@link recordFailure} for several messages of one sender. They are stored concurrently, but listed in order. */
export function recordFailedMessages(
  node: MachineContext,
  register: string,
  failures: readonly (readonly [PendingMessage, FailureCause])[],
  deadline: number,
): readonly Promise<boolean>[] {
  let reading: Promise<Current | undefined> | undefined;
  return failures.map(async ([message, cause], index) => {
    const slot = orderedSlot(node, await (reading ??= readRegister(node, register, deadline)), index);
    return await record(node, { register, slot, deadline }, { kind: "message", message }, cause);
  });
}

async function record(
  node: MachineContext,
  { register, slot, deadline }: Omit<Move, "target"> & { readonly slot: string },
  work: FailedWork,
  { reason, message, code }: FailureCause,
): Promise<boolean> {
  const target = failureRegister(register, work.kind, slot);
  const cause = {
    reason,
    message: cutText(message, messageLengthMax).toWellFormed(),
    ...(code !== undefined && { code: cutText(code, codeLengthMax).toWellFormed() }),
  };
  const failure = { work, cause, at: agreedTime(node), nonce: randomText(node), count: 1 };
  const failureId = await move(node, { register, target, deadline }, failure);
  if (failureId === undefined) return false;
  node.workCounters.failures[work.kind]++;
  const { machine, id } = placeOf(target) ?? {};
  // The cause may differ for every instance, so it is not part of the text by which the log is rate-limited.
  node.failureLog.error(
    { machine, id, failureId, cause: cause.message },
    `${work.kind} of state machine ${machine} failed with ${reason}; see \`quorate failures list\``,
  );
  return true;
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
      writes: new Map([
        [register, write.payload],
        [target, encodeFailure(stored)],
      ]),
      tags: new Map(write.tag === undefined ? [] : [[register, write.tag]]),
      output: failureIdOf(target, stored.nonce),
    };
  };
  try {
    return await node.replica().transact([register, target], transform, deadline);
  } catch (error) {
    if (!(error instanceof OperationError) || error.reason !== "VALUE_TOO_LARGE") throw error;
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
  // A retry keeps the id but not the time, so a late verdict on the earlier run does not remove it.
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
