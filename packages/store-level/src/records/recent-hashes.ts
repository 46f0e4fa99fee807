import { randomFillSync } from "node:crypto";
import { mixBits } from "@quorate/primitives";

const buckets = 2 ** 15;
const entriesPerBucket = 4;
/** Two words of fingerprint, and the hash. */
const wordsPerEntry = 3;
const wordsPerBucket = entriesPerBucket * wordsPerEntry;
const keyBytesMax = 2048;

/**
 * Remembers the hashes of about 100,000 recently used records in 1.5 MiB. A Map would hold up the garbage collector on a
 * small heap. Keys are identified by random linear combinations of their bytes. The coefficients are secret, so however
 * two keys are chosen, they have the same fingerprint with a probability of at most 2^-48.
 */
export class RecentHashes {
  readonly #entries = new Int32Array(buckets * wordsPerBucket);
  readonly #coefficients = randomFillSync(new Int32Array(3 * keyBytesMax));

  /** Remembers a key's hash, and returns its previous one if that is known. */
  exchange(key: Buffer, hash: number): number | undefined {
    if (key.length > keyBytesMax) return undefined;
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
    const entries = this.#entries;
    const bucket = (mixBits(third) % buckets) * wordsPerBucket;
    for (let at = bucket; at < bucket + wordsPerBucket; at += wordsPerEntry) {
      if (entries[at] !== first || entries[at + 1] !== second) continue;
      const previous = entries[at + 2];
      entries[at + 2] = hash;
      return previous;
    }
    // The oldest entry is last.
    entries.copyWithin(bucket + wordsPerEntry, bucket, bucket + wordsPerBucket - wordsPerEntry);
    entries[bucket] = first;
    entries[bucket + 1] = second;
    entries[bucket + 2] = hash;
    return undefined;
  }
}
