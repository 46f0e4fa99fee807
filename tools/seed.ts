import { randomInt } from "node:crypto";

const defaultSeed = 1;
const seedLimit = 2 ** 31;

/**
 * Returns the seed of all random tests from the SEED variable. It is fixed by default, and newly generated for
 * "random".
 */
export function chooseSeed(text: string | undefined): number {
  if (text === undefined || text === "") return defaultSeed;
  if (text === "random") return randomInt(seedLimit);
  if (/^\d+$/.test(text) && Number(text) < seedLimit) return Number(text);
  throw new RangeError(`SEED must be "random" or an integer from 0 to ${seedLimit - 1}, got ${JSON.stringify(text)}`);
}
