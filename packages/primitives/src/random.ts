/**
 * Returns a Mulberry32 generator of numbers in [0, 1), for non-cryptographic use. It uses the low 32 bits of the seed.
 * Transitions must draw the same numbers on nodes of different releases, so do not change the sequence.
 */
export function createRandom(seed: number): () => number {
  let state = seed;
  return () => {
    state = (state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
  };
}
