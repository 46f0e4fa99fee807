import type { EffectChanges } from "@quorate/machine";
import { decodeStamp } from "./code-stamp.ts";
import type { PendingEffect } from "./tag.ts";

// Pure functions for an effect that is started while one with its name is pending (R34). The history of a replacement is
// the suffix `-COUNT-SINCE` of its id, in base 36. Earlier releases treat the id as opaque, so it needs no format level.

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

/** Applies `ifPending`: omits the effects that yield to a pending one, and removes the option from the others. */
export function resolveIfPending(changes: EffectChanges, pending: readonly PendingEffect[]): EffectChanges {
  return Object.fromEntries(
    Object.entries(changes).flatMap(([name, effect]): [string, EffectChanges[string]][] => {
      if (effect?.ifPending === undefined) return [[name, effect]];
      const { ifPending: _, ...stored } = effect;
      return pending.some((each) => each.name === name) ? [] : [[name, stored]];
    }),
  );
}

/** Gives a new effect the history and the waiting time of the pending effect with its name and type, if there is one. */
export function inheritFromReplaced(effect: PendingEffect, pending: readonly PendingEffect[]): PendingEffect {
  const old = pending.find(({ name, type }) => name === effect.name && type === effect.type);
  if (old === undefined) return effect;
  const isRunning = old.claim !== undefined && old.result === undefined;
  const beganAt = Math.min(effect.at, isRunning ? old.at - old.timeoutMs : old.at);
  const { count, since } = replacementsOf(old) ?? { count: 0, since: Math.max(0, Math.floor(beganAt)) };
  // The time for a rollout also counts from `at` (R30), and the effect of a new version needs all of it.
  const isSameVersion = decodeStamp(old.code, undefined).version === decodeStamp(effect.code, undefined).version;
  const at = old.claim === undefined && isSameVersion ? beganAt : effect.at;
  return { ...effect, id: `${effect.id}-${(count + 1).toString(36)}-${since.toString(36)}`, at };
}
