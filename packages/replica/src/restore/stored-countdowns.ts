import { wasLastOpenedWithIndex } from "../acceptor/start-history.ts";
import type { StoredCountdown } from "../api/local-index.ts";
import { countdownKeyOf, decodeCountdown } from "../indexing/countdown.ts";
import { type IndexingStore, readIndexState } from "../indexing/state.ts";
import type { SurvivingStore } from "./survey.ts";

/** Reads the countdowns in the index of a stopped store. `stamp` is the last state of their clock. */
export function openStoredCountdowns(store: SurvivingStore & Pick<IndexingStore, "getIndex">): {
  readonly stamp: string | undefined;
  readonly dueOf: (key: string) => Promise<StoredCountdown | undefined>;
} {
  const state = wasLastOpenedWithIndex(store.head) ? readIndexState(store.head.meta) : undefined;
  return {
    stamp: state?.stamp,
    dueOf: async (key) => state?.journal.get(key) ?? decodeCountdown((await store.getIndex([countdownKeyOf(key)]))[0]),
  };
}
