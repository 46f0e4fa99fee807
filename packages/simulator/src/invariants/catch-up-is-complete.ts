import { isQuorum, quorumOf, formatBallot } from "@quorate/synod";
import { configurationKey } from "./cluster-observer.ts";
import { hasReachedEpoch } from "./has-reached.ts";
import type { Invariant } from "./invariant.ts";
import { survivorOf, voterStores } from "./layout.ts";

/**
 * R5, R6, R9, W7: once a majority of a stable configuration's voters has adopted it, a majority stores, for every key,
 * at least the highest chosen ballot or a promise floor that covers it. Keys that were garbage-collected meanwhile
 * (R14) are exempt.
 */
export function catchUpIsComplete(): Invariant {
  const checked = new Set<number>();
  return {
    name: "after stable(N) a majority of N holds every chosen ballot",
    rule: "R5, R6, R9",
    onDurable: ({ links }, observer) => {
      const configuration = links.at(-1)?.configuration;
      if (configuration?.kind !== "stable" || checked.has(configuration.epoch)) return undefined;
      const members = voterStores(configuration.members);
      const quorum = quorumOf(members);
      const adopted = members.filter((id) => hasReachedEpoch(observer, id, configuration.epoch));
      if (!isQuorum(quorum, adopted)) return undefined;
      checked.add(configuration.epoch);
      // A voter that adopts this epoch after it was suspended lacks the writes that the remaining voter has accepted
      // since.
      const later = [...observer.links.values()].filter((link) => link.configuration.epoch > configuration.epoch);
      if (later.some((link) => survivorOf(link.configuration) !== undefined)) return undefined;
      for (const [key, ballot] of observer.chosen) {
        if (key === configurationKey || observer.isCollected(key, ballot)) continue;
        const holders = members.filter((id) => {
          const store = observer.stores.get(id);
          return store !== undefined && observer.holds(store, key, ballot);
        });
        if (isQuorum(quorum, holders)) continue;
        const count = `${holders.length} of ${members.length} members`;
        return `at epoch ${configuration.epoch} only ${count} hold the chosen ballot ${formatBallot(ballot)} of ${key}`;
      }
      return undefined;
    },
  };
}
