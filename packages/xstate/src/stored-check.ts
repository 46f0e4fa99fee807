import { type Replaced, requireProgress } from "./replacement.ts";
import type { Step } from "./step.ts";
import type { StoredSystem, System } from "./system.ts";
import type { DelayedEvent } from "./timers.ts";
import { isUnsupported } from "./unsupported.ts";

/** The call of a pending alarm, with its input as JSON, or of the named effect. */
interface PendingCall {
  readonly transition: string;
  readonly input?: string;
  readonly effect?: string;
}

interface StoredCheck {
  readonly id: string;
  readonly now: number;
  readonly call?: PendingCall;
  readonly isReplacement?: true;
  readonly replaced?: Replaced;
}

/**
 * Returns the property of a transition through which `quorate machines check` asks whether the chart can restore a
 * stored state, and still has the receiver of a pending call. It uses the code that would run the instance, so that the
 * two cannot disagree, and discards the result.
 */
export function createChecker(step: Step): object {
  const check = (state: StoredSystem, { call, isReplacement, replaced, ...moment }: StoredCheck): void => {
    // The next event would start the chart again, and repeat its effects.
    if (isReplacement && !state.isStarted)
      throw new Error('it must have "isStarted": true, as `quorate state` prints it');
    if (!state.isStarted) return;
    const context = { ...moment, random: () => 0, isInternal: true };
    if (replaced !== undefined) return requireProgress(state, replaced, (each, act) => step(each, context, act));
    try {
      step(state, context, (system) => call && deliver(system, call));
    } catch (error) {
      // An error of a guard or an action depends on the context, which may change before the call is due.
      if (call === undefined || isUnsupported(error)) throw error;
    }
  };
  return { [Symbol.for("quorate.checkStored")]: check };
}

function deliver(system: System, { transition, input, effect }: PendingCall): void {
  if (transition === "delayed" && input !== undefined) system.sendDelayed(JSON.parse(input) as DelayedEvent);
  // The result is not known yet, and a promise actor ignores this event.
  if (transition === "resolved" && effect !== undefined) system.settlePromise(effect, { type: "quorate.check" });
}
