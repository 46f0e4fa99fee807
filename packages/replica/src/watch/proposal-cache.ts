import { type Content, revisionOf } from "../encoding/envelope.ts";
import { copyOf } from "../encoding/slab.ts";
import type { Revision } from "./view.ts";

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
