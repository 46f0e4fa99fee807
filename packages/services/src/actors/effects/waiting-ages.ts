import type { IndexQuery, LocalIndex } from "@quorate/replica";
import { instanceOf } from "../../store/base/instance-register.ts";
import { afterTopic, decodeWaiting, effectQueues, groupHeads, laneGroup } from "./effect-entries.ts";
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
/** Of a topic with more limiters, this many are examined, and those of as many of its oldest effects. */
const limitersMax = 128;

/** Returns how long the due effects in the local store have waited, longest first. */
export function waitingAges(effects: Pick<EffectIndex, "sample" | "limiters">): Promise<readonly WaitingAge[]> {
  return effects.sample(async (index, time) => {
    const oldest = new Map<string, WaitingAge>();
    let after: IndexQuery["after"];
    for (let topics = 0; topics < groupsMax; topics++) {
      const [first] = await index.page({ queue: effectQueues.waiting, after, entriesMax: 1 });
      if (first === undefined) break;
      const { register, topic, type, limited } = decodeWaiting(first);
      const { machine } = instanceOf(register);
      for (const [limiter, at] of [
        [limited?.limiter, first.order] as const,
        ...(await oldestByLimiter(index, topic)),
      ]) {
        const [waitsFor, ageMs] = [effects.limiters.waitsFor(limiter), time - at];
        const group = `${waitsFor}/${machine}/${type}`;
        if (ageMs >= (oldest.get(group)?.ageMs ?? 0)) oldest.set(group, { machine, type, waitsFor, ageMs });
      }
      after = afterTopic(topic);
    }
    return [...oldest.values()].toSorted((a, b) => b.ageMs - a.ageMs).slice(0, groupsMax);
  });
}

async function oldestByLimiter(index: LocalIndex, topic: string): Promise<(readonly [limiter: string, at: number])[]> {
  const [prefix, heads] = [laneGroup(topic), [] as (readonly [string, number])[]];
  for await (const { group, entries } of groupHeads(index, effectQueues.waiting, prefix)) {
    if (heads.push([group.slice(prefix.length), entries[0].order]) < limitersMax) continue;
    const oldest = await index.page({ queue: effectQueues.limited, group: topic, entriesMax: limitersMax });
    return [...heads, ...oldest.map(({ data, order }) => [data, order] as const)];
  }
  return heads;
}
