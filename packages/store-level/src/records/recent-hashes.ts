import { randomFillSync } from "node:crypto";
import { mixBits } from "@quorate/primitives";

const buckets = 2 ** 15;
const entriesPerBucket = 4;
/** Two words of fingerprint, and the hash. */
const wordsPerEntry = 3;
const keyBytesMax = 2048;

/**
 * Remembers the hashes of about 100,000 recently used records in 1.5 MiB. A Map would hold up the garbage collector on a
 * small heap. Keys are identified by random linear combinations of their bytes. The coefficients are secret, so however
 * two keys are chosen, they have the same fingerprint with a probability of at most 2^-48.
 */
export class RecentHashes {
  readonly #entries = new Int32Array(buckets * entriesPerBucket * wordsPerEntry);
  readonly #coefficients = randomFillSync(new Int32Array(3 * keyBytesMax));
  /** The fingerprint of the key that was looked up last, and the start of its bucket. */
  #first = 0;
  #second = 0;
  #bucket = 0;

  get(key: Buffer): number | undefined {
    const at = key.length > keyBytesMax ? -1 : this.#find(key);
    return at < 0 ? undefined : this.#entries[at + 2];
  }

  set(key: Buffer, hash: number): void {
    if (key.length > keyBytesMax) return;
    const entries = this.#entries;
    let at = this.#find(key);
    if (at < 0) {
      at = this.#bucket;
      // The oldest entry is last.
      entries.copyWithin(at + wordsPerEntry, at, at + (entriesPerBucket - 1) * wordsPerEntry);
      entries[at] = this.#first;
      entries[at + 1] = this.#second;
    }
    entries[at + 2] = hash;
  }

  /** Returns the position of a key's entry, or -1. */
  #find(key: Buffer): number {
    const coefficients = this.#coefficients;
    let first = 0;
    let second = 0;
    let third = 0;
    for (let index = 0; index < key.length; index++) {
      // Adding 1 distinguishes a zero byte from the end of the key.
      const digit = (key[index] as number) + 1;
      first = (first + Math.imul(digit, coefficients[3 * index] as number)) | 0;
      second = (second + Math.imul(digit, coefficients[3 * index + 1] as number)) | 0;
      third = (third + Math.imul(digit, coefficients[3 * index + 2] as number)) | 0;
    }
    this.#first = first;
    this.#second = second;
    this.#bucket = (mixBits(third) % buckets) * entriesPerBucket * wordsPerEntry;
    const entries = this.#entries;
    for (let at = this.#bucket; at < this.#bucket + entriesPerBucket * wordsPerEntry; at += wordsPerEntry) {
      if (entries[at] === first && entries[at + 1] === second) return at;
    }
    return -1;
  }
}
