import { type InstanceContext, type TransitionStep, reject } from "@quorate/machine";
import { runWithin } from "./ambient.ts";
import type { Chart } from "./chart.ts";
import { applyDeletion, countActions } from "./deletion.ts";
import { type StoredSystem, System } from "./system.ts";
import { type Policy, Work } from "./work.ts";

/** Restores an instance's actors, or starts them with `input`, lets `act` send them events, and returns the result. */
export type Step = (
  state: StoredSystem,
  context: Omit<InstanceContext, "id" | "machine"> & { readonly isInternal?: boolean },
  act?: (system: System) => void,
  input?: unknown,
) => TransitionStep<StoredSystem>;

/** The context for the state that an instance shows before it starts, which must be the same on every node. */
export const previewContext: Parameters<Step>[1] = { now: 0, random: () => 0 };

/** Creates the function through which every transition of a machine runs its chart. */
export function createStep(chart: Chart, policy: Policy, name: string, defaultInput: unknown): Step {
  return (before, context, act, input = defaultInput) => {
    // The context is copied because reading its `id` throws if the caller has none.
    const { id = name, now, random, effect, isInternal = false }: typeof context & { id?: string } = { ...context };
    // A late event looks like the first event of a new instance, and would run the whole chart again.
    if (policy.deletion !== undefined && !before.isStarted && act !== undefined) {
      reject("NOT_STARTED", undefined, 'the instance was deleted or has not started; call "start" to create it');
    }
    const work = new Work(policy, !isInternal && context.isMessage !== true);
    const isPreview = context === previewContext;
    const { state, alarms } = runWithin({ now, isPreview }, () => {
      // A machine that has finished or failed ignores all events.
      if (before.isStarted && before.status !== "active") {
        // Code without `deleteWhenDone` must not leave a count that it does not update.
        const { deletion: _, ...unchanged } = before;
        return { state: unchanged, alarms: new Map() };
      }
      const system = new System(chart, before.isStarted ? before : undefined, { id, input, random, work });
      act?.(system);
      // A timer or a result has no caller who would see the error, so it must become a failure (R35).
      if (isInternal && !policy.endsOnError) system.throwIfUnhandled();
      return system.finish();
    });
    if (policy.deletion === undefined || isPreview) return toTransitionStep(state, work, alarms);

    let { sequence } = state;
    // The instance ran without `deleteWhenDone` until now, so its queue may hold actions that were not counted.
    if (before.deletion === undefined && before.sequence !== undefined && policy.hasActions) {
      sequence = (sequence ?? 0) + 1;
      work.addBarrier(`action:${sequence}`);
    }
    const deletion = countActions(before, work.queuedActions, effect?.name);
    const step = toTransitionStep({ ...state, sequence }, work, alarms);
    return applyDeletion(step, deletion, policy.deletion, { now, isInternal });
  };
}

function toTransitionStep(
  state: StoredSystem,
  work: Work,
  alarms: ReadonlyMap<string, unknown>,
): TransitionStep<StoredSystem> {
  const {
    isStarted: _,
    timers: _timers,
    delays: _delays,
    sequence: _sequence,
    deletion: _deletion,
    ...publicState
  } = state;
  return {
    state,
    output: { ...publicState, actions: work.returned },
    ...(alarms.size === 0 ? {} : { alarms: Object.fromEntries(alarms) as never }),
    ...(work.messages.length === 0 ? {} : { send: work.messages }),
    ...(work.effects.size === 0 ? {} : { effects: Object.fromEntries(work.effects) }),
  };
}
