import type { Clock, Current } from "@quorate/replica";
import { Scheduler, type SchedulerOptions } from "../../base/scheduler.ts";
import { parseAlarms, isSameAlarm, type NamedAlarm } from "../transitions/tag.ts";

export interface AlarmSchedulerOptions extends Pick<SchedulerOptions, "rankOf"> {
  /** The wall-clock time that a majority of the members have reached; undefined while it is unknown. */
  readonly time: () => number | undefined;
  /**
   * Fires the alarm, unless it is no longer set, and any other due alarms of the instance. Resolves with the delay
   * before a retry, or undefined if none is needed. A rejection also causes a retry.
   */
  readonly fire: (register: string, alarm: NamedAlarm) => Promise<number | undefined>;
}

/** How often to check again while the cluster time is unknown. */
const unknownTimePollMs = 200;

/** The retry delay after a failure, such as a lost quorum. */
const failureRetryMs = 1_000;

/** At startup, alarms that are overdue by `lateMs` wait until no more are found for `quietMs`, then fire in order. */
const lateMs = 2_000;
const quietMs = 300;
/** After this long, overdue alarms no longer wait: a machine may set an alarm in the past at any time. */
const discoveryWindowMs = 10_000;

/**
 * How often to check whether the cluster time has jumped by more than `jumpMs`, for example after a suspend, a clock
 * correction or contact with another member.
 */
const jumpCheckMs = 1_000;
const jumpMs = 250;

/**
 * Tracks the next alarm of every instance in the local store and fires it when it is due (R24). Each instance has one
 * timer, so pending alarms cost no CPU time.
 */
export class AlarmScheduler {
  readonly #clock: Clock;
  readonly #next = new Map<string, NamedAlarm>();
  /** The instances that this process wrote last. It can change them faster than any other node. */
  readonly #own = new Set<string>();
  readonly #firing = new Set<string>();
  readonly #waiting = new Set<string>();
  readonly #tasks: Scheduler;
  #time: AlarmSchedulerOptions["time"] = () => undefined;
  /** The offset of the cluster time from the monotonic clock, with which all timers were set. */
  #offsetMs: number;
  /** Until this time, more overdue alarms may still be discovered. */
  #discoveryDeadline = 0;
  #cancelJumpCheck = (): void => {};

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#tasks = new Scheduler(clock);
    this.#offsetMs = this.#clusterTime() - clock.now();
  }

  /** The number of instances in the local store that have a pending alarm. */
  get size(): number {
    return this.#next.size;
  }

  begin({ rankOf, time, fire }: AlarmSchedulerOptions): void {
    this.#time = time;
    this.#discoveryDeadline = this.#clock.now() + discoveryWindowMs;
    this.#tasks.start({
      rankOf: (register) => {
        const isOwn = this.#own.has(register);
        const isLate = this.#isOverdue(register);
        // One member fires all overdue alarms, which preserves their order.
        const rank = isOwn ? 0 : rankOf(isLate ? "" : register);
        if (rank === 0 && isLate && this.#clock.now() <= this.#discoveryDeadline) {
          this.#tasks.pause(quietMs);
          return 0;
        }
        return isOwn || rank === undefined ? rank : rank + 1;
      },
      act: async (register) => {
        const alarm = this.#next.get(register);
        // If the instance is already firing alarms, that call also handles those that become due meanwhile.
        if (alarm === undefined || this.#firing.has(register)) return;
        const now = time();
        // The timer was set from an earlier estimate of the cluster time.
        if (now === undefined || now < alarm.at) return this.#defer(() => this.#scheduleAlarm(register, alarm));
        this.#firing.add(register);
        const retryMs = await fire(register, alarm).catch(() => {
          // A voter that was suspended must stop retrying the alarms that it set.
          if (rankOf(register) === undefined) this.#own.delete(register);
          return failureRetryMs;
        });
        this.#firing.delete(register);
        const next = this.#next.get(register);
        if (next === undefined || (next === alarm && retryMs === undefined)) return;
        this.#defer(() => {
          if (this.#next.get(register) !== next) return;
          if (next === alarm) this.#tasks.set(register, retryMs ?? 0, alarm.at);
          else this.#scheduleAlarm(register, next);
        });
      },
    });
    this.#checkForTimeJump();
  }

  stop(): void {
    this.#cancelJumpCheck();
    this.#tasks.stop();
  }

  /** Retries the overdue alarms immediately, for example because the state machine code has changed. */
  retryNow(): void {
    const now = this.#clusterTime();
    for (const [register, alarm] of this.#next) if (alarm.at <= now) this.#scheduleAlarm(register, alarm);
  }

  /** Whether the last firing of the instance's alarms left one that must be retried. */
  isWaiting(register: string): boolean {
    return this.#waiting.has(register);
  }

  /** Records the result of a firing for {@link isWaiting}. */
  setWaiting(register: string, isWaiting: boolean): void {
    if (isWaiting && this.#next.has(register)) this.#waiting.add(register);
    else this.#waiting.delete(register);
  }

  /** Must be called when the local store writes an instance. */
  stored(register: string, current: Current | undefined, isOwn: boolean): void {
    const next = earliestAlarmOf(current);
    const known = this.#next.get(register);
    if (next === undefined && known === undefined) return;
    if (isOwn) this.#own.add(register);
    else this.#own.delete(register);
    if (next === undefined) {
      this.#next.delete(register);
      this.#own.delete(register);
      this.#waiting.delete(register);
      this.#tasks.clear(register);
    } else if (known?.name !== next.name || !isSameAlarm(known, next)) {
      this.#next.set(register, next);
      this.#scheduleAlarm(register, next);
    }
  }

  #checkForTimeJump(): void {
    const offsetMs = this.#clusterTime() - this.#clock.now();
    const jumpedMs = offsetMs - this.#offsetMs;
    if (Math.abs(jumpedMs) > jumpMs) {
      this.#offsetMs = offsetMs;
      if (jumpedMs > lateMs) this.#discoveryDeadline = this.#clock.now() + discoveryWindowMs;
      for (const [register, alarm] of this.#next) this.#scheduleAlarm(register, alarm);
    }
    this.#cancelJumpCheck = this.#clock.after(jumpCheckMs, () => this.#checkForTimeJump());
  }

  #clusterTime(): number {
    return this.#time() ?? this.#clock.wall?.() ?? 0;
  }

  #isOverdue(register: string): boolean {
    const { at = Number.POSITIVE_INFINITY } = this.#next.get(register) ?? {};
    return at < this.#clusterTime() - lateMs;
  }

  /**
   * Runs the callback after the running scheduler task has finished. Otherwise the scheduler would record that another
   * member completed that task late.
   */
  #defer(task: () => void): void {
    this.#clock.after(0, task);
  }

  #scheduleAlarm(register: string, { at }: NamedAlarm): void {
    const remainingMs = at - this.#clusterTime();
    if (this.#time() === undefined) this.#tasks.set(register, Math.max(unknownTimePollMs, remainingMs), at);
    else this.#tasks.setPunctual(register, remainingMs, at);
  }
}

function earliestAlarmOf(current: Current | undefined): NamedAlarm | undefined {
  let next: NamedAlarm | undefined;
  for (const [name, alarm] of Object.entries(parseAlarms(current?.tag))) {
    if (next === undefined || alarm.at < next.at) next = { name, ...alarm };
  }
  return next;
}
