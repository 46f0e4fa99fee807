import type { IndexItem, LocalIndex } from "@quorate/replica";
import { compareKeys } from "@quorate/replica/internal";
import { type Span, covers } from "../../store/auth/rights.ts";
import { type PendingEffect, type Tag, heldSince } from "../transitions/tag.ts";

/** The conditions that an instance's own register shows. */
export const indexedConditions = ["retrying", "paused", "finished"] as const;
export type IndexedCondition = (typeof indexedConditions)[number];

/** The first unfinished effect with a failed attempt. */
export function retryingEffectOf({ effects }: Tag): PendingEffect | undefined {
  return effects?.find(({ error, result }) => error !== undefined && result === undefined);
}

export function hasCondition(tag: Tag, condition: IndexedCondition): boolean {
  if (condition === "retrying") return retryingEffectOf(tag) !== undefined;
  return (condition === "paused" ? heldSince(tag) : tag.result) !== undefined;
}

/** The queue of the index with the instances that have a condition. */
export const conditionQueue = (condition: IndexedCondition): string => `instance/${condition}`;

/** Returns an index entry for each condition of an instance. Its id is not empty, so that a cursor can precede it. */
export function conditionEntries(tag: Tag): readonly IndexItem[] {
  return indexedConditions
    .filter((each) => hasCondition(tag, each))
    .map((each) => ({ queue: conditionQueue(each), id: "1" }));
}

/** Selects up to `count` instances within sorted `spans`, after the register `after`. */
interface ConditionQuery {
  readonly condition: IndexedCondition;
  readonly spans: readonly Span[];
  readonly after: string;
  readonly count: number;
}

/** Returns the registers of instances that have a condition in the local store, in order. They are hints (R8). */
export async function findByCondition(index: LocalIndex, query: ConditionQuery): Promise<readonly string[]> {
  const { condition, spans, after, count } = query;
  const registers: string[] = [];
  for (const span of spans) {
    const isAhead = compareKeys(span.on, after) > 0;
    if (!isAhead && !covers(span, after)) continue;
    const entries = await index.page({
      queue: conditionQueue(condition),
      after: { group: "", order: 0, ...(isAhead ? { key: span.on, id: "" } : { key: after }) },
      entriesMax: span.isPrefix ? count - registers.length : 1,
    });
    registers.push(...entries.map(({ key }) => key).filter((key) => covers(span, key)));
    if (entries.length === 0 || registers.length === count) break;
  }
  return registers;
}
