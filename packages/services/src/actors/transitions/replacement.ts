import type { EffectChanges } from "@quorate/machine";
import { decodeStamp } from "./code-stamp.ts";
import { type PendingEffect, attemptStartOf } from "./tag.ts";

// Pure functions for an effect that is started while one with its name is pending (R34). The history of a replacement is
// the suffix `-COUNT-SINCE` of its id, in base 36.

/** The unfinished effects that an effect has replaced, one after another. */
export interface Replacements {
  readonly count: number;
  /** When the first of them became ready or began its last attempt, as Unix time in milliseconds. */
  readonly since: number;
}

/** Returns the history of an effect; undefined if it has not replaced another. */
export function replacementsOf({ id }: Pick<PendingEffect, "id">): Replacements | undefined {
  const [, count, since] = /^e[\w-]{22}\d+-([\da-z]{1,6})-([\da-z]{1,10})$/.exec(id) ?? [];
  if (count === undefined || since === undefined) return undefined;
  return { count: Number.parseInt(count, 36), since: Number.parseInt(since, 36) };
}

/** Omits the effects with `ifPending: "keep"` that yield to a pending one. */
export function withoutYielding(changes: EffectChanges, pending: readonly PendingEffect[]): EffectChanges {
  return Object.fromEntries(
    Object.entries(changes).filter(
      ([name, effect]) => effect?.ifPending !== "keep" || !pending.some((each) => each.name === name),
    ),
  );
}

/** Returns the pending effects after a transition, which made `changes` and created the effects `added` from them. */
export function applyEffectChanges(
  pending: readonly PendingEffect[],
  changes: EffectChanges,
  added: readonly PendingEffect[],
): readonly PendingEffect[] {
  const ends = (name: string): boolean => changes[name] === null || changes[name]?.ifPending === "replace";
  return added.reduce(
    enqueueEffect,
    pending.filter(({ name }) => !ends(name)),
  );
}

/**
 * Appends an effect. If others with its name are pending, those of them that have no queue get a common one, so that
 * they run in order. They join it at its end, because its first effect may be running.
 */
function enqueueEffect(pending: readonly PendingEffect[], effect: PendingEffect): readonly PendingEffect[] {
  const last = pending.findLast(({ name }) => name === effect.name);
  if (last === undefined) return [...pending, effect];
  const queue = effect.queue ?? last.queue ?? `name:${effect.name}`;
  const joins = (each: PendingEffect): boolean => each.name === effect.name && each.queue === undefined;
  const joining = [...pending.filter(joins), effect].map((each) => Object.assign({}, each, { queue }));
  return [...pending.filter((each) => !joins(each)), ...joining];
}

/**
 * Removes `ifPending` from a new effect. A replacement gets the history and the waiting time of the pending effect with
 * its name and type, if there is one.
 */
export function inheritFromReplaced(
  { ifPending, ...effect }: PendingEffect,
  pending: readonly PendingEffect[],
): PendingEffect {
  const old = pending.find(({ name, type }) => name === effect.name && type === effect.type);
  if (old === undefined || ifPending !== "replace") return effect;
  const isRunning = old.claim !== undefined && old.result === undefined;
  const beganAt = Math.min(effect.at, isRunning ? attemptStartOf(old) : old.at);
  const { count, since } = replacementsOf(old) ?? { count: 0, since: Math.max(0, Math.floor(beganAt)) };
  // The time for a rollout also counts from `at` (R30), and the effect of a new version needs all of it.
  const isSameVersion = decodeStamp(old.code, undefined).version === decodeStamp(effect.code, undefined).version;
  const at = old.claim === undefined && isSameVersion ? beganAt : effect.at;
  return { ...effect, id: `${effect.id}-${(count + 1).toString(36)}-${since.toString(36)}`, at };
}
