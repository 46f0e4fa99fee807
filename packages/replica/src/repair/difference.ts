import type { ScanPage } from "@quorate/membership";
import { type Ballot, compareBallots, zeroBallot } from "@quorate/synod";
import { compareKeys, isAtOrBelow } from "../encoding/keys.ts";
import type { StorePage } from "../api/ports.ts";

/** A register that another store accepted at a higher ballot, or that this store does not have. */
export interface MissingRegister {
  readonly key: string;
  readonly ballot: Ballot;
  /** Whether this store has no record of the key. */
  readonly isAbsent: boolean;
  /** The size of the other store's value. */
  readonly valueBytes?: number | undefined;
}

/**
 * Returns the registers in another store's page that this store lacks, up to `end`, or to the last key if it is
 * undefined. Some of them may be deleted at the other store.
 */
export function findMissingRegisters(
  own: StorePage["entries"],
  page: ScanPage,
  end: string | undefined,
): readonly MissingRegister[] {
  const lacking: MissingRegister[] = [];
  let [ownIndex, pageIndex] = [0, 0];
  for (;;) {
    const mine = own[ownIndex];
    const theirs = page.keys[pageIndex];
    if (mine === undefined && theirs === undefined) return lacking;
    const order = mine === undefined ? 1 : theirs === undefined ? -1 : compareKeys(mine[0], theirs);
    const key = (order <= 0 ? mine?.[0] : theirs) as string;
    if (!isAtOrBelow(key, end)) return lacking;
    const register = order <= 0 ? mine?.[1] : undefined;
    const ballot = (order >= 0 ? page.ballots[pageIndex] : undefined) ?? zeroBallot;
    const ballotOrder = compareBallots(ballot, register?.accepted ?? zeroBallot);
    const valueBytes = page.sizes?.[pageIndex];
    if (ballotOrder > 0) lacking.push({ key, ballot, isAbsent: register === undefined, valueBytes });
    if (order <= 0) ownIndex++;
    if (order >= 0) pageIndex++;
  }
}
