/**
 * The size of a slab, from which small byte arrays are allocated. JavaScript engines give all but the smallest byte
 * arrays their own off-heap allocation, which costs more than all other processing of a 100-byte value.
 *
 * One array keeps its entire slab alive. Slabs are small, and values that are written together are usually dropped
 * together.
 */
const slabBytes = 2048;

/** Larger arrays get an allocation of their own. */
const pieceBytesMax = slabBytes / 4;

class Slab {
  #bytes = new Uint8Array(0);
  #taken = 0;

  copyOf(bytes: Uint8Array): Uint8Array {
    const { length } = bytes;
    if (length > pieceBytesMax) return new Uint8Array(bytes);
    if (this.#taken + length > this.#bytes.length) {
      this.#bytes = new Uint8Array(slabBytes);
      this.#taken = 0;
    }
    const start = this.#taken;
    this.#taken += length;
    this.#bytes.set(bytes, start);
    return this.#bytes.subarray(start, this.#taken);
  }
}

/** Separate slabs, so that short-lived copies leave no holes between long-lived ones. */
const [longLived, shortLived, callerOwned] = [new Slab(), new Slab(), new Slab()];

/**
 * Returns a long-lived copy of `bytes`. It is allocated from a pool, so its underlying buffer is shared with other
 * copies.
 */
export function copyOf(bytes: Uint8Array): Uint8Array {
  return longLived.copyOf(bytes);
}

/** Like {@link copyOf}, for a copy that lives no longer than one round or batch. */
export function copyShortLived(bytes: Uint8Array): Uint8Array {
  return shortLived.copyOf(bytes);
}

/**
 * Returns a copy to hand to a caller. A caller can access an array's entire buffer, so this slab contains only copies
 * that were handed to callers.
 */
export function copyForCaller(bytes: Uint8Array): Uint8Array {
  return callerOwned.copyOf(bytes);
}
