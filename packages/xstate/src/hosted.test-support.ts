import { setImmediate as nextTurn } from "node:timers/promises";
import {
  type AnyMachine,
  type Moment,
  type SetAlarm,
  type StartedEffect,
  type TransitionRun,
  migrated,
  runTransition,
  versionOf,
} from "@quorate/machine";
import type { AnyActorRef, AnyEventObject, AnyMachineSnapshot } from "xstate";
import type { SentAction } from "./work.ts";

/** Fires timers in the order of their time, and of their creation for equal times. */
class Schedule<Timer extends { readonly at: number }> {
  readonly timers = new Map<unknown, Timer>();
  now = 1_700_000_000_000;

  advanceTime(ms: number, fire: (timer: Timer) => void): void {
    for (const end = this.now + ms; ;) {
      const [next] = [...this.timers].toSorted(([, a], [, b]) => a.at - b.at);
      this.now = Math.min(end, next?.[1].at ?? end);
      if (next === undefined || next[1].at > end) return;
      this.timers.delete(next[0]);
      fire(next[1]);
    }
  }
}

type Timers = Schedule<{ readonly at: number; readonly run: () => void }>;

/** A clock for `createActor`, and the schedule that advances it. */
export function virtualClock() {
  const schedule: Timers = new Schedule();
  const clock = {
    setTimeout: (run: () => void, ms: number) => {
      const id = {};
      schedule.timers.set(id, { at: schedule.now + ms, run });
      return id;
    },
    clearTimeout: (id: unknown) => void schedule.timers.delete(id),
  };
  return { clock, schedule };
}

/**
 * Simulates an instance as a cluster runs it: each transition starts from the stored state, alarms fire on a virtual
 * clock, and a worker runs the effects.
 */
export class HostedInstance {
  /** The actions that were returned to callers. */
  readonly actions: SentAction[] = [];
  /** The named actions that were returned or queued for a worker, in order. */
  readonly triggered: SentAction[] = [];
  readonly effects = new Map<string, StartedEffect>();
  /** The errors of effects without an `onError` transition. */
  readonly failures: Error[] = [];
  /** Whether a transition has deleted the instance. */
  wasDeleted = false;
  readonly #schedule = new Schedule<SetAlarm>();
  readonly alarms = this.#schedule.timers;
  readonly #running = new Map<string, AbortController>();
  readonly #finished: (() => void)[] = [];
  #machine: AnyMachine;
  #state: string | undefined;
  #seed = 0;

  constructor(machine: AnyMachine, state?: string) {
    this.#machine = machine;
    this.#state = state;
  }

  get state(): AnyMachineSnapshot {
    return JSON.parse(this.#state ?? "null") as AnyMachineSnapshot;
  }

  /** Replaces the code, and migrates the state if its version is higher. */
  deploy(machine: AnyMachine): this {
    const result = migrated(machine, this.#state ?? "", versionOf(this.#machine));
    if (result.kind === "rejected") throw new Error(result.message);
    [this.#machine, this.#state] = [machine, result.state];
    return this;
  }

  /** Removes the fields that old snapshots lack. */
  stripNewerFields(): this {
    const added = ["delays", "invoke"];
    this.#state = JSON.stringify(this.state, (key, value: unknown) => (added.includes(key) ? undefined : value));
    return this;
  }

  /** Runs a transition, and throws if it is rejected. */
  run(transition: string, input?: unknown, effect?: Moment["effect"]): this {
    const result = this.tryRun(transition, input, effect);
    if (result.kind === "rejected") throw new Error(result.message);
    return this;
  }

  tryRun(transition: string, input?: unknown, effect?: Moment["effect"]): TransitionRun {
    const moment = { now: this.#schedule.now, seed: this.#seed++, id: "instance", effect };
    const result = runTransition(this.#machine, transition, this.#state, JSON.stringify(input), moment);
    if (result.kind === "rejected") return result;
    this.#state = result.state ?? this.#state;
    this.actions.push(...JSON.parse(result.output).actions);
    this.triggered.push(...JSON.parse(result.output).actions);
    for (const [name, alarm] of Object.entries(result.alarms ?? {})) {
      this.alarms.delete(name);
      if (alarm !== null) this.alarms.set(name, alarm);
    }
    for (const [name, started] of Object.entries(result.effects ?? {})) {
      this.effects.delete(name);
      this.#running.get(name)?.abort();
      if (started !== null) this.effects.set(name, started);
      if (started?.type.startsWith("action:"))
        this.triggered.push({
          type: started.type.slice("action:".length),
          params: JSON.parse(started.input ?? "{}").params,
        });
    }
    if (result.isDeleted) {
      [this.wasDeleted, this.#state] = [true, undefined];
      for (const pending of [this.alarms, this.effects]) pending.clear();
    }
    return result;
  }

  advanceTime(ms: number): void {
    this.#schedule.advanceTime(ms, ({ transition, input }) => this.run(transition, parseOptionalJson(input)));
  }

  /** Runs effects with the handlers of `worker`, one attempt each, until all that remain are waiting. */
  async runEffects(worker: AnyMachine = this.#machine): Promise<this> {
    for (;;) {
      const queues = new Set<string>();
      for (const [name, effect] of this.effects) {
        if (effect.queue !== undefined && queues.size === queues.add(effect.queue).size) continue;
        if (!this.#running.has(name)) void this.#runEffectAttempt(worker, name, effect);
      }
      if (this.#finished.length === 0) await nextTurn();
      const apply = this.#finished.shift();
      if (apply === undefined) return this;
      apply();
    }
  }

  async #runEffectAttempt({ handlers }: AnyMachine, name: string, { type, input, onDone, onError }: StartedEffect) {
    const controller = new AbortController();
    this.#running.set(name, controller);
    const finish = (transition: string | undefined, value: unknown) =>
      this.#finished.push(() => {
        if (this.effects.delete(name) && transition !== undefined) this.run(transition, value, { name, id: name });
      });
    try {
      const context = { effectId: `effect-${name}`, signal: controller.signal, attempt: 1, id: "instance" };
      const handler = handlers?.[type];
      if (handler === undefined) throw new Error(`no handler for ${type}`);
      finish(onDone, await handler(parseOptionalJson(input), context));
    } catch (thrown) {
      const error = thrown as Error & { readonly code?: string };
      if (onError === undefined) this.failures.push(error);
      const data = { name: error.name, ...Object.fromEntries(Object.entries(error)) };
      finish(onError, { message: error.message, code: error.code, attempts: 1, data });
    }
  }
}

/** Sends an event to an instance and to its reference actor, or advances both clocks by a number of milliseconds. */
export function applyStep(step: AnyEventObject | number, instance: HostedInstance, actor: AnyActorRef, timers: Timers) {
  if (typeof step === "number") {
    instance.advanceTime(step);
    timers.advanceTime(step, ({ run }) => run());
  } else {
    instance.run("send", step);
    // A stopped actor ignores the event, and logs a warning.
    if (actor.getSnapshot().status === "active") actor.send(step);
  }
}

function parseOptionalJson(text: string | undefined): unknown {
  return text === undefined ? undefined : JSON.parse(text);
}
