import { expect } from "vitest";
import { type AnyActorRef, type AnyMachineSnapshot, type AnyStateMachine, createActor } from "xstate";
import { HostedInstance, virtualClock, applyStep } from "./hosted.test-support.ts";
import type { SentAction } from "./work.ts";
import { fromXState } from "./xstate.ts";

/** An event to send, or a number of milliseconds by which to advance the clock. */
export type TestStep = { readonly type: string; readonly value?: string } | number;

function observableState(
  { value, context, status, output }: AnyMachineSnapshot,
  actions: readonly SentAction[],
): object {
  return { value, context, status, output, actions };
}

/** Runs the machine through the adapter and as an XState actor, and compares snapshots and actions after each step. */
export function expectSameAsActor(
  machine: AnyStateMachine,
  steps: readonly TestStep[],
  prepare?: (actor: AnyActorRef) => void,
): HostedInstance {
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
  const instance = new HostedInstance(fromXState(machine)).run("start");
  for (const step of [0, ...steps]) {
    applyStep(step, instance, actor, schedule);
    expect([step, observableState(instance.state, instance.triggered)]).toEqual([
      step,
      observableState(actor.getSnapshot(), executed),
    ]);
  }
  return instance;
}
