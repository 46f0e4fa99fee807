import { finalizeHash, fnv1a } from "@quorate/primitives";

/** The index is split into 2^`tablesBits` tables that grow independently, so that no single resize takes long. */
const tablesBits = 10;
const slotsMin = 16;
/** The maximum probe length, which bounds the cost of deliberately colliding keys. */
const probesMax = 64;

/**
 * An open-addressing hash index from 32-bit hashes to entry addresses. Several entries may share a hash. An address is
 * a number from 1 to 2^32 - 1. The index uses 11 to 22 bytes per entry, off the heap.
 */
export class HashIndex {
  /** Each slot holds a hash and an address. The address of an empty slot is 0. */
  readonly #tables: Uint32Array[] = Array.from({ length: 2 ** tablesBits }, () => new Uint32Array(0));
  readonly #counts = new Uint32Array(2 ** tablesBits);

  /** Returns the address with this hash that satisfies `matches`, or 0 if there is none. */
  find(hash: number, matches: (address: number) => boolean): number {
    const slots = this.#tables[hash >>> (32 - tablesBits)] as Uint32Array;
    if (slots.length === 0) return 0;
    const mask = slots.length - 1;
    for (let slot = (hash * 2) & mask; ; slot = (slot + 2) & mask) {
      const address = slots[slot + 1] as number;
      if (address === 0 || (slots[slot] === hash && matches(address))) return address;
    }
  }

  has(hash: number, address: number): boolean {
    return this.#findSlot(hash, address) >= 0;
  }

  /** Adds an entry. Returns false if the probe limit was reached and the entry was not added. */
  add(hash: number, address: number): boolean {
    const table = hash >>> (32 - tablesBits);
    const slots = this.#ensureCapacity(table);
    const mask = slots.length - 1;
    let slot = (hash * 2) & mask;
    for (let steps = 0; slots[slot + 1] !== 0; slot = (slot + 2) & mask) if (++steps > probesMax) return false;
    slots[slot] = hash;
    slots[slot + 1] = address;
    this.#counts[table] = (this.#counts[table] as number) + 1;
    return true;
  }

  /** Updates the address of an existing entry. */
  move(hash: number, from: number, to: number): void {
    const slots = this.#tables[hash >>> (32 - tablesBits)] as Uint32Array;
    slots[this.#findSlot(hash, from) + 1] = to;
  }

  /** Removes an existing entry. */
  remove(hash: number, address: number): void {
    const table = hash >>> (32 - tablesBits);
    const slots = this.#tables[table] as Uint32Array;
    const mask = slots.length - 1;
    let free = this.#findSlot(hash, address);
    // Backward-shift deletion: move up the later entries that were displaced by this one.
    for (let slot = (free + 2) & mask; slots[slot + 1] !== 0; slot = (slot + 2) & mask) {
      const idealSlot = ((slots[slot] as number) * 2) & mask;
      if (((slot - idealSlot) & mask) < ((slot - free) & mask)) continue;
      slots[free] = slots[slot] as number;
      slots[free + 1] = slots[slot + 1] as number;
      free = slot;
    }
    slots[free + 1] = 0;
    this.#counts[table] = (this.#counts[table] as number) - 1;
  }

  /** Returns the slot of an entry, or -1 if it is absent. */
  #findSlot(hash: number, address: number): number {
    const slots = this.#tables[hash >>> (32 - tablesBits)] as Uint32Array;
    const mask = slots.length - 1;
    for (let slot = (hash * 2) & mask; (slots[slot + 1] ?? 0) !== 0; slot = (slot + 2) & mask) {
      if (slots[slot + 1] === address) return slot;
    }
    return -1;
  }

  /** Returns the table, after growing it if one more entry would exceed a load factor of 3/4. */
  #ensureCapacity(table: number): Uint32Array {
    const slots = this.#tables[table] as Uint32Array;
    if (((this.#counts[table] as number) + 1) * 2 <= slots.length * (3 / 4)) return slots;
    const grown = new Uint32Array(Math.max(slotsMin, slots.length * 2));
    const mask = grown.length - 1;
    for (let from = 0; from < slots.length; from += 2) {
      if (slots[from + 1] === 0) continue;
      let slot = ((slots[from] as number) * 2) & mask;
      while (grown[slot + 1] !== 0) slot = (slot + 2) & mask;
      grown[slot] = slots[from] as number;
      grown[slot + 1] = slots[from + 1] as number;
    }
    this.#tables[table] = grown;
    return grown;
  }
}

/** Hashes a string so that every bit of the result depends on every character. */
export function hashString(text: string): number {
  return finalizeHash(fnv1a(text));
}
