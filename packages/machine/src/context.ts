import { createRandom } from "@quorate/primitives";
import type { Json } from "./json.ts";

/**
 * The time and random numbers available to a transition. Both are fixed once per operation, so the transition stays
 * deterministic and a retry sees the same values.
 */
export interface TransitionContext {
  /** Unix time in milliseconds. The clocks of a majority of the nodes have reached this time. */
  readonly now: number;
  /** Returns the next pseudorandom number in [0, 1). Not cryptographically secure. */
  readonly random: () => number;
}

/** The third argument of `apply`: a {@link TransitionContext}, and the instance on which the transition runs. */
export interface InstanceContext extends TransitionContext {
  /** The instance's ID. */
  readonly id: string;
  /** The machine's name. */
  readonly machine: string;
  /** The effect whose result is the input, if the transition runs as its `onDone` or `onError`. */
  readonly effect?: FinishedEffect;
  /** Set if a recurring alarm calls the transition. */
  readonly alarm?: AlarmRun;
  /** Set if a message calls the transition, so that no caller receives its output. */
  readonly isMessage?: true;
}

/** One run of a recurring alarm. The times are Unix times in milliseconds. */
export interface AlarmRun {
  /** The alarm's name. */
  readonly name: string;
  /** When this run was due. If runs were missed, it is the earliest of their times. */
  readonly scheduledAt: number;
  /** The number of later runs that were also due, and that this one replaces. For `cron`, counting stops at 100. */
  readonly missed: number;
  /** When the next run is due. */
  readonly nextAt: number;
}

/** Identifies the effect whose result a transition receives. */
export interface FinishedEffect {
  /** The effect's name in the result that started it. */
  readonly name: string;
  /** The `effectId` that its handler received. */
  readonly id: string;
  /** The effect's `meta`, if any. */
  readonly meta?: Json;
  /** The version of the machine that started the effect and wrote `meta`, if it is an earlier one. */
  readonly version?: number;
}

/** The values from which a transition's context is built. */
export interface Moment {
  /** Unix time in milliseconds. */
  readonly now: number;
  /** The random seed, from 0 to 2^32 - 1. */
  readonly seed: number;
  /** The instance's ID. Without it, a transition that reads `id` fails. */
  readonly id?: string | undefined;
  /** The effect whose result is the transition's input. Its `meta` is encoded as JSON, as in a `StartedEffect`. */
  readonly effect?: (Omit<FinishedEffect, "meta"> & { readonly meta?: string | undefined }) | undefined;
  /** The run of the recurring alarm that calls the transition. */
  readonly alarm?: AlarmRun | undefined;
  /** Whether a message calls the transition. */
  readonly isMessage?: boolean | undefined;
}

/** The time, random seed and instance ID for a transition, or only the ID if the caller has no time or seed. */
export type ContextSource = Moment | { readonly id: string };

/** Builds a transition's context. Reading a value that `given` lacks throws, as `now` does when a log is replayed. */
export function createContext(machine: string, given: ContextSource | undefined): InstanceContext {
  const id = given?.id;
  const moment = given !== undefined && "now" in given ? given : undefined;
  const context =
    moment === undefined
      ? createClocklessContext(machine, id)
      : { now: moment.now, random: createRandom(moment.seed), machine, id };
  // Not enumerable, so that a transition can still copy its context.
  if (id === undefined) Object.defineProperty(context, "id", { enumerable: false, get: throwMissingId });
  if (moment?.alarm !== undefined) Object.assign(context, { alarm: { ...moment.alarm } });
  if (moment?.isMessage === true) Object.assign(context, { isMessage: true });
  if (moment?.effect === undefined) return context as InstanceContext;
  const { meta, ...source } = moment.effect;
  const effect = { ...source, ...(meta === undefined ? {} : { meta: JSON.parse(meta) as Json }) };
  return Object.assign(context as InstanceContext, { effect });
}

/** The instance's ID if the caller has provided both an ID and a time, as a node does. Never throws. */
export function hostedInstanceIdOf(context: TransitionContext): string | undefined {
  const { id, now } = Object.getOwnPropertyDescriptors(context as InstanceContext);
  return now.value === undefined ? undefined : id.value;
}

function createClocklessContext(machine: string, id: string | undefined) {
  return {
    get now(): number {
      throw missingClockError();
    },
    random: (): number => {
      throw missingClockError();
    },
    machine,
    id,
  };
}

function throwMissingId(): never {
  throw new TypeError(
    "this transition cannot use `id`, because its caller provides none (`id` in the `moment` argument)",
  );
}

function missingClockError(): TypeError {
  return new TypeError(
    "this transition cannot use `now`, `random` or `afterMs`, because its caller, such as @quorate/log, provides no time or random seed (the `moment` argument)",
  );
}
