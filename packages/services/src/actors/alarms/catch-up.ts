import { type Contents, OperationError, type Replica } from "@quorate/replica";
import { ServiceError } from "../../store/base/error.ts";
import { clusterTime } from "../../store/base/cluster-time.ts";
import { instanceOf, machinePrefix } from "../../store/base/instance-register.ts";
import { quoteForMessage } from "../../store/kv/kv.ts";
import type { NamedAlarm } from "../transitions/tag.ts";
import { type DueAlarm, dueAlarmOf } from "../transitions/due-alarm.ts";
import { fireAlarm, isPostponed } from "./fire.ts";
import type { MachineContext } from "../transitions/context.ts";

/** Alarms can keep setting other alarms that are already due. After this many passes the transition runs anyway. */
const passesMax = 32;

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

/**
 * Runs an operation after the alarms that are due when it begins (R76). The timers alone do not ensure this: they lag after a
 * restart, under load and while a member is down. `attempt` is repeated as long as it throws {@link AlarmsDue}.
 */
export async function runAfterDueAlarms<Result>(
  node: MachineContext,
  deadline: number,
  attempt: (dueBy: DueBy) => Promise<Result>,
): Promise<Result> {
  let now: number | undefined;
  /**
   * Instances whose alarm waits for another version of the code or for space in the outbox. Operations do not wait for
   * such an alarm.
   */
  let skipped: Set<string> | undefined;
  for (let pass = 0; ; pass++) {
    try {
      return await attempt((register) =>
        pass >= passesMax || skipped?.has(register) === true ? undefined : (now ??= clusterTime(node)),
      );
    } catch (error) {
      if (!(error instanceof AlarmsDue)) throw error;
      for (const [register, alarm] of error.alarms) if (alarm.isHeld) throw heldAlarmError(register, alarm);
      const firing = [...error.alarms].map(async ([register, alarm]) => {
        const retryMs = await startOrJoinFiring(node, register, alarm);
        if (isPostponed(retryMs)) (skipped ??= new Set()).add(register);
        else if (retryMs !== undefined) throw alarmTimeoutError();
      });
      await node.deadlines.within(deadline, Promise.all(firing), alarmTimeoutError);
    }
  }
}

/** The alarms that operations are firing, by replica and register. Concurrent operations share them. */
const firings = new WeakMap<Replica, Map<string, Promise<number | undefined>>>();

function startOrJoinFiring(node: MachineContext, register: string, alarm: NamedAlarm): Promise<number | undefined> {
  const all = firings.getOrInsertComputed(node.replica(), () => new Map());
  const firing =
    all.get(register) ??
    fireAlarm(node, register, alarm)
      .catch((error: unknown) => {
        // Only the outcome of the alarm is unknown: the caller's operation has not run.
        throw error instanceof OperationError && error.outcome === "unknown" ? alarmTimeoutError() : error;
      })
      .finally(() => all.delete(register));
  all.set(register, firing);
  return firing;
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
