import { expect } from "vitest";
import { type AnyActorRef, type AnyMachineSnapshot, type AnyStateMachine, createActor } from "xstate";
import { Hosted, virtualClock } from "./hosted.test-support.ts";
import type { SentAction } from "./work.ts";
import { fromXState } from "./xstate.ts";

/** An event to send, or a number of milliseconds by which to advance the clock. */
export type Happening = { readonly type: string; readonly value?: string } | number;

function shown({ value, context, status, output }: AnyMachineSnapshot, actions: readonly SentAction[]): object {
  return { value, context, status, output, actions };
}

/** Runs the machine through the adapter and as an XState actor, and compares snapshots and actions after each step. */
export function expectSame(
  machine: AnyStateMachine,
  happenings: readonly Happening[],
  prepare?: (actor: AnyActorRef) => void,
): Hosted {
  const { clock, schedule } = virtualClock();
  const executed: SentAction[] = [];
  const actor = createActor(machine, {
    clock,
    inspect: (event) => {
      if (event.type !== "@xstate.action" || event.action.type.startsWith("xstate.")) return;
      executed.push(event.action as SentAction);
    },
  });
  prepare?.(actor);
  actor.start();
  const hosted = new Hosted(fromXState(machine)).run("start");
  for (const happening of [0, ...happenings]) {
    if (typeof happening === "number") {
      hosted.pass(happening);
      schedule.pass(happening, ({ run }) => run());
    } else {
      hosted.run("send", happening);
      // A stopped actor ignores the event, and logs a warning.
      if (actor.getSnapshot().status === "active") actor.send(happening);
    }
    expect([happening, shown(hosted.state, hosted.actions)]).toEqual([happening, shown(actor.getSnapshot(), executed)]);
  }
  return hosted;
}
