import { compareBallots, formatBallot, maxBallot, zeroBallot } from "@quorate/synod";
import { promiseOf } from "./cluster-observer.ts";
import type { Invariant } from "./invariant.ts";

/** The acceptor's rule, R14 and M13: a store's promises, accepted ballots, floor and ceiling never decrease. */
export function promisesNeverDecrease(): Invariant {
  return {
    name: "promises and floors never fall",
    rule: "Acceptor, R14, M13",
    onDurable: ({ store, writes, before }) => {
      if (compareBallots(store.floor, before.floor) < 0) {
        return `the floor of ${store.node} fell from ${formatBallot(before.floor)} to ${formatBallot(store.floor)}`;
      }
      if (compareBallots(store.ceiling, before.ceiling) < 0) {
        return `the ceiling of ${store.node} fell from ${formatBallot(before.ceiling)} to ${formatBallot(store.ceiling)}`;
      }
      for (const [key, previous, current] of writes) {
        const [promised, now] = [promiseOf(previous, before.floor), promiseOf(current, store.floor)];
        // A recreated register must carry its earlier promise.
        if (compareBallots(now, promised) < 0) {
          return `the promise of ${key} on ${store.node} fell from ${formatBallot(promised)} to ${formatBallot(now)}`;
        }
        const accepted = previous?.accepted ?? zeroBallot;
        // The promise floor stands in for a garbage-collected value, even if a new promise followed in the same batch.
        if (current !== undefined && compareBallots(maxBallot(current.accepted, store.floor), accepted) < 0) {
          return `the accepted ballot of ${key} on ${store.node} fell below ${formatBallot(accepted)}`;
        }
      }
      return undefined;
    },
  };
}
