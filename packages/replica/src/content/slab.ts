/**
 * The size of a slab, from which small byte arrays are cut. Engines give every byte array but the smallest an
 * allocation of its own, outside their heap, which costs more than everything else done with a value of a hundred
 * bytes.
 *
 * A piece keeps its whole slab alive. Slabs are small, and values written together are mostly dropped together.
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
const [kept, passing, given] = [new Slab(), new Slab(), new Slab()];

/**
 * Returns a long-lived copy of `bytes`. It is allocated from a pool, so its underlying buffer is shared with other
 * copies.
 */
export function copyOf(bytes: Uint8Array): Uint8Array {
  return kept.copyOf(bytes);
}

/** Like {@link copyOf}, for a copy that lives no longer than one round or batch. */
export function copyBriefly(bytes: Uint8Array): Uint8Array {
  return passing.copyOf(bytes);
}

/**
 * A copy for a caller. Callers can reach the whole buffer of an array, so this one holds only copies that were given to
 * callers.
 */
export function copyFor(bytes: Uint8Array): Uint8Array {
  return given.copyOf(bytes);
}
