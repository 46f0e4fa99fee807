import type { EffectLimit } from "@quorate/machine";
import type { IndexEntry, IndexItem, LocalIndex } from "@quorate/replica";
import { instanceOf, instancePrefix } from "../../store/base/instance-register.ts";
import { replacementsOf } from "../transitions/replacement.ts";
import { type PendingEffect, type Tag, activeWorkOf, workerKeyOf } from "../transitions/tag.ts";
import { claimableEffects, isCrashSuspect, startDeadline } from "./attempts.ts";
import { limiterRegister } from "./limiter.ts";

// The entries of effects in the index of pending work (R48). A change here needs a new version of the indexer. Pure.

/** The queues of the index that hold effects. An effect without options has one entry at a time. */
export const effectQueues = {
  /** Each {@link WaitingEffect}, grouped by {@link subqueueGroup}, oldest first. */
  waiting: "effect.waiting",
  /** Those with a limit again, grouped by topic, oldest first. The data is the limiter. */
  limited: "effect.limited",
  /** The instances with a claim that depends on a worker's lease. */
  running: "effect.running",
  /** The instances with another claim, a stored result or a start timeout, by the earliest deadline. */
  deadlines: "effect.deadline",
  /** The effects that replaced others, grouped by topic, most replacements first. The data is their number. */
  replaced: "effect.replaced",
  /** Counts, by weight, the effects that the entries in `waiting` and `running` leave out. */
  others: "effect.other",
} as const;

/** One effect with a limit, or the next of an instance's other claimable effects of a type. It has no input. */
export interface WaitingEffect extends Pick<PendingEffect, "id" | "type" | "code" | "attempt" | "at"> {
  readonly register: string;
  /** The machine and the type; see {@link topicOf}. */
  readonly topic: string;
  /** The size of the input. */
  readonly bytes: number;
  readonly isSuspect: boolean;
  /** The Unix time after which it may not start; infinite if there is none. */
  readonly startsBy: number;
  /** Whether it is the instance's oldest with this type and limiter, so that a backlog counts the instance once. */
  readonly isFirst: boolean;
  /** Set for an effect with a limit. `limiter` is the name of the register. */
  readonly limited: { readonly limiter: string; readonly limit: EffectLimit; readonly timeoutMs: number } | undefined;
}

const suspectPrefix = "suspect ";

/**
 * Returns the queue key for a machine and effect type. Effects that may be crashing their workers have their own, so
 * that they do not block the others while a worker may not take them.
 */
export function topicOf(machine: string, type: string, isSuspect: boolean): string {
  return (isSuspect ? suspectPrefix : "") + instancePrefix(machine) + type;
}

/** The group of a topic's effects with this limiter. That of the effects without one is a prefix of the others. */
export function subqueueGroup(topic: string, limiter = ""): string {
  return `${topic}\n${limiter}`;
}

/** A cursor that skips all groups of a topic. */
export function afterTopic(topic: string): { readonly group: string } {
  return { group: subqueueGroup(topic, "~") };
}

/** Returns the entries that stand for the claimable effects of an instance. */
export function waitingEffectsOf(register: string, effects: readonly PendingEffect[]): WaitingEffect[] {
  const claimable = claimableEffects(effects).toSorted((a, b) => a.at - b.at);
  if (claimable.length === 0) return [];
  const { machine } = instanceOf(register);
  const [heads, backlogs] = [new Map<string, WaitingEffect>(), new Set<string>()];
  for (const effect of claimable) {
    const { id, type, code, attempt, limit, timeoutMs, startTimeoutMs, input = "" } = effect;
    const isSuspect = isCrashSuspect(effect);
    // An effect that older workers may not claim, or that may no longer start, must not hide the others.
    const key = limit === undefined && startTimeoutMs === undefined ? `${code} ${isSuspect} ${type}` : id;
    if (heads.has(key)) continue;
    const limited = limit && { limit, timeoutMs, limiter: limiterRegister(machine, type, limit) };
    const isFirst = !backlogs.has(limited?.limiter ?? type);
    backlogs.add(limited?.limiter ?? type);
    const [topic, bytes] = [topicOf(machine, type, isSuspect), Buffer.byteLength(input)];
    const [at, startsBy] = [
      Math.min(Math.max(0, Math.ceil(effect.at)), Number.MAX_SAFE_INTEGER),
      startDeadline(effect),
    ];
    heads.set(key, { register, topic, id, type, code, attempt, at, bytes, isSuspect, startsBy, isFirst, limited });
  }
  return [...heads.values()];
}

type Data = [code: string, attempt: number, bytes: number, startsBy: number | null, isFirst: boolean];
type LimitData = [limit: EffectLimit, timeoutMs: number];

function encodeWaiting(effect: WaitingEffect): IndexItem {
  const { topic, at, id, code, attempt, bytes, startsBy, isFirst, limited } = effect;
  const fields: Data = [code, attempt, bytes, startsBy, isFirst];
  const data = JSON.stringify(limited === undefined ? fields : [...fields, limited.limit, limited.timeoutMs]);
  return { queue: effectQueues.waiting, group: subqueueGroup(topic, limited?.limiter), order: at, id, data };
}

/** Decodes an entry of the queue `waiting`. */
export function decodeWaiting({ group, order: at, key: register, id, data }: IndexEntry): WaitingEffect {
  const [code, attempt, bytes, deadline, isFirst, limit, timeoutMs] = JSON.parse(data) as [...Data, ...LimitData];
  const end = group.lastIndexOf("\n");
  const [topic, limiter] = [group.slice(0, end), group.slice(end + 1)];
  const [type, isSuspect] = [typeOf(topic), topic.startsWith(suspectPrefix)];
  const limited = limiter === "" ? undefined : { limit, timeoutMs, limiter };
  const startsBy = deadline ?? Number.POSITIVE_INFINITY;
  return { register, topic, id, type, code, attempt, at, bytes, isSuspect, startsBy, isFirst, limited };
}

/** The effect type of a topic. */
export function typeOf(topic: string): string {
  return topic.slice(topic.lastIndexOf("/") + 1);
}

/** Returns the index entries for the effects of an instance. */
export function effectEntries(register: string, tag: Tag): IndexItem[] {
  const { effects = [] } = activeWorkOf(tag);
  if (effects.length === 0) return [];
  const waiting = waitingEffectsOf(register, effects);
  const items = waiting.map(encodeWaiting);
  if (effects.some(({ claim }) => workerKeyOf(claim) !== undefined)) items.push({ queue: effectQueues.running });
  if (effects.length > items.length) items.push({ queue: effectQueues.others, weight: effects.length - items.length });
  for (const { topic, at, id, limited, isFirst } of waiting) {
    if (limited !== undefined && isFirst)
      items.push({ queue: effectQueues.limited, group: topic, order: at, id, data: limited.limiter });
  }
  const deadline = Math.min(...effects.map(indexedDeadline));
  if (Number.isFinite(deadline)) items.push({ queue: effectQueues.deadlines, order: deadline });
  for (const { id, type } of effects) {
    const count = replacementsOf({ id })?.count;
    if (count === undefined) continue;
    const [group, order] = [topicOf(instanceOf(register).machine, type, false), Number.MAX_SAFE_INTEGER - count];
    items.push({ queue: effectQueues.replaced, group, order, id, data: String(count) });
  }
  return items;
}

function indexedDeadline(effect: PendingEffect): number {
  if (effect.claim === undefined) return startDeadline(effect);
  return workerKeyOf(effect.claim) === undefined ? effect.at : Number.POSITIVE_INFINITY;
}

/** The number of unfinished effects in the local store, except those that a pause holds. */
export function countEffects(index: LocalIndex): number {
  return index.count(effectQueues.waiting) + index.count(effectQueues.running) + index.count(effectQueues.others);
}

const pageEntriesMin = 2;
const pageEntriesMax = 256;

/** The first entries of a group. */
export interface GroupHead {
  readonly group: string;
  readonly entries: readonly [IndexEntry, ...IndexEntry[]];
  /** Whether the group may have further entries. */
  readonly isTruncated: boolean;
}

/**
 * Lists the groups whose names extend `prefix`. The size of a read follows the number of groups in the previous one, so
 * that the cost depends on the number of groups and not on their size.
 */
export async function* groupHeads(index: LocalIndex, queue: string, prefix: string): AsyncGenerator<GroupHead, void> {
  for (let [last, entriesMax] = [prefix, pageEntriesMin]; ;) {
    const page = await index.page({ queue, after: { group: last }, entriesMax });
    const groups = Map.groupBy(page, ({ group }) => group);
    const truncated = page[entriesMax - 1]?.group;
    for (const [group, entries] of groups) {
      if (!group.startsWith(prefix)) return;
      yield { group, entries: entries as [IndexEntry], isTruncated: group === truncated };
    }
    if (truncated === undefined) return;
    [last, entriesMax] = [truncated, Math.min(pageEntriesMax, 4 * groups.size)];
  }
}
