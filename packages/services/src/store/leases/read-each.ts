/** The initial, minimum and maximum number of concurrent reads, and the target size of the values that they return. */
const firstReads = 8;
const readsMin = 4;
const readsMax = 64;
const bytesMax = 8 * 1024 * 1024;

/**
 * Reads keys in order, several at a time. Their sizes are unknown, so each group is assumed to have values as large as the
 * one before it.
 */
export async function* readInBatches<Result extends { readonly bytes: number }>(
  keys: readonly string[],
  read: (key: string) => Promise<Result>,
): AsyncGenerator<Result> {
  for (let [from, count] = [0, firstReads]; from < keys.length;) {
    const results = await Promise.all(keys.slice(from, from + count).map(read));
    yield* results;
    from += count;
    const bytes = results.reduce((sum, result) => sum + result.bytes, 1);
    count = Math.max(readsMin, Math.min(readsMax, Math.floor((count * bytesMax) / bytes)));
  }
}
