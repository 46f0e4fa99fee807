import { checkOptions } from "@quorate/primitives";
import type { TransitionStep } from "@quorate/machine";

/** When an instance that has reached a top-level final state is deleted, and what it leaves. */
export interface XStateDeletionOptions {
  /** How long the instance stays in its final state, in which it ignores late events. Up to 365 days. Default: 0. */
  readonly afterMs?: number | undefined;
  /** How long `waitFor` still gets the final state after the deletion. Up to 30 days. Default: 60,000. */
  readonly keepResultMs?: number | undefined;
}

/** The validated `deleteWhenDone` option. */
export interface DeletionPolicy {
  readonly afterMs: number;
  readonly keepResultMs: number;
}

/** What the deletion of an instance waits for. A transition cannot see pending effects, so it counts them. */
export interface StoredDeletion {
  /** The number of queued actions that have not succeeded, including those that are listed as failures. */
  readonly actions: number;
  /** The instance's `sequence` when counting began. Actions up to this number are not counted. */
  readonly since: number;
  /** When `afterMs` ends. */
  readonly at?: number | undefined;
}

/** The parts of a stored state that decide its deletion. */
interface Deletable {
  readonly status: string;
  readonly sequence?: number | undefined;
  readonly deletion?: StoredDeletion | undefined;
}

const dayMs = 24 * 60 * 60 * 1_000;
const alarmName = "quorate.delete";

/** Resolves the `deleteWhenDone` option. Throws a TypeError if it is invalid. */
export function resolveDeletion(given: boolean | XStateDeletionOptions = false): DeletionPolicy | undefined {
  if (given === false) return undefined;
  const options = given === true ? {} : given;
  if (typeof options !== "object" || options === null || Array.isArray(options)) {
    throw new TypeError(`deleteWhenDone must be a boolean or { afterMs, keepResultMs }, got ${JSON.stringify(given)}`);
  }
  checkOptions<XStateDeletionOptions>(options, { afterMs: true, keepResultMs: true }, "deleteWhenDone");
  const { afterMs = 0, keepResultMs = 60_000 } = options;
  return {
    afterMs: checkDuration("afterMs", afterMs, 365),
    keepResultMs: checkDuration("keepResultMs", keepResultMs, 30),
  };
}

function checkDuration(name: string, value: unknown, daysMax: number): number {
  const max = daysMax * dayMs;
  if (typeof value === "number" && value >= 0 && value <= max) return Math.ceil(value);
  const got = typeof value === "number" ? value : JSON.stringify(value);
  throw new TypeError(`deleteWhenDone.${name} must be between 0 and ${max} (${daysMax} days), got ${got}`);
}

/** Updates the count for a transition that queued `added` actions, and received the result of the effect `finished`. */
export function countActions(before: Deletable, added: number, finished = ""): StoredDeletion {
  const { actions, since, at } = before.deletion ?? { actions: 0, since: before.sequence ?? 0 };
  const number = Number(/^action:(\d+)$/.exec(finished)?.[1]);
  const isCounted = number > since && number <= (before.sequence ?? 0) && actions > 0;
  // `migrate` may have moved the instance out of its final state.
  return { actions: actions + added - (isCounted ? 1 : 0), since, at: before.status === "done" ? at : undefined };
}

/** Makes a step delete its instance if nothing remains to wait for, and otherwise records what does (R34). */
export function applyDeletion<State extends Deletable>(
  step: TransitionStep<State>,
  deletion: StoredDeletion,
  { afterMs, keepResultMs }: DeletionPolicy,
  { now, isInternal }: { readonly now: number; readonly isInternal: boolean },
): TransitionStep<State> {
  const state = { ...step.state, deletion };
  if (state.status !== "done") return { ...step, state };
  const at = deletion.at ?? Math.floor(now) + afterMs;
  if (now < at) {
    // An alarm or an effect result sets the alarm again: it may have fired by a clock that is ahead of this node's.
    if (deletion.at !== undefined && !isInternal) return { ...step, state };
    // A finished chart ignores the event, so the alarm is harmless to code without the option.
    const alarms = { ...step.alarms, [alarmName]: { at, transition: "delayed", input: { type: alarmName } } };
    return { ...step, state: { ...state, deletion: { ...deletion, at } }, alarms };
  }
  if (deletion.actions > 0) return { ...step, state };
  const { alarms: _, ...rest } = step;
  return { ...rest, state, delete: true, ...(keepResultMs === 0 ? {} : { keepResultMs }) };
}
