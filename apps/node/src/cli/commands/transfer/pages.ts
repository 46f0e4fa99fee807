import type { Write } from "./mapping.ts";

/** The writes that one transaction imports. */
export interface Page {
  readonly writes: readonly Write[];
  readonly bytes: number;
}

/** The limit of a transaction, and a size that every node accepts. */
const writesMax = 128;
const bytesMax = 256 * 1024;

/** Groups writes in their order. A large one has a page of its own. */
export async function* toPages(all: AsyncIterable<Write>): AsyncGenerator<Page> {
  let [writes, bytes] = [[] as Write[], 0];
  for await (const write of all) {
    if (writes.length === writesMax || (writes.length > 0 && bytes + write.value.length > bytesMax)) {
      yield { writes, bytes };
      [writes, bytes] = [[], 0];
    }
    writes.push(write);
    bytes += write.value.length;
  }
  if (writes.length > 0) yield { writes, bytes };
}
