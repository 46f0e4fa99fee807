import type { Current } from "../api/change.ts";
import type { ListQuery, ListedEntry } from "../api/listing.ts";
import type { Content } from "../encoding/envelope.ts";

/** The state of a key at some moment during a quorum scan. */
export interface ListedKey {
  readonly key: string;
  /** The key's content, or undefined if it was absent. */
  readonly current: Current | undefined;
  /** The tombstone of a deleted key, unless the key had to be read individually. */
  readonly tombstone: Content | undefined;
}

/** The approximate overhead of an entry, in addition to its key and payload. */
const entryBytes = 64;

const emptyPayload = new Uint8Array(0);

type PageLimits = Pick<ListQuery, "entriesMax" | "bytesMax" | "keysOnly" | "selects">;

/** Builds one page of a listing, in ascending or descending key order. */
export class PageBuilder {
  readonly entries: ListedEntry[] = [];
  readonly #limits: PageLimits;
  #bytes = 0;
  #lastKey: string | undefined;

  constructor(limits: PageLimits) {
    this.#limits = limits;
  }

  /** The last key that was added, whether it exists or is deleted. */
  get lastKey(): string | undefined {
    return this.#lastKey;
  }

  /** The number of entries that still fit. */
  get remaining(): number {
    return this.#limits.entriesMax - this.entries.length;
  }

  /** Adds a key if it fits. */
  add({ key, current }: ListedKey): boolean {
    const { bytesMax, keysOnly = false, selects } = this.#limits;
    if (current !== undefined && selects?.(current) !== false) {
      const bytes = entrySizeOf(key, keysOnly ? undefined : current);
      // The first entry always fits, which guarantees progress.
      if (this.entries.length > 0 && (this.remaining <= 0 || this.#bytes + bytes > bytesMax)) return false;
      this.#bytes += bytes;
      this.entries.push({ key, current: keysOnly ? withoutPayload(current) : current });
    }
    this.#lastKey = key;
    return true;
  }
}

/** Drops the payload and tag, so that a keys-only page does not retain their memory. */
function withoutPayload({ revision, version }: Current): Current {
  return { payload: emptyPayload, revision, version };
}

/** The approximate size of an entry. Its tag can be larger than its payload. */
export function entrySizeOf(key: string, current: Current | undefined): number {
  return entryBytes + key.length + (current?.payload.length ?? 0) + (current?.tag?.length ?? 0);
}
