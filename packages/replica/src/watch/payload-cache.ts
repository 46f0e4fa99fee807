import { type KeyState, withoutPayload } from "./view.ts";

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
