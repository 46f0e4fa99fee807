import { instanceOf } from "../../base/instance-register.ts";
import type { EffectIndex } from "./effect-index.ts";

/** The longest wait among the due effects of one machine and type. */
export interface WaitingAge {
  readonly machine: string;
  readonly type: string;
  /** `limit` if other attempts are using the effect's limit, so that a backlog is expected. */
  readonly waitsFor: "worker" | "limit";
  readonly ageMs: number;
}

/** Transitions choose the types, so their number is not bounded otherwise. */
export const groupsMax = 1_000;

/** Returns how long the due effects in the local store have waited, longest first. */
export function waitingAges(effects: Pick<EffectIndex, "waiting" | "limiters">): readonly WaitingAge[] {
  const oldest = new Map<string, WaitingAge>();
  for (const [{ register, type, limited }, ageMs] of effects.waiting()) {
    const limiter = limited && effects.limiters.get(limited.limiter);
    const waitsFor = limiter !== undefined && limiter.permits.length + limiter.starts.length > 0 ? "limit" : "worker";
    const { machine } = instanceOf(register);
    const group = `${waitsFor}/${machine}/${type}`;
    if (ageMs >= (oldest.get(group)?.ageMs ?? 0)) oldest.set(group, { machine, type, waitsFor, ageMs });
  }
  return [...oldest.values()].toSorted((a, b) => b.ageMs - a.ageMs).slice(0, groupsMax);
}
