import { compareRevisions } from "../invariants/revisions-increase.ts";

/** The newest revision of each key that any client has observed. */
export type Frontier = ReadonlyMap<string, string>;

/**
 * Records the revisions that were known when each write began. A snapshot is atomic (R21): if it includes a write, it
 * includes everything that was acknowledged before that write began.
 */
export class Frontiers {
  readonly #known = new Map<string, Frontier>();

  /**
   * Records a written revision, and the newest revision of each key that any client had observed when the write began.
   */
  recordWrite(key: string, revision: string, frontier: Frontier): void {
    this.#known.set(`${revision} of ${key}`, frontier);
  }

  /** Describes an inconsistency in a snapshot, or returns undefined. A missing key may have been deleted. */
  findViolation(snapshot: ReadonlyMap<string, string>): string | undefined {
    for (const [key, revision] of snapshot) {
      for (const [other, known] of this.#known.get(`${revision} of ${key}`) ?? []) {
        const seen = snapshot.get(other);
        if (other === key || seen === undefined || compareRevisions(seen, known) >= 0) continue;
        return `a snapshot has revision ${revision} of ${key}, written after revision ${known} of ${other}, but only revision ${seen} of ${other}`;
      }
    }
    return undefined;
  }
}
