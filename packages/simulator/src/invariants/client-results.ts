import { formatBallot, zeroBallot } from "@quorate/synod";
import type { Invariant } from "./invariant.ts";
import { compareRevisions } from "./revisions-increase.ts";

/**
 * R8, R49: no client sees a write before its ballot, or a higher one, is chosen. The history shows such a result only
 * in the rare case that the write is lost afterwards.
 */
export function resultsAreChosen(): Invariant {
  return {
    name: "a client sees only chosen revisions",
    rule: "R8, R49",
    onClientResult: ({ key, revision }, observer) => {
      const chosen = formatBallot(observer.possiblyChosen(key) ?? zeroBallot);
      if (revision === undefined || compareRevisions(revision, `${chosen}.Infinity`) <= 0) return undefined;
      return `revision ${revision} of ${key} was returned, but the highest chosen ballot is ${chosen}`;
    },
  };
}
