import { type Change, type Contents, type Current, type Resolution, PendingDecision } from "@quorate/replica";
import { machinePermission, requirePermission } from "../../store/auth/context.ts";
import { clusterTime } from "../../store/base/cluster-time.ts";
import { ServiceError, invalidArgument } from "../../store/base/error.ts";
import { instanceRegister } from "../../store/base/instance-register.ts";
import { randomId } from "../../store/base/random.ts";
import { checkText, quoteForMessage } from "../../store/kv/kv.ts";
import { decodeStamp, encodeStamp } from "../transitions/code-stamp.ts";
import type { MachineContext } from "../transitions/context.ts";
import {
  type InstanceWrite,
  type NamedAlarm,
  type Origin,
  type PendingMessage,
  type Tag,
  parseTag,
  writeWithTag,
  unlessStateless,
} from "../transitions/tag.ts";
import { describeAlarmExcess, describeLimitExcess } from "../transitions/work-limits.ts";
import {
  type FailedWork,
  type StoredFailure,
  decodeFailure,
  failureBytesMax,
  failureIdBytesMax,
  parseFailureId,
} from "./content.ts";
import { isOrphaned } from "./orphans.ts";
import { recordsFailures, withFailureEntry } from "./history.ts";

/** Deletes a failure. Resolves with false if it does not exist. */
export async function discardFailure(node: MachineContext, failureId: string, deadline: number): Promise<boolean> {
  const location = requireFailureId(failureId);
  if (recordsFailures(node, location.machine)) return await discardWithEntry(node, location, deadline);
  const { register, nonce } = location;
  const change: Change<boolean> = (current) => {
    if (current instanceof PendingDecision) return current as PendingDecision<boolean>;
    return decodeMatchingFailure(current, nonce) === undefined
      ? { kind: "keep", output: false }
      : { kind: "delete", output: true };
  };
  return (await node.replica().change(register, change, deadline)).output;
}

async function discardWithEntry(
  node: MachineContext,
  { register, instance, machine, nonce }: ReturnType<typeof requireFailureId>,
  deadline: number,
): Promise<boolean> {
  const event = { action: "discard-failure", machine, at: clusterTime(node), by: node.caller.actor } as const;
  const transform = (contents: Contents): Resolution<boolean> => {
    const [stored, current] = [contents.get(register), unlessStateless(contents.get(instance))];
    const failure = decodeMatchingFailure(stored, nonce);
    if (failure === undefined) return { writes: new Map(), output: false };
    const write =
      current && withFailureEntry(node, writeWithTag(current, parseTag(current.tag)), { ...event, failure });
    // Discarding failures is a way to free a full disk.
    return { ...removeFailure(register, instance, write), freesSpace: true };
  };
  return await node.replica().transact([instance, register], transform, deadline);
}

function removeFailure(register: string, instance: string, write: InstanceWrite | undefined): Resolution<boolean> {
  const writes = new Map(write === undefined ? [] : [[instance, write.payload]]).set(register, undefined);
  const tags = new Map(write?.tag === undefined ? [] : [[instance, write.tag]]);
  return { writes, tags, primaryBytesMax: failureBytesMax, output: true };
}

/** The values that retried work gets in place of its original ones. `key` is unique. */
interface Retry {
  readonly at: number;
  readonly key: string;
  readonly origin: (earlier: Origin) => Origin;
}

/**
 * Atomically deletes a failure and makes its work pending again (R35). The work keeps the permissions of the user who
 * started it, unless the caller takes it over. Resolves with false if the failure does not exist.
 */
export async function retryFailure(
  node: MachineContext,
  failureId: string,
  deadline: number,
  takesOver = false,
): Promise<boolean> {
  const { register, instance, machine, nonce } = requireFailureId(failureId);
  const work = decodeMatchingFailure(await node.replica().read(register, deadline), nonce)?.work;
  if (work === undefined) return false;
  const { actor } = node.caller;
  const by = await authorizeRetry(node, instance, work, takesOver);
  const retry: Retry = {
    at: clusterTime(node),
    key: randomId(node.random, 12),
    origin: ({ code }) => ({ code: refreshCodeStamp(node, machine, work, code), by }),
  };
  const transform = (contents: Contents): Resolution<boolean | ServiceError> => {
    const failure = decodeMatchingFailure(contents.get(register), nonce);
    if (failure === undefined) return { writes: new Map(), output: false };
    const current = contents.get(instance);
    const tag = retryConflictError(current, failure) ?? withWork(parseTag(current?.tag), failure.work, retry);
    if (tag instanceof ServiceError) return { writes: new Map(), output: tag };
    const write = writeWithTag(current ?? { payload: new Uint8Array() }, tag);
    // The size check ignores the new code stamp, the user and the owner ID. Otherwise work that was accepted exactly at
    // a limit could never be retried.
    const counted = withWork({ ...parseTag(current?.tag), owner: undefined }, failure.work, {
      ...retry,
      origin: () => ({ code: "", by: undefined }),
    });
    const excess =
      failure.work.kind === "alarm"
        ? describeAlarmExcess(counted)
        : describeLimitExcess(write.payload, counted, node.valueBytesMax);
    if (excess !== undefined) {
      const error = new ServiceError("OVERLOADED", `the instance would have ${excess}; retry later`);
      return { writes: new Map(), output: error };
    }
    const event = { action: "retry-failure", machine, failure, at: retry.at, by: actor } as const;
    return removeFailure(register, instance, withFailureEntry(node, write, event));
  };
  const output = await node.replica().transact([instance, register], transform, deadline);
  if (output instanceof ServiceError) throw output;
  return output;
}

/**
 * Returns the user with whose permissions retried work runs. The work checks them too, but the caller would then see a
 * new failure instead of an error.
 */
async function authorizeRetry(
  node: MachineContext,
  instance: string,
  work: FailedWork,
  takesOver: boolean,
): Promise<string | undefined> {
  const receiver = work.kind === "message" ? work.message : undefined;
  if (receiver)
    requirePermission(node, "retry of a message", machinePermission("execute", receiver.machine, receiver.id));
  const { by } = work.kind === "alarm" ? work.alarm : work.kind === "message" ? work.message : work.effect;
  if (takesOver || by === undefined) return node.caller.actor;
  if (await node.access.mayExecute(by, receiver ? instanceRegister(receiver.machine, receiver.id) : instance))
    return by;
  throw new ServiceError(
    "PERMISSION_DENIED",
    "the user who started this work was deleted or may not execute it; grant that permission and retry, or check the input and run it with your own permissions by setting takeOver (--take-over)",
  );
}

/**
 * Returns the code stamp with the current fingerprint. With the fingerprint of replaced code, the work would wait for a
 * node that still has that code. The versions are kept, because the input is unchanged.
 */
function refreshCodeStamp({ machines }: MachineContext, machine: string, work: FailedWork, code: string): string {
  const creator = machines.get(machine);
  if (creator === undefined) return code;
  const receiver = machines.get(work.kind === "message" ? work.message.machine : machine);
  const { version, inputVersion } = decodeStamp(code, creator, receiver);
  return encodeStamp({ fingerprint: creator.fingerprint, version }, inputVersion);
}

/**
 * Returns the error that prevents a retry, if any. Deleting the instance, or setting a newer alarm with the same
 * name, would have cancelled the work. So may a newer effect, whose `ifPending` is not stored. A message outlives its
 * sender.
 */
function retryConflictError(current: Current | undefined, failure: StoredFailure): ServiceError | undefined {
  const { work } = failure;
  if (work.kind === "message") return undefined;
  const { name } = work.kind === "alarm" ? alarmToRetry(work.alarm) : work.effect;
  const what = `${work.kind} ${quoteForMessage(name)}`;
  if (unlessStateless(current) === undefined || isOrphaned(failure, current)) {
    return new ServiceError("KEY_NOT_FOUND", `cannot retry ${what}, because its instance was deleted`);
  }
  const { alarms = {}, effects = [] } = parseTag(current?.tag);
  const isInUse = work.kind === "alarm" ? Object.hasOwn(alarms, name) : effects.some((each) => each.name === name);
  if (!isInUse) return undefined;
  return new ServiceError("NAME_EXISTS", `cannot retry ${what}, because a newer one with this name is pending`);
}

/** A failed run of a recurring alarm is retried as an alarm of its own, because the schedule has continued. */
function alarmToRetry(failed: NamedAlarm): NamedAlarm {
  const { schedule, ...once } = failed;
  return schedule === undefined || failed.run === undefined ? failed : { ...once, name: `${failed.name} (retry)` };
}

function withWork(tag: Tag, work: FailedWork, { at, key, origin }: Retry): Tag {
  if (work.kind === "alarm") {
    const { name, ...alarm } = alarmToRetry(work.alarm);
    return { ...tag, alarms: { ...tag.alarms, [name]: { ...alarm, ...origin(alarm), at, set: key } } };
  }
  const withMessage = (message: PendingMessage): Tag => ({
    ...tag,
    outbox: [...(tag.outbox ?? []), { ...message, ...origin(message), at, key }],
  });
  if (work.kind === "message") return withMessage(work.message);
  if (work.result !== undefined) return withMessage(work.result);
  const { claim: _claim, error: _error, ...effect } = work.effect;
  return { ...tag, effects: [...(tag.effects ?? []), { ...effect, ...origin(effect), at, attempt: 0 }] };
}

/**
 * Decodes the failure in a register. Returns undefined if the register now holds a later failure with another nonce.
 */
function decodeMatchingFailure(current: Current | undefined, nonce: string): StoredFailure | undefined {
  const failure = current && decodeFailure(current.payload);
  return failure?.nonce === nonce ? failure : undefined;
}

function requireFailureId(failureId: string): NonNullable<ReturnType<typeof parseFailureId>> {
  checkText("failure_id", failureId, failureIdBytesMax);
  const parsed = parseFailureId(failureId);
  if (parsed !== undefined) return parsed;
  throw invalidArgument(
    "failure_id",
    `failure_id must be an id from the list of failures, got ${quoteForMessage(failureId)}`,
  );
}
