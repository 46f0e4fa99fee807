import { type Ballot, type Register, zeroBallot } from "@quorate/synod";
import { BTreeEx } from "sorted-btree/extended/index.js";
import { skipReservedKeys } from "../acceptor/store-requests.ts";
import type { KeyRange } from "../api/listing.ts";
import type { StorePage, StoreSnapshot } from "../api/ports.ts";
import { compareKeys, cursorBefore, isInRange } from "../encoding/keys.ts";
import type { KeyRanges } from "../list/key-ranges.ts";
import { snapshotLostError } from "./errors.ts";

/** What a key held before it was overwritten. The views that were open at that time share it. */
export interface SavedValue {
  readonly ballot: Ballot;
  /** Undefined if the key was absent. */
  readonly value: Uint8Array | undefined;
  /** Its heap, without the entries of the views. */
  readonly bytes: number;
  views: number;
}

/** The views that save overwritten values together, and then take one snapshot of the store together (L8). */
export interface Generation {
  readonly views: Set<View>;
  /** The heap of the saved values. */
  bytes: number;
  /** Undefined while the views read the live store. */
  snapshot: StoreSnapshot | undefined;
  isLost: boolean;
}

/** The registers at the start of a range. `upTo` is the last key that they cover, unless they cover all of it. */
export interface ViewPage {
  readonly found: readonly { readonly key: string; readonly ballot: Ballot; readonly value: Uint8Array }[];
  readonly upTo: string | undefined;
}

export interface ViewOwner {
  /** Reads the live store, or a snapshot of it. Resolves with undefined if that is lost. */
  readonly read: (
    snapshot: StoreSnapshot | undefined,
    after: string,
    entriesMax: number,
    end: string | undefined,
  ) => Promise<StorePage | undefined>;
  /** A page ends with the entry that reaches this size. */
  readonly pageBytesMax: number;
  readonly onClosed: (view: View) => void;
}

/** Some keys of the local store as of one batch: the store, overlaid with the values that have been overwritten (L8). */
export class View {
  readonly keys: KeyRanges;
  readonly generation: Generation;
  readonly saved: BTreeEx<string, SavedValue> = new BTreeEx<string, SavedValue>(undefined, compareKeys);
  readonly #owner: ViewOwner;
  #holders = 1;
  /** The part of `keys` that may be live. */
  #used: KeyRanges;

  constructor(keys: KeyRanges, generation: Generation, owner: ViewOwner) {
    this.keys = this.#used = keys;
    this.generation = generation;
    this.#owner = owner;
  }

  /** Adds a holder, who must release the view. */
  retain(): this {
    this.#holders++;
    return this;
  }

  release(): void {
    if (--this.#holders === 0) this.#owner.onClosed(this);
  }

  /** Declares that no key outside this range is live, so that their tombstones need not be read. */
  narrow(used: KeyRange): void {
    this.#used = this.keys.within(used);
  }

  /** Reads the start of a range. Rejects with RANGE_CHANGED if the view is lost. */
  async scan(requested: KeyRange, entriesMax: number): Promise<ViewPage> {
    const keys = this.#used.within(requested);
    const range = keys.cover;
    if (keys.parts.length === 0) return { found: [], upTo: undefined };
    const { entries, last } = await this.#readStore(range, entriesMax);
    const lastKey = entries.at(-1)?.[0];
    const isComplete =
      last || lastKey === undefined || (range.end !== undefined && compareKeys(lastKey, range.end) >= 0);
    const upTo = isComplete ? undefined : lastKey;
    const found: ViewPage["found"][number][] = [];
    let bytes = 0;
    // The saved values may be far more, or far larger, than those that have replaced them in the store.
    for (const [key, { accepted, value }] of keys.select(this.#overlay(entries, range, upTo), (entry) => entry[0])) {
      if (value === undefined) continue;
      const isFull = found.length >= entriesMax || bytes >= this.#owner.pageBytesMax;
      if (isFull && found.length > 0) return { found, upTo: found.at(-1)?.key };
      found.push({ key, ballot: accepted, value });
      bytes += key.length + value.length;
    }
    return { found, upTo };
  }

  /** A value is saved before it is overwritten, so the overlay covers every write that the page may show. */
  async #readStore({ from, end }: KeyRange, entriesMax: number): Promise<StorePage> {
    const { generation } = this;
    for (let after = skipReservedKeys(cursorBefore(from)); ;) {
      const { snapshot } = generation;
      const page = await this.#owner.read(snapshot, after, entriesMax, end);
      if (page === undefined || generation.isLost || this.#holders === 0) throw snapshotLostError();
      // The view has stopped saving during the read, so the page may show writes that the overlay lacks.
      if (generation.snapshot !== snapshot) continue;
      // Keys may lie between the cursor and the range.
      after = page.entries.at(-1)?.[0] ?? from;
      if (page.last || compareKeys(after, from) >= 0) return page;
    }
  }

  #overlay(entries: StorePage["entries"], range: KeyRange, upTo: string | undefined): StorePage["entries"] {
    const saved: (readonly [string, Register])[] = [];
    for (const [key, { ballot, value }] of this.saved.entries(range.from)) {
      if (!isInRange(key, range) || (upTo !== undefined && compareKeys(key, upTo) > 0)) break;
      saved.push([key, { promised: zeroBallot, accepted: ballot, value }]);
    }
    if (saved.length === 0) return entries;
    return [...new Map([...entries, ...saved])].toSorted(([a], [b]) => compareKeys(a, b));
  }
}
