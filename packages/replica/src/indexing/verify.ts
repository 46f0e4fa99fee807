import type { Register } from "@quorate/synod";
import { wasLastOpenedWithIndex } from "../acceptor/start-history.ts";
import type { Indexer } from "../api/local-index.ts";
import type { IndexRecord, StoreHead } from "../api/ports.ts";
import { countdownKeyOf, decodeCountdown, hasCountdown } from "./countdown.ts";
import { entriesOf } from "./draft.ts";
import { itemsOfRegister } from "./items.ts";
import { spanOf } from "./positions.ts";
import { isCovered, readIndexState } from "./state.ts";

/** The entire content of a store. */
interface StoreContent extends Pick<StoreHead, "meta"> {
  readonly registers: Iterable<readonly [string, Register]>;
  readonly records: Iterable<IndexRecord>;
}

/** Describes a difference between a store's index and its registers, unless the next start would discard the index (R46). */
export function findIndexMismatch(content: StoreContent, indexer: Indexer | undefined): string | undefined {
  const state = readIndexState(content.meta);
  if (state === undefined || state.build.phase === "clearing" || !wasLastOpenedWithIndex(content)) return undefined;
  const records = new Map(content.records);
  const excess = new Map(state.counts);
  for (const [key, register] of content.registers) {
    if (!isCovered(state.build, key)) continue;
    const items = itemsOfRegister(indexer, key, register);
    const countdown = state.journal.get(key) ?? decodeCountdown(records.get(countdownKeyOf(key)));
    const item = items.find(hasCountdown);
    if (countdown?.renewal !== item?.countdown?.renewal) return `${key} has a wrong countdown`;
    if (countdown?.placeholder !== undefined) {
      const [order, data] = countdown.placeholder;
      if (order > countdown.order || data !== (item?.data ?? "")) return `${key} has a late or outdated placeholder`;
    }
    records.delete(countdownKeyOf(key));
    for (const [position, { entry, weight }] of entriesOf(key, items, countdown)) {
      if (records.get(position) !== entry.data) return `the entry ${JSON.stringify(position)} is missing or outdated`;
      records.delete(position);
      excess.set(entry.queue, (excess.get(entry.queue) ?? 0) - weight);
    }
  }
  for (const [queue, count] of excess) {
    if (count !== 0) return `the count of the queue ${queue} is off by ${count}`;
    if (!records.delete(spanOf({ queue }).end)) return `the queue ${queue} has no end record`;
  }
  const [stray] = records.keys();
  return stray === undefined ? undefined : `the record ${JSON.stringify(stray)} belongs to no register`;
}
