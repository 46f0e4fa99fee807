import { type AnyMachine, type TransitionRun, migrated } from "@quorate/machine";
import { messageOf } from "@quorate/primitives";

/** A call that an instance's own alarm or effect will make. */
export interface PendingCall {
  readonly transition: string;
  /** The validated input of an alarm, as JSON. */
  readonly input?: string | undefined;
  /** The name of an effect. */
  readonly effect?: string;
}

/** What to check besides the state. `now` is the Unix time in milliseconds at which the call is due. */
export interface StoredCheck {
  readonly id: string;
  readonly now: number;
  readonly call?: PendingCall;
  /** Set for a state that an administrator has supplied. */
  readonly isReplacement?: true;
  /** The state that it replaces, as JSON, and the names of the work that stays pending. */
  readonly replaced?: {
    readonly state: string;
    readonly alarms: readonly string[];
    readonly effects: readonly string[];
  };
}

/** Throws if the code cannot use the state, or cannot make the call in that state. */
type Checker = (state: unknown, check: StoredCheck) => void;

/**
 * An adapter whose states refer to its code, such as `fromXState`, puts a checker on one of its transitions. There it
 * survives `defineMachine` of every release.
 */
const checkerKey = Symbol.for("quorate.checkStored");

/** The checker of a machine, if it has one. */
export function checkerOf({ transitions }: AnyMachine): Checker | undefined {
  return Object.values(transitions)
    .map((transition) => Reflect.get(transition, checkerKey) as Checker | undefined)
    .find((checker) => checker !== undefined);
}

/** Migrates a stored state. With `check`, the machine's checker must also accept the result. */
export function migrateAndCheck(
  machine: AnyMachine,
  state: string,
  version: number,
  check?: StoredCheck,
): TransitionRun {
  const result = migrated(machine, state, version);
  if (check === undefined || result.kind !== "applied") return result;
  try {
    checkerOf(machine)?.(JSON.parse(result.state), check);
    return result;
  } catch (error) {
    return { kind: "rejected", message: messageOf(error), isMistake: true };
  }
}
