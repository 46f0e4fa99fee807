import { type Cell, VALUE_BYTES } from "./cell.ts";
import { keyOwnerByContender } from "./contenders.ts";
import { measureInterleaved } from "./throughput.ts";

/** The list lengths to measure. */
export const listedKeys: readonly number[] = [10, 1_000, 100_000];

export function listCellId(count: number): string {
  return `list/${count}`;
}

/** The timeout of the last list, which may outlast the measurement window. */
const LAST_MS = 60_000;

/** One client repeatedly lists all keys with a prefix. In etcd this is a linearizable range. */
export function listCell(count: number): Cell {
  const id = listCellId(count);
  return {
    id,
    title: `list of ${count} keys of ${VALUE_BYTES} B, sequential`,
    run: (context) =>
      // No warm-up, because it would end in the middle of a list.
      measureInterleaved(
        { ...context, warmUpMs: 0, jitWarmUpMs: 0 },
        { operation: "all", inFlight: 1, valueBytes: VALUE_BYTES, lastMs: LAST_MS },
        // The keys are never written again, so it does not matter which client wrote them.
        (contender) =>
          context.testbed.preloadNamedKeys(
            { prefix: id, count },
            VALUE_BYTES,
            keyOwnerByContender[contender] === "etcd" ? "etcd" : "session",
          ),
      ),
  };
}
