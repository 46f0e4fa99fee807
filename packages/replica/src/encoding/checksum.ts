import type { Ballot } from "@quorate/synod";
import { Hash } from "./digest.ts";

/** Checksums stay below this value, so that any two can be added without losing precision. */
const modulus = 2 ** 52;

/** The checksum of an empty range. It is not 0, which the wire format would omit. */
export const emptySum = 1;

/** A 52-bit hash of a key and its accepted ballot, which also identifies the value (R15). */
export function hashKeyAndBallot(key: string, { epoch, counter, proposer }: Ballot): number {
  const hash = new Hash();
  hash.text(key);
  hash.number(epoch);
  hash.number(counter);
  hash.text(proposer);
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
