import { MultiMap } from "@quorate/primitives";
import type { Clock, Current, Random } from "@quorate/replica";
import { instanceOf } from "../../base/instance-register.ts";
import { Scheduler, type SchedulerOptions } from "../../base/scheduler.ts";
import type { WorkCounters } from "../../base/work-counters.ts";
import type { LeaseExpiry } from "../../leases/expiry.ts";
import { decodeStamp } from "../transitions/code-stamp.ts";
import type { Machines } from "../transitions/hosted-machine.ts";
import { replacementsOf } from "../transitions/replacement.ts";
import { type PendingEffect, parseActiveWork } from "../transitions/tag.ts";
import { remainingBackoffMs, claimableEffects, isCrashSuspect, startDeadline, workerKeyOf } from "./attempts.ts";
import { LimiterIndex } from "./limiter-index.ts";
import { limiterPrefix, limiterRegister } from "./limiter.ts";
import { LocalWorkers } from "./local-workers.ts";
import { workerPrefix } from "./worker-prefix.ts";
import { type Offer, ReadyQueues, topicOf } from "./ready-queues.ts";
import { WaitingPolls } from "./waiting-polls.ts";

/** The dependencies of an {@link EffectIndex}. */
export interface EffectIndexOptions {
  readonly clock: Clock;
  readonly random: Random;
  readonly machines: Machines;
  readonly workCounters: Pick<WorkCounters, "effectsPending">;
  readonly leaseExpiry: Pick<LeaseExpiry, "tracks">;
}

/** The background work of an {@link EffectIndex}. */
export interface EffectTasks extends Pick<SchedulerOptions, "rankOf"> {
  /** The wall-clock time that a majority of the members have reached. */
  readonly time: () => number;
  /**
   * Returns how much longer an effect that newer code started, and that became ready at `at`, may wait before it is
   * recorded as failed.
   */
  readonly rolloutLeftMs: (at: number) => number;
  /** Ends the instance's attempts that have timed out or lost their worker. Resolves with a retry delay, if needed. */
  readonly expire: (register: string) => Promise<number | undefined>;
  /** Notifies the other voters of effects that no worker has claimed. */
  readonly announce: (offers: readonly Offer[]) => Promise<void>;
  /** Receives the effects of an instance that this node has written. */
  readonly onWritten?: (register: string, effects: readonly PendingEffect[]) => void;
}

/** What the index keeps of an effect. The inputs of a backlog stay in the store. */
interface Summary
  extends Pick<
    PendingEffect,
    "id" | "type" | "attempt" | "at" | "queue" | "claim" | "limit" | "timeoutMs" | "startTimeoutMs"
  > {
  /** The whole effect while it is claimed, if it is small. */
  readonly whole: PendingEffect | undefined;
  readonly version: number;
  readonly bytes: number;
  readonly isSuspect: boolean;
}

interface Entry {
  readonly effects: readonly Summary[];
  /** The instance's entries in the ready queues, each with the effect that it stands for. */
  readonly offers: readonly (Offer & { readonly head: Summary })[];
}

/**
 * The node that last wrote an instance makes its effects claimable immediately, and the others after a random delay in
 * this range. Nodes therefore rarely compete for a register, and work through a backlog in different orders.
 */
const yieldMsMin = 30;
const yieldMsMax = 300;
/** How long this node may see a claim without its worker's lease before it reads the lease from a quorum. */
const leaseCheckMs = 2_000;
/** The interval of the announcements, and of the check for a time jump. */
const tickMs = 1_000;
const jumpMs = 250;
const announcedMax = 256;
const scannedMax = 4_096;
const wholeBytesMax = 4_096;

/**
 * The pending effects in the local store. It is only a hint (R34): a stored value may not be chosen, so every action
 * is a change of the register, whose result corrects the index. Without pending effects it has no timer.
 */
export class EffectIndex {
  readonly ready: ReadyQueues;
  readonly limiters: LimiterIndex;
  readonly workers: LocalWorkers;
  readonly polls: WaitingPolls = new WaitingPolls();
  readonly #options: EffectIndexOptions;
  readonly #entries = new Map<string, Entry>();
  /** The instances on which each worker has a claim. */
  readonly #claimed = new MultiMap<string, string>();
  readonly #deadlines: Scheduler;
  #tasks: EffectTasks | undefined;
  /** The offset of the cluster time from the monotonic clock, with which the timers were set. */
  #offsetMs = 0;
  #cursor: Iterator<Entry, undefined> = this.#entries.values();
  #cancelTick: (() => void) | undefined;
  #isStopped = false;

  constructor(options: EffectIndexOptions) {
    this.#options = options;
    this.limiters = new LimiterIndex(
      options.clock,
      () => this.#time(),
      (limiter) => this.ready.limiterChanged(limiter),
    );
    this.ready = new ReadyQueues(options.clock, this.limiters);
    this.workers = new LocalWorkers(options.clock);
    this.#deadlines = new Scheduler(options.clock);
  }

  begin(tasks: EffectTasks): void {
    this.#tasks = tasks;
    this.#deadlines.start({
      rankOf: tasks.rankOf,
      act: async (register) => {
        const retryMs = await tasks.expire(register);
        this.#scheduleDeadline(register, retryMs ?? 1);
      },
    });
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelTick?.();
    this.#deadlines.stop();
    this.polls.stop();
    this.workers.stop();
  }

  /** Checks all effects again, because the machine code has changed. */
  retryNow(): void {
    this.polls.wakeAll();
    for (const register of this.#entries.keys()) this.#scheduleDeadline(register, 0);
  }

  /** Must be called when the local store writes an instance. */
  stored(register: string, current: Pick<Current, "tag"> | undefined, isOwn: boolean): void {
    const { effects = [] } = parseActiveWork(current?.tag);
    if (effects.length === 0 && !this.#entries.has(register)) return;
    const machine = this.#options.machines.get(instanceOf(register).machine);
    const summaries = effects.map((effect) => summarizeEffect(effect, decodeStamp(effect.code, machine).version));
    this.#updateEntry(register, summaries, isOwn);
    if (isOwn) this.#tasks?.onWritten?.(register, effects);
  }

  /** Must be called when the local store writes a lease. */
  storedLease(register: string, current: Current | undefined): void {
    if (register.startsWith(limiterPrefix)) this.limiters.stored(register, current);
    if (current !== undefined || !register.startsWith(workerPrefix)) return;
    const worker = register.slice(workerPrefix.length);
    this.limiters.workerLost(worker);
    for (const each of this.claimedBy(worker)) this.#deadlines.set(each, 0, 0);
  }

  /**
   * Returns a function that records the instance's tag after a read or change that starts now. It does nothing if the
   * store has reported a write meanwhile, which may be newer.
   */
  observe(register: string): (tag: string | undefined, isOwn: boolean) => void {
    const before = this.#entries.get(register);
    return (tag, isOwn) => {
      if (this.#entries.get(register) === before) this.stored(register, { tag }, isOwn);
    };
  }

  /** The instances on which a worker has a claim. */
  claimedBy(worker: string): Iterable<string> {
    return this.#claimed.get(worker);
  }

  /** The claims on the effects of an instance. */
  claimsOn(register: string): string[] {
    return (
      this.#entries
        .get(register)
        ?.effects.map(({ claim }) => claim)
        .filter((claim) => claim !== undefined) ?? []
    );
  }

  /** The effect with this claim, if the index has all of it. */
  effectOf(register: string, claim: string): PendingEffect | undefined {
    return this.#entries.get(register)?.effects.find((each) => each.claim === claim)?.whole;
  }

  /** Lists the entries of the ready queues whose effects are due, and how long each has been. */
  *waiting(): Generator<readonly [offer: Offer, ageMs: number]> {
    const time = this.#time();
    for (const { offers } of this.#entries.values()) {
      for (const offer of offers) if (offer.head.at <= time) yield [offer, time - offer.head.at];
    }
  }

  /** Lists the effects that have replaced unfinished ones, and how many. */
  *replaced(): Generator<{ readonly register: string; readonly type: string; readonly count: number }> {
    for (const [register, { effects }] of this.#entries) {
      for (const effect of effects) {
        const count = replacementsOf(effect)?.count;
        if (count !== undefined) yield { register, type: effect.type, count };
      }
    }
  }

  hasOffer({ register, topic }: Pick<Offer, "register" | "topic">): boolean {
    return this.#entries.get(register)?.offers.some((offer) => offer.topic === topic) === true;
  }

  #time(): number {
    const { clock } = this.#options;
    return this.#tasks?.time() ?? clock.wall?.() ?? clock.now();
  }

  #updateEntry(register: string, effects: readonly Summary[], isOwn: boolean, isRetimed = false): void {
    const old = this.#entries.get(register);
    const offers = this.#computeReadyEntries(register, effects, isOwn, isRetimed ? [] : (old?.offers ?? []));
    if (effects.length === 0) this.#entries.delete(register);
    else this.#entries.set(register, { effects, offers });
    this.#options.workCounters.effectsPending += effects.length - (old?.effects.length ?? 0);
    for (const offer of old?.offers ?? []) if (!offers.includes(offer)) this.ready.remove(offer);
    for (const offer of offers) if (old?.offers.includes(offer) !== true) this.ready.add(offer);
    for (const worker of workersOf(old?.effects ?? [])) this.#claimed.delete(worker, register);
    for (const worker of workersOf(effects)) this.#claimed.add(worker, register);
    const timed = this.#effectsWithDeadline(register, effects);
    const wasTimed = this.#effectsWithDeadline(register, old?.effects ?? []);
    if (isRetimed || !haveSameDeadlines(timed, wasTimed)) this.#scheduleDeadline(register, 0);
    this.polls.changed(register);
    if (this.#cancelTick !== undefined) return;
    this.#offsetMs = this.#time() - this.#options.clock.now();
    this.#scheduleTick();
  }

  /**
   * Computes an instance's entries in the ready queues. An entry keeps its position until its effect is claimed. The
   * instance's next effect then queues behind all others.
   */
  #computeReadyEntries(
    register: string,
    effects: readonly Summary[],
    isOwn: boolean,
    old: Entry["offers"],
  ): Entry["offers"] {
    const claimable = claimableEffects(effects);
    if (claimable.length === 0) return [];
    const { clock, random } = this.#options;
    const time = this.#time();
    const heads = new Map<string, Summary>();
    for (const effect of claimable) {
      // Effects are grouped by version, so that one that older workers may not claim does not hide one that they may.
      const group = effect.limit === undefined ? `${effect.version} ${effect.isSuspect} ${effect.type}` : effect.id;
      const head = heads.get(group);
      if (head === undefined || remainingBackoffMs(effect, time) < remainingBackoffMs(head, time))
        heads.set(group, effect);
    }
    return [...heads.values()].map((head) => {
      const same = old.find(({ head: { id, at } }) => id === head.id && at === head.at);
      if (same !== undefined) return same;
      const yieldMs = isOwn ? 0 : yieldMsMin + (random.uint32() % (yieldMsMax - yieldMsMin));
      const readyMs = clock.now() + remainingBackoffMs(head, time) + yieldMs;
      const [{ machine }, { id, type, version, bytes, isSuspect, limit, timeoutMs }] = [instanceOf(register), head];
      const limited = limit && { id, limit, timeoutMs, limiter: limiterRegister(machine, type, limit) };
      return {
        register,
        topic: topicOf(machine, type, isSuspect),
        type,
        version,
        bytes,
        isSuspect,
        limited,
        readyMs,
        head,
      };
    });
  }

  /** The effects that are claimed, have a start timeout, or were started by newer code than this node's. */
  #effectsWithDeadline(register: string, effects: readonly Summary[]): Summary[] {
    return effects.filter(
      (each) =>
        each.claim !== undefined || each.startTimeoutMs !== undefined || each.version > this.#loadedVersion(register),
    );
  }

  #loadedVersion(register: string): number {
    return this.#options.machines.get(instanceOf(register).machine)?.version ?? Number.POSITIVE_INFINITY;
  }

  /** Schedules the check for the instance's next deadline. */
  #scheduleDeadline(register: string, minDelayMs: number): void {
    const effectsWithDeadline = this.#effectsWithDeadline(register, this.#entries.get(register)?.effects ?? []);
    if (effectsWithDeadline.length === 0) return this.#deadlines.clear(register);
    const msUntilDeadline = (effect: Summary): number => {
      if (effect.claim !== undefined) return effect.at - this.#time();
      const startMs = startDeadline(effect) - this.#time();
      return effect.version > this.#loadedVersion(register)
        ? Math.min(startMs, this.#tasks?.rolloutLeftMs(effect.at) ?? 0)
        : startMs;
    };
    const lacksLease = workersOf(effectsWithDeadline).some(
      (worker) => !this.#options.leaseExpiry.tracks(workerPrefix + worker),
    );
    const delayMs = Math.min(
      ...effectsWithDeadline.map(msUntilDeadline),
      lacksLease ? leaseCheckMs : Number.POSITIVE_INFINITY,
    );
    this.#deadlines.set(register, Math.max(minDelayMs, delayMs), Math.min(...effectsWithDeadline.map(({ at }) => at)));
  }

  #scheduleTick(): void {
    const isIdle = this.#entries.size === 0 || this.#isStopped;
    this.#cancelTick = isIdle ? undefined : this.#options.clock.after(tickMs, () => void this.#tick());
  }

  async #tick(): Promise<void> {
    const offsetMs = this.#time() - this.#options.clock.now();
    if (Math.abs(offsetMs - this.#offsetMs) > jumpMs) {
      this.#offsetMs = offsetMs;
      for (const [register, { effects }] of this.#entries) {
        if (effects.some(({ attempt }) => attempt > 0)) this.#updateEntry(register, effects, false, true);
        else this.#scheduleDeadline(register, 0);
      }
    }
    const waiting = this.#nextUnclaimedEntries();
    // A failed announcement is repeated on a later tick.
    if (waiting.length > 0) await this.#tasks?.announce(waiting).catch(() => {});
    this.#scheduleTick();
  }

  /**
   * Returns the next ready-queue entries that have been unclaimed for at least one tick. Successive calls rotate
   * through the index.
   */
  #nextUnclaimedEntries(): Offer[] {
    const readyBy = this.#options.clock.now() - tickMs;
    const waiting: Offer[] = [];
    for (let left = Math.min(scannedMax, this.#entries.size); left > 0 && waiting.length < announcedMax; ) {
      const { value: entry } = this.#cursor.next();
      if (entry === undefined) this.#cursor = this.#entries.values();
      else left--;
      waiting.push(...(entry?.offers.filter(({ readyMs }) => readyMs <= readyBy) ?? []));
    }
    return waiting;
  }
}

function summarizeEffect(effect: PendingEffect, version: number): Summary {
  const { id, type, attempt, at, queue, claim, limit, timeoutMs, startTimeoutMs, input = "", meta = "" } = effect;
  const [bytes, isSuspect] = [Buffer.byteLength(input), isCrashSuspect(effect)];
  const isKept = claim !== undefined && effect.result === undefined && bytes + meta.length <= wholeBytesMax;
  const whole = isKept ? effect : undefined;
  return {
    id,
    type,
    attempt,
    at,
    queue,
    claim,
    limit,
    timeoutMs,
    startTimeoutMs,
    version,
    bytes,
    isSuspect,
    whole,
  } as Summary;
}

function workersOf(effects: readonly Summary[]): string[] {
  return effects.map(({ claim }) => workerKeyOf(claim)).filter((worker) => worker !== undefined);
}

/** An unrelated write must not postpone the scheduled check. */
function haveSameDeadlines(one: readonly Summary[], other: readonly Summary[]): boolean {
  const isSame = ({ id, claim, at }: Summary, index: number): boolean =>
    id === other[index]?.id && claim === other[index].claim && at === other[index].at;
  return one.length === other.length && one.every(isSame);
}
