import { type SetAlarm, runTransition } from "@quorate/machine";
import { expect } from "vitest";
import { type AnyMachineSnapshot, type AnyStateMachine, createActor } from "xstate";
import { type SentAction, fromXState } from "./xstate.ts";

/** An event, or a number of milliseconds that pass. */
export type Happening = { readonly type: string; readonly value?: string } | number;

/** Fires timers in the order of their time, and of their creation for equal times. */
class Schedule<Timer extends { readonly at: number }> {
  readonly timers = new Map<unknown, Timer>();
  now = 1_700_000_000_000;

  pass(ms: number, fire: (timer: Timer) => void): void {
    for (const end = this.now + ms; ; ) {
      const [next] = [...this.timers].toSorted(([, a], [, b]) => a.at - b.at);
      this.now = Math.min(end, next?.[1].at ?? end);
      if (next === undefined || next[1].at > end) return;
      this.timers.delete(next[0]);
      fire(next[1]);
    }
  }
}

/** The machine as a cluster runs it: from one stored state to the next, with alarms that fire on time. */
class Hosted {
  readonly actions: SentAction[] = [];
  readonly #machine: ReturnType<typeof fromXState>;
  readonly #schedule = new Schedule<SetAlarm>();
  readonly alarms = this.#schedule.timers;
  #state: string | undefined;
  #seed = 0;

  constructor(machine: AnyStateMachine) {
    this.#machine = fromXState(machine);
    this.run("start");
  }

  get state(): AnyMachineSnapshot {
    return JSON.parse(this.#state ?? "null") as AnyMachineSnapshot;
  }

  run(transition: string, event?: string): void {
    const moment = { now: this.#schedule.now, seed: this.#seed++ };
    const result = runTransition(this.#machine, transition, this.#state, event, moment);
    if (result.kind === "rejected") throw new Error(result.message);
    this.#state = result.state ?? this.#state;
    this.actions.push(...JSON.parse(result.output).actions);
    for (const [name, alarm] of Object.entries(result.alarms ?? {})) {
      this.alarms.delete(name);
      if (alarm !== null) this.alarms.set(name, alarm);
    }
  }

  pass(ms: number): void {
    this.#schedule.pass(ms, ({ transition, input }) => this.run(transition, input));
  }
}

function shown({ value, context, status, output }: AnyMachineSnapshot, actions: readonly SentAction[]): object {
  return { value, context, status, output, actions };
}

/** Runs the machine through the adapter and as an XState actor, and compares snapshots and actions after each step. */
export function expectSame(machine: AnyStateMachine, happenings: readonly Happening[]): Hosted {
  const schedule = new Schedule<{ readonly at: number; readonly run: () => void }>();
  const clock = {
    setTimeout: (run: () => void, ms: number) => {
      const id = {};
      schedule.timers.set(id, { at: schedule.now + ms, run });
      return id;
    },
    clearTimeout: (id: unknown) => void schedule.timers.delete(id),
  };
  const executed: SentAction[] = [];
  const actor = createActor(machine, {
    clock,
    inspect: (event) => {
      if (event.type !== "@xstate.action" || event.action.type.startsWith("xstate.")) return;
      executed.push(event.action as SentAction);
    },
  }).start();
  const hosted = new Hosted(machine);
  for (const happening of [0, ...happenings]) {
    if (typeof happening === "number") {
      hosted.pass(happening);
      schedule.pass(happening, ({ run }) => run());
    } else {
      hosted.run("send", JSON.stringify(happening));
      // A stopped actor ignores the event, and logs a warning.
      if (actor.getSnapshot().status === "active") actor.send(happening);
    }
    expect([happening, shown(hosted.state, hosted.actions)]).toEqual([happening, shown(actor.getSnapshot(), executed)]);
  }
  return hosted;
}
