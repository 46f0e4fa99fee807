import type { ScanPage } from "@quorate/membership";
import { type Ballot, type Register, compareBallots, isZeroBallot, zeroBallot } from "@quorate/synod";
import { compareKeys, isAtOrBelow } from "../encoding/keys.ts";
import type { StorePage } from "../api/ports.ts";
import { isLive } from "../encoding/digest.ts";

/** A register that another store accepted at a higher ballot, or that this store does not have. */
export interface MissingRegister {
  readonly key: string;
  readonly ballot: Ballot;
  /** Whether this store has no record of the key. */
  readonly isAbsent: boolean;
  /** The size of the other store's value. Releases up to 0.6.0 do not report it. */
  readonly valueBytes?: number | undefined;
}

/** How this store and another one differ in a range. */
export interface Difference {
  /** Registers that this store lacks. Some of them may be deleted at the other store. */
  readonly lacking: readonly MissingRegister[];
  /** The registers for which the other store has an older value, and the live ones that it does not have. */
  readonly ahead: readonly string[];
}

/**
 * Compares the registers of this store with a page of another one, both up to `end`, or to the last key if it is
 * undefined.
 */
export function diffRegisters(own: StorePage["entries"], page: ScanPage, end: string | undefined): Difference {
  const lacking: MissingRegister[] = [];
  const ahead: string[] = [];
  let [ownIndex, pageIndex] = [0, 0];
  for (;;) {
    const mine = own[ownIndex];
    const theirs = page.keys[pageIndex];
    if (mine === undefined && theirs === undefined) return { lacking, ahead };
    const order = mine === undefined ? 1 : theirs === undefined ? -1 : compareKeys(mine[0], theirs);
    const key = (order <= 0 ? mine?.[0] : theirs) as string;
    if (!isAtOrBelow(key, end)) return { lacking, ahead };
    const register = order <= 0 ? mine?.[1] : undefined;
    const ballot = (order >= 0 ? page.ballots[pageIndex] : undefined) ?? zeroBallot;
    const ballotOrder = compareBallots(ballot, register?.accepted ?? zeroBallot);
    const valueBytes = page.sizes?.[pageIndex];
    if (ballotOrder > 0) lacking.push({ key, ballot, isAbsent: register === undefined, valueBytes });
    else if (ballotOrder < 0 && (isLive(register as Register) || !isZeroBallot(ballot))) ahead.push(key);
    if (order <= 0) ownIndex++;
    if (order >= 0) pageIndex++;
  }
}
