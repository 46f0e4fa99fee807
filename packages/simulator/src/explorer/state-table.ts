import { finalizeHash } from "@quorate/primitives";
import type { StateKey } from "./system.ts";

const initialSlots = 1 << 12;
/** The load factor at which the table doubles. */
const loadMax = 0.6;

/**
 * The set of visited states, each stored as a 64-bit hash and its number. States whose hashes collide are treated as
 * one; among 10^7 states, the probability of that is below 10^-5.
 */
export class StateTable {
  #high = new Uint32Array(initialSlots);
  #low = new Uint32Array(initialSlots);
  /** The state's number plus one; zero marks a free slot. */
  #numbers = new Uint32Array(initialSlots);
  #size = 0;

  /** How many states the table holds; the next new one gets this number. */
  get size(): number {
    return this.#size;
  }

  /** Returns the number of the state with this key. If the key is new, adds it and returns -1. */
  findOrAdd(key: StateKey): number {
    const [high, low] = hashOf(key);
    const slot = this.#findSlot(high, low);
    const number = this.#numbers[slot] ?? 0;
    if (number > 0) return number - 1;
    this.#put(slot, high, low, ++this.#size);
    if (this.#size > this.#numbers.length * loadMax) this.#grow();
    return -1;
  }

  #findSlot(high: number, low: number): number {
    const mask = this.#numbers.length - 1;
    let slot = (low ^ (high >>> 7)) & mask;
    while (this.#numbers[slot] !== 0 && (this.#low[slot] !== low || this.#high[slot] !== high)) {
      slot = (slot + 1) & mask;
    }
    return slot;
  }

  #put(slot: number, high: number, low: number, number: number): void {
    this.#high[slot] = high;
    this.#low[slot] = low;
    this.#numbers[slot] = number;
  }

  #grow(): void {
    const [high, low, numbers] = [this.#high, this.#low, this.#numbers];
    const length = numbers.length * 2;
    this.#high = new Uint32Array(length);
    this.#low = new Uint32Array(length);
    this.#numbers = new Uint32Array(length);
    for (const [index, number] of numbers.entries()) {
      if (number === 0) continue;
      const [h, l] = [high[index] ?? 0, low[index] ?? 0];
      this.#put(this.#findSlot(h, l), h, l, number);
    }
  }
}

// Uses two 32-bit lanes with different multipliers, each with a final avalanche step so that similar keys get unrelated
// hashes.

function hashOf(key: StateKey): readonly [high: number, low: number] {
  let [high, low] = [0x9e3779b9, 0x85ebca6b];
  for (let index = 0; index < key.length; index++) {
    const code = typeof key === "string" ? key.charCodeAt(index) : (key[index] ?? 0);
    high = mixHash(high, code, 0x2c1b3c6d);
    low = mixHash(low, code, 0x297a2d39);
  }
  return [finalizeHash(high ^ key.length), finalizeHash(low + key.length)];
}

function mixHash(hash: number, each: number, multiplier: number): number {
  let next = Math.imul(hash ^ each, multiplier);
  next ^= next >>> 15;
  return Math.imul(next, 0x1b873593) + 0x7ed55d16;
}
