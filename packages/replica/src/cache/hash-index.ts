/** There are so many tables, which grow one at a time, so that none of them takes long. */
const tablesBits = 10;
const slotsMin = 16;
/** The maximum probe length, which bounds the cost of deliberately colliding keys. */
const stepsMax = 64;

/**
 * The places of things by a hash of 32 bits, which several may share; a place is a number from 1 to 2^32 - 1. It takes 11 to
 * 22 bytes for each, outside the heap.
 */
export class HashIndex {
  /** For each thing its hash and its place, which is 0 where there is none. */
  readonly #tables: Uint32Array[] = Array.from({ length: 2 ** tablesBits }, () => new Uint32Array(0));
  readonly #counts = new Uint32Array(2 ** tablesBits);

  /** The place that matches among those with this hash; 0 if none does. */
  find(hash: number, matches: (place: number) => boolean): number {
    const slots = this.#tables[hash >>> (32 - tablesBits)] as Uint32Array;
    if (slots.length === 0) return 0;
    const mask = slots.length - 1;
    for (let slot = (hash * 2) & mask; ; slot = (slot + 2) & mask) {
      const place = slots[slot + 1] as number;
      if (place === 0 || (slots[slot] === hash && matches(place))) return place;
    }
  }

  has(hash: number, place: number): boolean {
    return this.#slotOf(hash, place) >= 0;
  }

  /** False if it was not taken. */
  add(hash: number, place: number): boolean {
    const table = hash >>> (32 - tablesBits);
    const slots = this.#roomy(table);
    const mask = slots.length - 1;
    let slot = (hash * 2) & mask;
    for (let steps = 0; slots[slot + 1] !== 0; slot = (slot + 2) & mask) if (++steps > stepsMax) return false;
    slots[slot] = hash;
    slots[slot + 1] = place;
    this.#counts[table] = (this.#counts[table] as number) + 1;
    return true;
  }

  /** Something that is there has moved. */
  move(hash: number, from: number, to: number): void {
    const slots = this.#tables[hash >>> (32 - tablesBits)] as Uint32Array;
    slots[this.#slotOf(hash, from) + 1] = to;
  }

  /** Removes something that is there. */
  remove(hash: number, place: number): void {
    const table = hash >>> (32 - tablesBits);
    const slots = this.#tables[table] as Uint32Array;
    const mask = slots.length - 1;
    let free = this.#slotOf(hash, place);
    // Those behind it that were not at their own slot only because this one was taken move up.
    for (let slot = (free + 2) & mask; slots[slot + 1] !== 0; slot = (slot + 2) & mask) {
      const home = ((slots[slot] as number) * 2) & mask;
      if (((slot - home) & mask) < ((slot - free) & mask)) continue;
      slots[free] = slots[slot] as number;
      slots[free + 1] = slots[slot + 1] as number;
      free = slot;
    }
    slots[free + 1] = 0;
    this.#counts[table] = (this.#counts[table] as number) - 1;
  }

  /** -1 if it is not there. */
  #slotOf(hash: number, place: number): number {
    const slots = this.#tables[hash >>> (32 - tablesBits)] as Uint32Array;
    const mask = slots.length - 1;
    for (let slot = (hash * 2) & mask; (slots[slot + 1] ?? 0) !== 0; slot = (slot + 2) & mask) {
      if (slots[slot + 1] === place) return slot;
    }
    return -1;
  }

  /** The table, made larger if less than a quarter of it would be free. */
  #roomy(table: number): Uint32Array {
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

/** A hash of a text, in which every bit depends on every character. */
export function hashOf(text: string): number {
  let hash = 0x811c9dc5;
  for (let index = 0; index < text.length; index++) hash = Math.imul(hash ^ text.charCodeAt(index), 0x01000193);
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return (hash ^ (hash >>> 16)) >>> 0;
}
