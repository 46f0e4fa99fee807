import type { IndexQuery, LocalIndex } from "@quorate/replica";
import { clusterTime } from "../../store/base/cluster-time.ts";
import { instanceOf } from "../../store/base/instance-register.ts";
import { replacementsOf } from "../transitions/replacement.ts";
import type { PendingEffect } from "../transitions/tag.ts";
import type { EffectContext } from "./context.ts";
import { afterTopic, decodeWaiting, effectQueues, groupHeads, subqueueGroup, typeOf } from "./effect-entries.ts";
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
const groupsMax = 1_000;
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
  const [prefix, heads] = [subqueueGroup(topic), [] as (readonly [string, number])[]];
  for await (const { group, entries } of groupHeads(index, effectQueues.waiting, prefix)) {
    if (heads.push([group.slice(prefix.length), entries[0].order]) < limitersMax) continue;
    const oldest = await index.page({ queue: effectQueues.limited, group: topic, entriesMax: limitersMax });
    return [...heads, ...oldest.map(({ data, order }) => [data, order] as const)];
  }
  return heads;
}

// Reports effects that are replaced again and again, and so have neither a result nor a failure.

/** A short burst of replacements is how a machine discards obsolete work, and is not logged. */
const loggedCountMin = 3;
const loggedAgeMsMin = 60_000;

/** Logs a warning for the effects of an instance that keep being replaced. */
export function logReplacements(node: EffectContext, register: string, effects: readonly PendingEffect[]): void {
  for (const effect of effects) {
    const replaced = replacementsOf(effect);
    if (replaced === undefined || replaced.count < loggedCountMin) continue;
    if (clusterTime(node) - replaced.since < loggedAgeMsMin) continue;
    const { machine, id } = instanceOf(register);
    node.failureLog.warn(
      { machine, id, effect: effect.name, replacements: replaced.count },
      `an effect of state machine ${machine} is repeatedly replaced before it finishes; set ifPending: "keep" to let it finish`,
    );
  }
}

/** The most consecutive replacements among the pending effects of one machine and type. */
export interface ReplacementCount {
  readonly machine: string;
  readonly type: string;
  readonly count: number;
}

/** Returns how often the effects in the local store have been replaced, highest first. */
export function replacementCounts(effects: Pick<EffectIndex, "sample">): Promise<readonly ReplacementCount[]> {
  return effects.sample(async (index) => {
    const highest: ReplacementCount[] = [];
    for await (const { group, entries } of groupHeads(index, effectQueues.replaced, "")) {
      const [{ key, data }] = entries;
      highest.push({ machine: instanceOf(key).machine, type: typeOf(group), count: Number(data) });
      if (highest.length === groupsMax) break;
    }
    return highest.toSorted((a, b) => b.count - a.count);
  });
}
