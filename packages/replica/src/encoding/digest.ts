import { mixBits } from "@quorate/primitives";
import type { Ballot, Register } from "@quorate/synod";
import type { StorePage } from "../api/ports.ts";
import { isTombstone } from "./envelope.ts";

/**
 * Whether a register has a value that clients can see, and not just a promise or a tombstone. Those two are left to
 * garbage collection (R14).
 */
export function isLive({ value }: Register): boolean {
  return value !== undefined && !isTombstone(value);
}

/**
 * A 53-bit digest of the keys and accepted ballots of the live registers. A ballot identifies its value (R15), so
 * values are not hashed. Members compare digests, so the algorithm is part of the peer protocol.
 */
export function digestOf(entries: StorePage["entries"]): number {
  const hash = new Hash();
  for (const [key, register] of entries) if (isLive(register)) hash.keyAndBallot(key, register.accepted);
  return hash.digest;
}

/** A multiplicative hash with two 32-bit lanes. It detects accidental differences and is not cryptographic. */
class Hash {
  #high = 0x9e3779b9;
  #low = 0x7f4a7c15;

  get digest(): number {
    const high = mixBits(this.#high ^ (this.#low >>> 16));
    const low = mixBits(this.#low ^ (this.#high >>> 13));
    return (high & 0x1fffff) * 2 ** 32 + low;
  }

  /** Adds a length-prefixed string, so that different sequences of strings have different encodings. */
  text(text: string): void {
    this.#addWord(text.length);
    for (let index = 0; index < text.length; index++) this.#addWord(text.charCodeAt(index));
  }

  keyAndBallot(key: string, { epoch, counter, proposer }: Ballot): void {
    this.text(key);
    this.#addNumber(epoch);
    this.#addNumber(counter);
    this.text(proposer);
  }

  #addNumber(value: number): void {
    this.#addWord(value >>> 0);
    this.#addWord(Math.floor(value / 2 ** 32));
  }

  #addWord(word: number): void {
    this.#high = Math.imul(this.#high ^ word, 0x85ebca6b);
    this.#high ^= this.#high >>> 15;
    this.#low = Math.imul(this.#low ^ word, 0xc2b2ae35);
    this.#low ^= this.#low >>> 13;
  }
}

/** Checksums stay below this value, so that any two can be added without losing precision. */
const modulus = 2 ** 52;

/** The checksum of an empty range. It is not 0, which the wire format would omit. */
export const emptySum = 1;

/** A 52-bit hash of a key and its accepted ballot, which also identifies the value (R15). */
export function hashKeyAndBallot(key: string, ballot: Ballot): number {
  const hash = new Hash();
  hash.keyAndBallot(key, ballot);
  return Math.floor(hash.digest / 2);
}

/** Adds a hash to a checksum. Addition is commutative, so a partial range can be summed without its keys. */
export function addToChecksum(sum: number, hash: number): number {
  const result = sum + hash;
  return result >= modulus ? result - modulus : result;
}

/** Returns the checksum of two disjoint ranges together. */
export function joinChecksums(first: number, second: number): number {
  return addToChecksum(addToChecksum(first, second), modulus - emptySum);
}

/** A hash of a key and its revision. Unlike the accepted ballot, the revision changes only with the content. */
export function hashKeyAndRevision(key: string, revision: string): number {
  const hash = new Hash();
  hash.text(key);
  hash.text(revision);
  return Math.floor(hash.digest / 2);
}
