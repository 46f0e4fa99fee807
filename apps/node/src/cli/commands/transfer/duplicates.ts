import { hash } from "node:crypto";
import { BadRecord, type Position, describePosition } from "./json-records.ts";
import { type Write, quoteKey } from "./mapping.ts";

type Chunks = AsyncIterable<readonly Write[]>;

/**
 * The maximum number of repeated digests to keep. Only one duplicate is reported, so this bounds memory without losing
 * information.
 */
const suspectsMax = 10_000;

/** Throws {@link BadRecord} if two writes have the same key. Needs 8 bytes per key, whatever its length. */
export async function checkDistinctKeys(writes: () => Chunks, countMax: number): Promise<void> {
  const suspects = await findRepeatedDigests(writes(), countMax);
  if (suspects.size === 0) return;
  const seen = new Map<string, Position>();
  for await (const chunk of writes()) {
    for (const { key, position } of chunk.filter((write) => suspects.has(digestOf(write.key)))) {
      const first = seen.get(key);
      if (first !== undefined) {
        const message = `key ${quoteKey(key)} already appears at ${describePosition(first)}`;
        throw new BadRecord(position, message, "remove one of the two entries");
      }
      seen.set(key, position);
    }
  }
}

async function findRepeatedDigests(writes: Chunks, countMax: number): Promise<ReadonlySet<bigint>> {
  const digests = new BigUint64Array(countMax);
  let count = 0;
  for await (const chunk of writes) for (const { key } of chunk) digests[count++] = digestOf(key);
  const repeated = new Set<bigint>();
  let previous: bigint | undefined;
  // oxlint-disable-next-line unicorn/no-array-sort -- a sorted copy would double the memory
  for (const digest of digests.subarray(0, count).sort()) {
    if (digest === previous && repeated.add(digest).size === suspectsMax) break;
    previous = digest;
  }
  return repeated;
}

function digestOf(key: string): bigint {
  return hash("sha256", key, "buffer").readBigUInt64LE();
}
