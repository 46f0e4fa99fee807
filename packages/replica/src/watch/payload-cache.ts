import { type Content, revisionOf } from "../encoding/envelope.ts";
import { copyOf } from "../encoding/slab.ts";
import { type KeyState, type Revision, withoutPayload } from "./view.ts";

/** A published or staged state whose payload may be evicted. */
type Evictable = Pick<KeyState, "content" | "put">;

interface CacheEntry {
  readonly known: Evictable;
  readonly content: KeyState["content"];
}

/** Bounds the memory used by recently learned payloads. Evicted payloads are read again when a watcher needs them. */
export class PayloadCache {
  readonly #bytesMax: number;
  #entries: (CacheEntry | undefined)[] = [];
  /** The index of the oldest entry that has not been evicted. */
  #first = 0;
  #bytes = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  /** Accounts for a state's payload, and evicts the oldest payloads if the limit is exceeded. */
  add(known: Evictable): void {
    const { content } = known;
    if (content.payload === undefined) return;
    this.#entries.push({ known, content });
    this.#bytes += sizeOf(content);
    while (this.#bytes > this.#bytesMax && this.#first < this.#entries.length - 1) this.#evictOldest();
    if (2 * this.#first <= this.#entries.length) return;
    this.#entries = this.#entries.slice(this.#first);
    this.#first = 0;
  }

  #evictOldest(): void {
    const { known, content } = this.#entries[this.#first] as CacheEntry;
    this.#entries[this.#first++] = undefined;
    this.#bytes -= sizeOf(content);
    if (known.content !== content) return;
    known.content = withoutPayload(content);
    known.put = undefined;
  }
}

/** Estimates a payload's memory, including its overhead and the event that watchers share. */
function sizeOf({ payload, tag }: KeyState["content"]): number {
  return 700 + 2 * (payload?.length ?? 0) + (tag?.length ?? 0);
}

/**
 * Caches the contents that transactions recently locked or built on, as proposed to the local store. A proposal need not be chosen,
 * but a chosen content records the revision that its transaction replaced, which proves that this revision was chosen
 * (R32).
 */
export class ProposalCache {
  readonly #bytesMax: number;
  /** The cache has two generations. The older one is dropped when the newer one has used half of the memory. */
  #newer = new Map<string, Content>();
  #older = new Map<string, Content>();
  #bytes = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  add(key: string, replaced: Content): void {
    const { transactionState: _, ...content } = replaced;
    const { payload } = content;
    this.#bytes += 400 + 2 * key.length + (payload?.length ?? 0) + (content.tag?.length ?? 0);
    // Copy the payload, because it is a view that would keep the entire frame in memory.
    this.#newer.set(cacheKeyOf(key, content), { ...content, payload: payload && copyOf(payload) });
    if (2 * this.#bytes < this.#bytesMax) return;
    this.#older = this.#newer;
    this.#newer = new Map();
    this.#bytes = 0;
  }

  get(key: string, revision: Revision): Content | undefined {
    const cacheKey = cacheKeyOf(key, revision);
    return this.#newer.get(cacheKey) ?? this.#older.get(cacheKey);
  }

  clear(): void {
    this.#newer.clear();
    this.#older.clear();
    this.#bytes = 0;
  }
}

function cacheKeyOf(key: string, revision: Revision): string {
  return `${revisionOf(revision)} ${key}`;
}
