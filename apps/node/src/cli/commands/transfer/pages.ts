import type { Write } from "./mapping.ts";

/** The writes that one call imports. */
export interface Page {
  readonly writes: readonly Write[];
  readonly bytes: number;
}

/** A size that every node accepts. */
const writesMax = 256;
const bytesMax = 256 * 1024;

/** The limits on concurrent calls that have one key each. */
export const perWrite = { tasksMax: 256, bytesOf: ({ value }: Write): number => value.length };

/** A write counts with the memory of a request, so that four full pages are in flight. */
export const perPage = { tasksMax: 256, bytesOf: ({ bytes, writes }: Page): number => bytes + 8_192 * writes.length };

/** Groups writes in their order. A large one has a page of its own. */
export async function* toPages(chunks: AsyncIterable<readonly Write[]>): AsyncGenerator<Page> {
  let [writes, bytes] = [[] as Write[], 0];
  for await (const chunk of chunks) {
    for (const write of chunk) {
      if (writes.length === writesMax || (writes.length > 0 && bytes + write.value.length > bytesMax)) {
        yield { writes, bytes };
        [writes, bytes] = [[], 0];
      }
      writes.push(write);
      bytes += write.value.length;
    }
  }
  if (writes.length > 0) yield { writes, bytes };
}
