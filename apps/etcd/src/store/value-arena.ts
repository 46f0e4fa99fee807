import { noBytes } from "../wire/codec.ts";

const pageBytes = 64 * 1_024;
/** A larger value gets its own buffer, because it could leave much of a page unused. */
const packedBytesMax = pageBytes / 16;
/** A page with more released bytes is replaced, which copies at most three bytes for each byte that it frees. */
const releasedBytesMax = pageBytes / 4;

/** A larger value is not copied if its buffer has at most `spareBytesMax` other bytes. */
export const copiedBytesMax: number = pageBytes / 2;
const spareBytesMax = 512;

/** The owner of a value. The arena replaces `value` with an equal one when it moves it. */
interface Owner {
  value: Uint8Array;
}

interface Page {
  readonly buffer: ArrayBuffer;
  readonly owners: Set<Owner>;
  usedBytes: number;
  releasedBytes: number;
}

/**
 * Packs small values into shared pages, because allocating and collecting a buffer for each is slow. Bytes are never
 * overwritten, so a value that a response holds stays valid after it is moved or released.
 */
export class ValueArena {
  readonly #pages = new Map<ArrayBufferLike, Page>();
  readonly #fragmented = new Set<Page>();
  #current: Page | undefined;

  /** Replaces the owner's value with a copy, if the original may be a view that keeps a whole segment in memory. */
  add(owner: Owner): void {
    const { value } = owner;
    if (value.length > copiedBytesMax && value.buffer.byteLength - value.length <= spareBytesMax) return;
    if (value.length === 0) owner.value = noBytes;
    else if (value.length > packedBytesMax) owner.value = new Uint8Array(value);
    else {
      const page = this.#pageWithRoom(value.length);
      owner.value = new Uint8Array(page.buffer, page.usedBytes, value.length);
      owner.value.set(value);
      page.usedBytes += value.length;
      page.owners.add(owner);
    }
  }

  release(owner: Owner): void {
    const page = this.#pages.get(owner.value.buffer);
    if (!page?.owners.delete(owner)) return;
    page.releasedBytes += owner.value.length;
    if (page.releasedBytes > releasedBytesMax) this.#fragmented.add(page);
  }

  /** Frees the space of released values. Call it after a batch of releases, which often empties whole pages. */
  defragment(): void {
    if (this.#current && this.#fragmented.has(this.#current)) this.#current = undefined;
    for (const page of this.#fragmented) {
      this.#fragmented.delete(page);
      this.#pages.delete(page.buffer);
      for (const owner of page.owners) this.add(owner);
    }
  }

  #pageWithRoom(bytes: number): Page {
    if (this.#current === undefined || this.#current.usedBytes + bytes > pageBytes) {
      this.#current = { buffer: new ArrayBuffer(pageBytes), owners: new Set(), usedBytes: 0, releasedBytes: 0 };
      this.#pages.set(this.#current.buffer, this.#current);
    }
    return this.#current;
  }
}
