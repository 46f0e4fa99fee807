import type { Schedule } from "@quorate/machine";
import { Timer } from "@quorate/primitives";
import { type Change, type Current, PendingDecision } from "@quorate/replica";
import { requestDeadline } from "../../store/base/context.ts";
import { IndexSweep } from "../../store/base/index-sweep.ts";
import { instanceOf } from "../../store/base/instance-register.ts";
import { alarmQueue } from "../alarms/alarm-scheduler.ts";
import { effectQueues } from "../effects/effect-entries.ts";
import type { MachineContext } from "../transitions/context.ts";
import { clockErrorMsMin, correctedTime } from "../transitions/recurrence.ts";
import {
  type PendingAlarm,
  type PendingEffect,
  type Tag,
  attemptTimeoutMs,
  parseTag,
  writeWithTag,
} from "../transitions/tag.ts";
import { conditionQueue } from "./condition-index.ts";

const sampleMs = 1_000;
/** A time that has stepped back counts as correct if it lasts this long. Writes that used the old one have ended by then. */
const settleMs = 5_000;
const delayedMax = 1_000;

/**
 * Corrects the due times that were computed while the cluster time was ahead (R77). It reads the instances after the
 * time has stepped back, and once after the node has started, because the clock may have been corrected before that.
 */
export class ClockRecovery {
  readonly #node: MachineContext;
  readonly #sweep: IndexSweep;
  readonly #timer: Timer;
  /** The instances with an alarm that cannot be corrected. */
  readonly #delayed = new Set<string>();
  /** The highest offset of the cluster time from the monotonic clock since the last step back. */
  #peakOffsetMs = Number.NEGATIVE_INFINITY;
  /** Since when the offset has been far below its peak. */
  #behindSince: number | undefined;
  #hasSteppedBack = false;

  constructor(node: MachineContext, isVoter: () => boolean) {
    this.#node = node;
    this.#sweep = new IndexSweep(node, {
      queues: [alarmQueue, conditionQueue("retrying"), conditionQueue("paused"), effectQueues.deadlines],
      isReady: () => isVoter() && this.#settledTime() !== undefined,
      // Without evidence of a wrong clock, an instance whose next alarm is near is not read before that alarm (R47).
      skips: ({ queue, order }) =>
        queue === alarmQueue && !this.#hasSteppedBack && order < (node.replica().time() ?? 0) + clockErrorMsMin,
      visit: (register) => node.taskErrors.observe("check due times", this.#check(register), { register }),
    });
    this.#timer = new Timer(node.clock, () => {
      this.sample();
      this.#timer.start(sampleMs);
    });
  }

  start(): void {
    this.#timer.start(sampleMs);
    this.#sweep.request(settleMs);
  }

  /** The number of instances with an alarm that was set at a time that has not come yet, up to a limit. */
  get delayedCount(): number {
    return this.#delayed.size;
  }

  /** Checks whether the cluster time has stepped back. */
  sample(): void {
    const [time, nowMs] = [this.#node.replica().time(), this.#node.clock.now()];
    if (time === undefined) return;
    const offsetMs = time - nowMs;
    this.#peakOffsetMs = Math.max(this.#peakOffsetMs, offsetMs);
    this.#behindSince = offsetMs < this.#peakOffsetMs - clockErrorMsMin ? (this.#behindSince ?? nowMs) : undefined;
    if (this.#behindSince === undefined || nowMs - this.#behindSince < settleMs) return;
    this.#node.log.warn({ stepMs: Math.round(this.#peakOffsetMs - offsetMs) }, "the cluster time has stepped back");
    [this.#peakOffsetMs, this.#behindSince, this.#hasSteppedBack] = [offsetMs, undefined, true];
    this.#sweep.request(0);
  }

  /** Called when the local store has written an instance. */
  stored(register: string, current: Current | undefined): void {
    if (!this.#delayed.has(register)) return;
    if (findDelayedAlarm(parseTag(current?.tag), this.#node.replica().time() ?? 0) === undefined)
      this.#delayed.delete(register);
  }

  stop(): void {
    this.#sweep.stop();
    this.#timer.stop();
  }

  #settledTime(): number | undefined {
    this.sample();
    return this.#behindSince === undefined ? this.#node.replica().time() : undefined;
  }

  async #check(register: string): Promise<void> {
    const node = this.#node;
    const tag = parseTag((await node.gate.sizes.load(register))?.tag);
    const now = this.#settledTime();
    if (now === undefined) return this.#sweep.request(settleMs);
    const corrected = withCorrectedTimes(tag, Math.floor(now), this.#hasSteppedBack);
    if (corrected !== undefined) await this.#correct(register, Math.floor(now));
    const alarm = findDelayedAlarm(corrected ?? tag, now);
    if (alarm === undefined) return void this.#delayed.delete(register);
    if (this.#delayed.has(register) || this.#delayed.size === delayedMax) return;
    this.#delayed.add(register);
    const { machine, id } = instanceOf(register);
    node.log.warn({ machine, id, alarm }, "an alarm was set at a time that has not come yet, and may fire late");
  }

  async #correct(register: string, now: number): Promise<void> {
    const [node, hasSteppedBack] = [this.#node, this.#hasSteppedBack];
    const change: Change<undefined> = (current) => {
      if (current instanceof PendingDecision) return current as PendingDecision<never>;
      const tag = withCorrectedTimes(parseTag(current?.tag), now, hasSteppedBack);
      return current && tag
        ? { ...writeWithTag(current, tag), output: undefined }
        : { kind: "keep", output: undefined };
    };
    await node.gate.run("machines", [register], undefined, () =>
      node.replica().change(register, change, requestDeadline(node)),
    );
  }
}

// Pure functions for the due times that were computed while the cluster time was ahead (R77).

/** The longest delay before the next attempt of an effect. */
const backoffMsMax = 24 * 60 * 60_000;

/**
 * Returns the metadata with such times moved back; undefined if it has none. An alarm that was set after `now` may
 * equally show that `now` is wrong, so it moves only if the node has seen the clock being corrected.
 */
function withCorrectedTimes(tag: Tag, now: number, hasSteppedBack: boolean): Tag | undefined {
  const moved = Object.entries(tag.alarms ?? {}).flatMap(([name, alarm]) => {
    if (alarm.schedule === undefined || (isSetAfter(alarm, now) && !hasSteppedBack)) return [];
    const at = tryCorrectedTime(alarm.schedule, alarm.at, now);
    return at === alarm.at ? [] : [[name, { ...alarm, at, set: `${now}.0` }] as const];
  });
  const { effects = [] } = tag;
  if (moved.length === 0 && effects.every((effect) => correctedEffectTime(effect, now) === effect.at)) return undefined;
  return {
    ...tag,
    alarms: { ...tag.alarms, ...Object.fromEntries(moved) },
    effects: effects.map((effect) => Object.assign({}, effect, { at: correctedEffectTime(effect, now) })),
  };
}

/**
 * A stored claim may have the long default timeout also for a worker without a lease, whose crash only the deadline reveals
 * (R34). Such a deadline is as distant as one from a clock that was ahead.
 */
function correctedEffectTime(effect: PendingEffect, now: number): number {
  const { claim, attempt, at, result } = effect;
  if (claim === undefined) return attempt > 0 && at > now + backoffMsMax + clockErrorMsMin ? now : at;
  const timeoutMs = attemptTimeoutMs(effect);
  const hasShortDefault = result === undefined && timeoutMs < effect.timeoutMs;
  return hasShortDefault && at > now + timeoutMs + clockErrorMsMin ? now + timeoutMs : at;
}

/** A schedule that this node cannot evaluate becomes a failure when it is due. */
function tryCorrectedTime(schedule: Schedule, at: number, now: number): number {
  try {
    return correctedTime(schedule, at, now);
  } catch {
    return at;
  }
}

/** The name of an alarm that was set after `now`. Only its machine knows whether it meant a delay or a date. */
function findDelayedAlarm({ alarms = {} }: Tag, now: number): string | undefined {
  return Object.entries(alarms).find(([, alarm]) => isSetAfter(alarm, now) && alarm.at > now + clockErrorMsMin)?.[0];
}

/** The `set` of a transition's alarm starts with the time of that transition. */
function isSetAfter({ set }: PendingAlarm, now: number): boolean {
  return Number(/^(\d+)\.\d+$/.exec(set)?.[1]) > now + clockErrorMsMin;
}
