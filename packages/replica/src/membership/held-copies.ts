import type { Copies, ScanPage } from "@quorate/membership";
import { type Ballot, type StoreId, sameBallot } from "@quorate/synod";

/**
 * Whether most of these bytes were written during the change. Their recipient has then probably received them as
 * accepts, so the coordinator requests its ballots first.
 */
export function areMostlyRecent({ keys, ballots, values }: Copies, epoch: number): boolean {
  let surplusBytes = 0;
  for (const [index, key] of keys.entries()) {
    const bytes = key.length + (values[index]?.length ?? 0);
    surplusBytes += ballots[index]?.epoch === epoch ? bytes : -bytes;
  }
  return surplusBytes > 0;
}

/**
 * The values that the recipients of a catch-up have reported in their latest pages (R54). A page is equivalent to an
 * acknowledged copy (R6): it follows a sync in this epoch, and a store never returns to a lower ballot.
 */
export class HeldCopies {
  readonly #ballots = new Map<StoreId, ReadonlyMap<string, Ballot>>();

  recordPage(store: StoreId, { keys, ballots, recorded = [] }: ScanPage): void {
    const held = new Map(keys.map((key, index) => [key, ballots[index] as Ballot]));
    // A store that still has a record needs the copy, which makes it delete the record (M10).
    for (const key of recorded) held.delete(key);
    this.#ballots.set(store, held);
  }

  /** Returns the copies that the store is not known to have. */
  selectLacking(store: StoreId, { keys, ballots, values }: Copies): Copies {
    const held = this.#ballots.get(store);
    const isLacking = (_: unknown, index: number): boolean => {
      const ballot = held?.get(keys[index] as string);
      return ballot === undefined || !sameBallot(ballot, ballots[index] as Ballot);
    };
    return { keys: keys.filter(isLacking), ballots: ballots.filter(isLacking), values: values.filter(isLacking) };
  }
}
