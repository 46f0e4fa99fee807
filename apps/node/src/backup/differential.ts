import { compareKeys } from "@quorate/synod/store";
import type { Entry } from "./format/block.ts";

type Pages = AsyncIterable<readonly Entry[]>;

/** Iterates over entries synchronously, and awaits only between pages. */
class Cursor {
  readonly #pages: AsyncIterator<readonly Entry[]>;
  #page: readonly Entry[] = [];
  #at = 0;

  constructor(pages: Pages) {
    this.#pages = pages[Symbol.asyncIterator]();
  }

  /** The current entry, or undefined at the end of a page. */
  get entry(): Entry | undefined {
    return this.#page[this.#at];
  }

  skip(): void {
    this.#at++;
  }

  /** Loads pages until an entry is available and returns it. Returns undefined at the end of the input. */
  async loadNextEntry(): Promise<Entry | undefined> {
    while (this.entry === undefined) {
      const { done, value } = await this.#pages.next();
      if (done === true) return undefined;
      this.#page = value;
      this.#at = 0;
    }
    return this.entry;
  }

  /** The remaining entries, in pages. */
  async *remainingPages(): AsyncGenerator<readonly Entry[], void, void> {
    while ((await this.loadNextEntry()) !== undefined) {
      yield this.#page.slice(this.#at);
      this.#at = this.#page.length;
    }
  }
}

/** Applies a differential backup to a full one. Both are sorted by key. */
export async function* applyDifferential(
  full: Pages,
  differential: Pages,
): AsyncGenerator<readonly Entry[], void, void> {
  const changes = new Cursor(differential);
  for await (const page of full) {
    let next: Entry[] = [];
    for (const entry of page) {
      let isChanged = false;
      for (let change = changes.entry ?? (await changes.loadNextEntry()); change !== undefined && !isChanged;) {
        const order = compareKeys(change.key, entry.key);
        if (order > 0) break;
        isChanged = order === 0;
        if (change.payload !== undefined) next.push(change);
        changes.skip();
        if (changes.entry === undefined) {
          // Bounds the output page to one page of each input, however many changes lie between two entries.
          yield next;
          next = [];
        }
        change = changes.entry ?? (await changes.loadNextEntry());
      }
      if (!isChanged) next.push(entry);
    }
    yield next;
  }
  for await (const page of changes.remainingPages()) yield page.filter(({ payload }) => payload !== undefined);
}

/** Yields the changes from `earlier` to `present`. It is the inverse of {@link applyDifferential}. */
export async function* computeDifferential(
  earlier: Pages,
  present: Pages,
): AsyncGenerator<readonly Entry[], void, void> {
  const before = new Cursor(earlier);
  for await (const page of present) {
    const changes: Entry[] = [];
    for (const entry of page) {
      let old = before.entry ?? (await before.loadNextEntry());
      while (old !== undefined && compareKeys(old.key, entry.key) < 0) {
        changes.push({ key: old.key, payload: undefined });
        before.skip();
        old = before.entry ?? (await before.loadNextEntry());
      }
      if (old === undefined || old.key !== entry.key) {
        changes.push(entry);
        continue;
      }
      if (!isSameEntry(old, entry)) changes.push(entry);
      before.skip();
    }
    yield changes;
  }
  for await (const page of before.remainingPages()) yield page.map(({ key }) => ({ key, payload: undefined }));
}

function isSameEntry(one: Entry, other: Entry): boolean {
  if (one.payload === undefined || other.payload === undefined) return one.payload === other.payload;
  if (one.version !== other.version || one.tag !== other.tag) return false;
  return Buffer.compare(one.payload, other.payload) === 0;
}
