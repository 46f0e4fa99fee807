import { type Contents, OperationError, type Replica } from "@quorate/replica";
import { ServiceError } from "../../store/base/error.ts";
import { clusterTime } from "../../store/base/cluster-time.ts";
import { instanceOf, machinePrefix } from "../../store/base/instance-register.ts";
import { quoteForMessage } from "../../store/kv/kv.ts";
import { type NamedAlarm, isSameAlarm } from "../transitions/tag.ts";
import { fullRetryMs, outdatedRetryMs, untriedRetryMs } from "../transitions/transition-result.ts";
import { type DueAlarm, dueAlarmOf } from "../transitions/due-alarm.ts";
import { fireAlarm } from "./fire.ts";
import type { MachineContext } from "../transitions/context.ts";

/** Alarms can keep setting other alarms that are already due. After this many passes the operation is refused. */
const passesMax = 128;
/** The retry delay for work behind such alarms. */
const chainRetryMs = 500;

/** The time up to which the alarms of an instance must have fired; undefined if the operation does not wait for them. */
export type DueBy = (register: string) => number | undefined;

/** Ends an attempt that changed nothing because these alarms, by register, must fire first. */
export class AlarmsDue extends Error {
  readonly alarms: ReadonlyMap<string, DueAlarm>;

  constructor(alarms: ReadonlyMap<string, DueAlarm>) {
    super("alarms are due");
    this.alarms = alarms;
  }
}

/**
 * Throws {@link AlarmsDue} if any instance among the contents of a transaction has a due alarm. A pause does not
 * prevent a deletion.
 */
export function throwIfAlarmsDue(contents: Contents, dueBy: DueBy, isOnlyDeleted: (register: string) => boolean): void {
  const due = new Map<string, DueAlarm>();
  for (const [register, current] of contents) {
    const alarm = register.startsWith(machinePrefix) ? dueAlarmOf(current, dueBy(register)) : undefined;
    if (alarm !== undefined && !(alarm.isHeld && isOnlyDeleted(register))) due.set(register, alarm);
  }
  if (due.size > 0) throw new AlarmsDue(due);
}

/** The error of an operation that did not run, because a due alarm of its instance cannot fire yet. */
export class AlarmBlocked extends ServiceError {
  /** When the alarm is tried again. Like every such delay, it also identifies the cause. */
  readonly retryMs: number;

  constructor(register: string, { name }: NamedAlarm, retryMs: number) {
    const { machine, id } = instanceOf(register);
    const subject = `the overdue alarm ${quoteForMessage(name)} of ${machine} ${quoteForMessage(id)} must fire first`;
    const reason = retryMs === outdatedRetryMs ? "MACHINE_OUTDATED" : "OVERLOADED";
    super(reason, `${subject}, but ${describeDelay(retryMs)}`, { machine, alarm: name });
    this.retryMs = retryMs;
  }
}

function describeDelay(retryMs: number): string {
  switch (retryMs) {
    case fullRetryMs:
      return "the instance has too much pending work; run a worker for its effects, or see what it waits for with `quorate state`";
    case outdatedRetryMs:
      return "this node lacks its code; load that with `quorate machines reload` or `deploy`, or use another node";
    case untriedRetryMs:
      return "the state machine process cannot run it now; retry later";
    default:
      return "it keeps setting alarms that are already due; retry later";
  }
}

/**
 * Runs an operation after the alarms that are due when it begins (R76). The timers alone do not ensure this: they lag after a
 * restart, under load and while a member is down. `attempt` is repeated as long as it throws {@link AlarmsDue}.
 * Throws {@link AlarmBlocked} if an alarm cannot fire, unless the operation only removes its instance or work from it.
 */
export async function runAfterDueAlarms<Result>(
  node: MachineContext,
  deadline: number,
  attempt: (dueBy: DueBy) => Promise<Result>,
  onlyRemoves: (register: string) => boolean = () => false,
): Promise<Result> {
  let now: number | undefined;
  /** The alarms that could not fire. The next attempt shows whether they are still set: a later alarm may cancel one. */
  let delayed: Map<string, { readonly alarm: NamedAlarm; readonly retryMs: number }> | undefined;
  const dueBy: DueBy = (register) =>
    delayed?.has(register) === true && onlyRemoves(register) ? undefined : (now ??= clusterTime(node));
  for (let pass = 1; ; pass++) {
    try {
      return await attempt(dueBy);
    } catch (error) {
      if (!(error instanceof AlarmsDue)) throw error;
      for (const [register, alarm] of error.alarms) {
        if (alarm.isHeld) throw heldAlarmError(register, alarm);
        const earlier = delayed?.get(register);
        if (earlier !== undefined && (pass > passesMax || isSameDueAlarm(alarm, earlier.alarm)))
          throw new AlarmBlocked(register, alarm, earlier.retryMs);
      }
      const firing = [...error.alarms].map(async ([register, alarm]) => {
        const retryMs =
          (await startOrJoinFiring(node, register, alarm)) ?? (pass < passesMax ? undefined : chainRetryMs);
        if (retryMs !== undefined) (delayed ??= new Map()).set(register, { alarm, retryMs });
      });
      await node.deadlines.within(deadline, Promise.all(firing), alarmTimeoutError);
    }
  }
}

function isSameDueAlarm(alarm: NamedAlarm, other: NamedAlarm): boolean {
  return alarm.name === other.name && isSameAlarm(alarm, other);
}

/** The alarms that operations are firing, by replica and register. Concurrent operations share them. */
const firings = new WeakMap<Replica, Map<string, Promise<number | undefined>>>();

function startOrJoinFiring(node: MachineContext, register: string, alarm: NamedAlarm): Promise<number | undefined> {
  const all = firings.getOrInsertComputed(node.replica(), () => new Map());
  return all.getOrInsertComputed(register, () =>
    fireAlarm(node, register, alarm)
      .catch((error: unknown) => {
        // Only the outcome of the alarm is unknown: the caller's operation has not run.
        throw error instanceof OperationError && error.outcome === "unknown" ? alarmTimeoutError() : error;
      })
      .finally(() => all.delete(register)),
  );
}

function alarmTimeoutError(): ServiceError {
  return new ServiceError(
    "OVERLOADED",
    "timed out waiting for a due alarm (a scheduled transition) of this state machine instance; retry later",
  );
}

/** The error for a transition that would overtake an alarm that a pause holds (R41). */
export function heldAlarmError(register: string, { name }: NamedAlarm): ServiceError {
  const { machine, id } = instanceOf(register);
  const cause = `${machine} ${quoteForMessage(id)} is paused, and its overdue alarm ${quoteForMessage(name)} must fire first`;
  return new ServiceError("LOCKED", `${cause}; resume the instance`, { paused: "true" });
}
