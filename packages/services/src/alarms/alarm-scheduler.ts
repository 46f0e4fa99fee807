import type { Clock, Current } from "@quorate/replica";
import { Scheduler, type SchedulerOptions } from "../base/scheduler.ts";
import { alarmsIn, isSameAlarm, type NamedAlarm } from "../transitions/tag.ts";

export interface Ringing extends Pick<SchedulerOptions, "rankOf"> {
  /** The time of day that a majority of the members' clocks have passed; undefined while that is not known. */
  readonly time: () => number | undefined;
  /**
   * Calls the machine, unless the alarm is over, and for what is due behind it. Resolves with after how long it is tried again, if
   * it is; so it is if this rejects.
   */
  readonly ring: (register: string, alarm: NamedAlarm) => Promise<number | undefined>;
}

/** While the time is not known, it is asked for again. */
const askMs = 200;

/** After a failure, such as a lost quorum, an alarm is tried again. */
const failedMs = 1_000;

/** What is late by so much when a node begins waits until nothing more of it is found for a moment, and rings in its order. */
const lateMs = 2_000;
const quietMs = 300;
/** Later on nothing waits for what is late: a machine may set alarms for the past at any time. */
const findingMs = 10_000;

/** So often it is looked whether the time has jumped, as it does when a machine has slept, a clock is set right or another one heard of. */
const lookMs = 1_000;
const jumpMs = 250;

/**
 * Knows the next alarm of every instance in this node's store, and rings it when it is due (R24). An instance has one timer, so
 * that those which wait cost nothing.
 */
export class AlarmScheduler {
  readonly #clock: Clock;
  readonly #next = new Map<string, NamedAlarm>();
  /** Instances that this process has changed last: no other node can change them as fast. */
  readonly #own = new Set<string>();
  readonly #ringing = new Set<string>();
  readonly #duties: Scheduler;
  #time: Ringing["time"] = () => undefined;
  /** By how much the time of day is ahead of the timers' time, as all alarms have been counted. */
  #aheadMs: number;
  /** Until then much that is late may be found. */
  #foundBy = 0;
  #stopLooking = (): void => {};

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#duties = new Scheduler(clock);
    this.#aheadMs = this.#timeOfDay() - clock.now();
  }

  /** How many instances wait for an alarm, as far as this node's store knows. */
  get size(): number {
    return this.#next.size;
  }

  begin({ rankOf, time, ring }: Ringing): void {
    this.#time = time;
    this.#foundBy = this.#clock.now() + findingMs;
    this.#duties.begin({
      rankOf: (register) => {
        const isOwn = this.#own.has(register);
        const isLate = this.#isLate(register);
        // One member rings all that is late, or there would be no order among them.
        const rank = isOwn ? 0 : rankOf(isLate ? "" : register);
        if (rank === 0 && isLate && this.#clock.now() <= this.#foundBy) {
          this.#duties.hold(quietMs);
          return 0;
        }
        return isOwn || rank === undefined ? rank : rank + 1;
      },
      act: async (register) => {
        const alarm = this.#next.get(register);
        // What becomes due meanwhile rings behind it.
        if (alarm === undefined || this.#ringing.has(register)) return;
        const now = time();
        // It was set by what this node knew of the time then.
        if (now === undefined || now < alarm.at) return this.#afterwards(() => this.#wait(register, alarm));
        this.#ringing.add(register);
        const againMs = await ring(register, alarm).catch(() => failedMs);
        this.#ringing.delete(register);
        const next = this.#next.get(register);
        if (next === undefined || (next === alarm && againMs === undefined)) return;
        this.#afterwards(() => {
          if (this.#next.get(register) !== next) return;
          if (next === alarm) this.#duties.set(register, againMs ?? 0, alarm.at);
          else this.#wait(register, next);
        });
      },
    });
    this.#look();
  }

  stop(): void {
    this.#stopLooking();
    this.#duties.stop();
  }

  /** This node's store has something of an instance. */
  stored(register: string, current: Current | undefined, isOwn: boolean): void {
    if (isOwn) this.#own.add(register);
    else this.#own.delete(register);
    const next = nextOf(current);
    const known = this.#next.get(register);
    if (next === undefined) {
      this.#next.delete(register);
      this.#own.delete(register);
      this.#duties.clear(register);
    } else if (known?.name !== next.name || !isSameAlarm(known, next)) {
      this.#next.set(register, next);
      this.#wait(register, next);
    }
  }

  #look(): void {
    const aheadMs = this.#timeOfDay() - this.#clock.now();
    const jumpedMs = aheadMs - this.#aheadMs;
    if (Math.abs(jumpedMs) > jumpMs) {
      this.#aheadMs = aheadMs;
      if (jumpedMs > lateMs) this.#foundBy = this.#clock.now() + findingMs;
      for (const [register, alarm] of this.#next) this.#wait(register, alarm);
    }
    this.#stopLooking = this.#clock.after(lookMs, () => this.#look());
  }

  #timeOfDay(): number {
    return this.#time() ?? this.#clock.wall?.() ?? 0;
  }

  #isLate(register: string): boolean {
    const { at = Number.POSITIVE_INFINITY } = this.#next.get(register) ?? {};
    return at < this.#timeOfDay() - lateMs;
  }

  /** A duty that ends by itself is none that another member did late: by that it is judged how busy they are. */
  #afterwards(task: () => void): void {
    this.#clock.after(0, task);
  }

  #wait(register: string, { at }: NamedAlarm): void {
    const leftMs = at - this.#timeOfDay();
    this.#duties.set(register, this.#time() === undefined ? Math.max(askMs, leftMs) : leftMs, at);
  }
}

function nextOf(current: Current | undefined): NamedAlarm | undefined {
  let next: NamedAlarm | undefined;
  for (const [name, alarm] of Object.entries(alarmsIn(current?.tag))) {
    if (next === undefined || alarm.at < next.at) next = { name, ...alarm };
  }
  return next;
}
