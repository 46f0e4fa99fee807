import type { Work } from "./healthy-cluster.ts";

const keysOf = (count: number): readonly string[] => Array.from({ length: count }, (_, index) => `k${index}`);

/** A transaction function that rewrites `size` of `count` keys, and computes for `thinkMs`. */
export function rewriteKeys(size: number, count: number, thinkMs = 0, timeoutMs = 10_000): Work {
  return (client, stream, sleep) => {
    const keys = stream.shuffled(keysOf(count)).slice(0, size);
    return client.transaction(
      async (transaction) => {
        await Promise.all(keys.map((key) => transaction.get(key)));
        if (thinkMs > 0) await sleep(thinkMs);
        await Promise.all(keys.map((key) => transaction.put(key, "v")));
      },
      { timeoutMs },
    );
  };
}

const options = { timeoutMs: 30_000 };

/** Calls on ten keys. */
export const transfer: Work = rewriteKeys(2, 10, 0, options.timeoutMs);
export const get: Work = (client, stream) => client.get(stream.pick(keysOf(10)), options);
export const put: Work = (client, stream) => client.put(stream.pick(keysOf(10)), "v", options);
export const snapshot: Work = (client) => client.snapshot(keysOf(10), options);

/** `count` callers that make the same call. */
export const repeat = (count: number, work: Work): Work[] => Array<Work>(count).fill(work);
