import type { Cell } from "./cell.ts";
import { keysOf } from "./contenders.ts";
import { takeTurns } from "./throughput.ts";

/** The lengths of lists that are measured. */
export const listedKeys: readonly number[] = [10, 1_000, 100_000];

/** The name of the cell with lists of so many keys. */
export function listId(count: number): string {
  return `list/${count}`;
}

const VALUE_BYTES = 128;
/** A long list takes longer than the usual window, but not longer than this. */
const LAST_MS = 60_000;

/** A client lists all keys with a prefix, again and again; etcd answers a linearizable range. */
export function listCell(count: number): Cell {
  const id = listId(count);
  return {
    id,
    title: `list of ${count} keys of ${VALUE_BYTES} B, sequential`,
    run: (context) =>
      // Without a warm-up, which would end somewhere in a list.
      takeTurns(
        { ...context, warmUpMs: 0, practiceMs: 0 },
        { operation: "all", inFlight: 1, valueBytes: VALUE_BYTES, lastMs: LAST_MS },
        // Nobody writes them again, so it does not matter which of the clients did.
        (contender) =>
          context.arena.named({ prefix: id, count }, VALUE_BYTES, keysOf[contender] === "etcd" ? "etcd" : "session"),
      ),
  };
}
