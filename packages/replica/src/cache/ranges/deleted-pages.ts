import { keyWeight } from "@quorate/primitives";
import type { Register } from "@quorate/synod";
import { BTreeEx } from "sorted-btree/extended/index.js";
import { isTombstone } from "../../encoding/envelope.ts";
import { compareKeys } from "../../encoding/keys.ts";

/** Registers with values, in key order, and their checksum. */
export interface CachedPage {
  readonly entries: readonly (readonly [key: string, register: Register])[];
  readonly sum: number;
  /** The last key that the page covers, or undefined if it covers the entire requested range. */
  readonly upTo: string | undefined;
}

/** The keys above `after` and up to `upTo`, which hold only tombstones, and their checksum. */
export interface DeletedPage {
  readonly after: string;
  readonly upTo: string;
  readonly sum: number;
}

/** Fewer consecutive tombstones than this are cheap to list again. */
export const deletedKeysMin = 64;

const pagesMax = 8_192;

export function isAllDeleted({ entries }: CachedPage): boolean {
  return entries.every(([, { value }]) => value !== undefined && isTombstone(value));
}

/** Caches the checksums of listed pages of tombstones, so that a store can confirm them without reading them (R21). */
export class DeletedPages {
  /** By `upTo`. The pages do not overlap. */
  readonly #pages = new BTreeEx<string, DeletedPage>(undefined, compareKeys);
  /** For each read in progress, the keys that were written since it began. */
  readonly #reads = new Set<string[]>();

  /** Must be called for every durable write. */
  written(key: string): void {
    if (this.#reads.size > 0) for (const written of this.#reads) written.push(key);
    this.#invalidate(key);
  }

  /** Returns the first page that covers a key above `after`. */
  next(after: string): DeletedPage | undefined {
    return this.#pages.nextHigherPair(after)?.[1];
  }

  /** Reads a page, and caches its checksum if it is long or closes a gap. `endsAt` is the last key that it may cover. */
  async read(after: string, readPage: () => Promise<CachedPage>, endsAt?: string): Promise<CachedPage> {
    const written: string[] = [];
    this.#reads.add(written);
    try {
      const page = await readPage();
      const next = this.next(after);
      const upTo = page.upTo ?? endsAt ?? page.entries.at(-1)?.[0];
      if (upTo === undefined || (next !== undefined && compareKeys(next.after, upTo) < 0)) return page;
      if ((page.entries.length < deletedKeysMin && upTo !== next?.after) || !isAllDeleted(page)) return page;
      if (this.#pages.size * keyWeight(upTo) >= pagesMax) this.#pages.clear();
      this.#pages.set(upTo, { after, upTo, sum: page.sum });
      for (const key of written) this.#invalidate(key);
      return page;
    } finally {
      this.#reads.delete(written);
    }
  }

  #invalidate(key: string): void {
    const page = this.#pages.isEmpty ? undefined : this.#pages.getPairOrNextHigher(key)?.[1];
    if (page !== undefined && compareKeys(page.after, key) < 0) this.#pages.delete(page.upTo);
  }
}
