import type { Known } from "./view.ts";

/** A published or staged state whose payload may be evicted. */
type Evictable = Pick<Known, "content" | "put">;

interface Kept {
  readonly known: Evictable;
  readonly content: Known["content"];
}

/** Bounds the memory used by recently learned payloads. Evicted payloads are read again when a watcher needs them. */
export class Payloads {
  readonly #bytesMax: number;
  #kept: Kept[] = [];
  /** The index of the oldest entry that has not been evicted. */
  #first = 0;
  #bytes = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  /** Caches a payload, evicting the oldest ones if necessary. */
  keep(known: Evictable): void {
    const { content } = known;
    if (content.payload === undefined) return;
    this.#kept.push({ known, content });
    this.#bytes += sizeOf(content);
    while (this.#bytes > this.#bytesMax && this.#first < this.#kept.length - 1) this.#letGo();
    if (2 * this.#first <= this.#kept.length) return;
    this.#kept = this.#kept.slice(this.#first);
    this.#first = 0;
  }

  #letGo(): void {
    const { known, content } = this.#kept[this.#first++] as Kept;
    this.#bytes -= sizeOf(content);
    if (known.content !== content) return;
    known.content = { ...content, payload: undefined };
    known.put = undefined;
  }
}

/** Estimates a payload's memory, including its overhead and the copy sent to watchers. */
function sizeOf({ payload, tag }: Known["content"]): number {
  return 200 + 2 * (payload?.length ?? 0) + (tag?.length ?? 0);
}
