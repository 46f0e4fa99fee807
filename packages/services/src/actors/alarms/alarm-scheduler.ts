import { BoundedMap, fnv1a } from "@quorate/primitives";
import type { Current, IndexItem, LocalIndex } from "@quorate/replica";
import { DueQueue } from "../../store/base/due-queue.ts";
import { instanceOf } from "../../store/base/instance-register.ts";
import { registerBytes } from "../../store/admission/sizes.ts";
import { type SchedulerOptions, failureRetryMs } from "../../store/base/scheduler.ts";
import { alarmsInOrder, sortAlarms } from "../transitions/due-alarm.ts";
import { type NamedAlarm, type Tag, activeWorkOf } from "../transitions/tag.ts";

export interface AlarmSchedulerOptions extends Pick<SchedulerOptions, "rankOf" | "phaseMs"> {
  readonly index: Pick<LocalIndex, "openWindow" | "count">;
  /** Reads a register from the local store. */
  readonly load: (register: string) => Promise<Current | undefined>;
  readonly hasSeveralMachines: () => boolean;
  /** The wall-clock time that a majority of the members have reached; undefined while it is unknown. */
  readonly time: () => number | undefined;
  /**
   * Fires the alarm, unless it is no longer set, and any other due alarms of the instance. Resolves with the delay
   * before a retry, or undefined if none is needed. A rejection also causes a retry. `bytes` is the register's size.
   */
  readonly fire: (register: string, alarm: NamedAlarm, bytes: number) => Promise<number | undefined>;
}

/** The queue of the index with the next alarm of each instance. */
export const alarmQueue = "alarm";

/** One member fires all alarms that are overdue by this much, which preserves their order. */
const lateMs = 2_000;

/** Forgetting that an instance is waiting only costs a round at its next retry. */
const waitingMax = 10_000;

/** Returns the index entry for the next alarm of an instance. */
export function alarmEntries(tag: Tag): readonly IndexItem[] {
  const [alarm] = sortAlarms(activeWorkOf(tag).alarms ?? {});
  // The data tells the scheduler when another alarm with the same due time has taken this one's place.
  return alarm === undefined
    ? []
    : [{ queue: alarmQueue, order: alarm.at, data: fnv1a(`${alarm.set} ${alarm.name}`).toString(36) }];
}

/**
 * Fires the alarms in the local store when they are due (R74). An alarm is read from its register only then. The
 * machines take turns (R47).
 */
export class AlarmScheduler extends DueQueue {
  readonly #waiting = new BoundedMap<string, true>(waitingMax);
  #index: AlarmSchedulerOptions["index"] | undefined;

  /** The number of instances in the local store that have a pending alarm. */
  get size(): number {
    return this.#index?.count(alarmQueue) ?? 0;
  }

  begin({ index, rankOf, phaseMs, time, load, fire, hasSeveralMachines }: AlarmSchedulerOptions): void {
    this.#index = index;
    this.start({
      index,
      queue: alarmQueue,
      time,
      phaseMs,
      isPunctual: true,
      groupOf: (register) => instanceOf(register).machine,
      hasSeveralGroups: hasSeveralMachines,
      rankOf: ({ key, order }, isOwn) => {
        const isLate = order < (time() ?? 0) - lateMs;
        const rank = rankOf(isLate ? "" : key);
        if (rank === undefined || isOwn === undefined) return rank;
        // The process that set the alarm goes first, because it can change the instance faster than any other.
        return isOwn ? 0 : rank + 1;
      },
      act: async ({ key, order }) => {
        // The state must not stay in memory while the alarm waits for its turn.
        const { alarm, bytes } = await load(key).then((current) => ({
          alarm: alarmsInOrder(current?.tag)[0],
          bytes: registerBytes(current),
        }));
        // The register may be newer than its entry, and its alarm not due yet.
        if (alarm === undefined || alarm.at > order) return failureRetryMs;
        return await fire(key, alarm, bytes).catch(() => failureRetryMs);
      },
    });
  }

  /** Whether the last firing of the instance's alarms left one that must be retried. */
  isWaiting(register: string): boolean {
    return this.#waiting.has(register);
  }

  /** Records the result of a firing for {@link isWaiting}. */
  setWaiting(register: string, isWaiting: boolean): void {
    if (isWaiting) this.#waiting.set(register, true);
    else this.#waiting.delete(register);
  }
}
