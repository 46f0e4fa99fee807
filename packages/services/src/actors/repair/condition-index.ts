import { type Current, compareKeys } from "@quorate/replica";
import { BTreeEx } from "sorted-btree/extended/index.js";
import { type PendingEffect, type Tag, heldSince, parseTag } from "../transitions/tag.ts";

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

const createSet = () => new BTreeEx<string, undefined>(undefined, compareKeys);

/** The instances in the local store that have each condition. It is a hint (R8). Other instances cost no memory. */
export class ConditionIndex {
  readonly #registers = { retrying: createSet(), paused: createSet(), finished: createSet() };

  /** Must be called when the local store writes an instance. */
  stored(register: string, current: Current | undefined): void {
    const tag = parseTag(current?.tag);
    for (const condition of indexedConditions) {
      const registers = this.#registers[condition];
      if (hasCondition(tag, condition)) registers.set(register, undefined);
      else if (registers.has(register)) registers.delete(register);
    }
  }

  /** The registers from `first` on, in order. The iteration must end before the next write. */
  from(condition: IndexedCondition, first: string): Iterable<string> {
    return this.#registers[condition].keys(first);
  }
}
