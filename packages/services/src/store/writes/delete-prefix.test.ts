import { expect, it } from "vitest";
import { startStoreCluster } from "../../testing/store-nodes.test-support.ts";
import { parseCursor } from "../kv/list-cursor.ts";
import { deadlineOf, read, write } from "../leases/keys.test-support.ts";
import { deletePrefix } from "./delete-prefix.ts";
import { formatDeletionCursor } from "./deletion-cursor.ts";

const value = Buffer.alloc(200_000);

it.each(["", "é ~-".repeat(200)])(
  "R82: a deletion that continues on other nodes ends at the last key that existed when it began (%#)",
  async (stem) => {
    const cluster = await startStoreCluster(["n1", "n2", "n3"]);
    const keyOf = (index: number): string => `q/${stem}${100 + index}`;
    let [written, deleted, calls, after] = [0, 0, 0, ""];
    const append = async (count: number): Promise<void> => {
      for (let left = count; left > 0; left--) await write(cluster.node("n1"), keyOf(written++), { value });
    };
    await append(7);
    do {
      const node = cluster.node(`n${1 + (calls++ % 3)}`);
      const page = await deletePrefix(node, { prefix: "q/", all: false, after }, deadlineOf(node));
      [deleted, after] = [deleted + page.deleted, page.next];
      await append(3);
    } while (after !== "" && calls < 10);
    expect([deleted, calls]).toEqual([7, 4]);
    expect([await read(cluster.node("n1"), keyOf(6)), await read(cluster.node("n1"), keyOf(7))]).toEqual([
      undefined,
      expect.anything(),
    ]);
  },
);

it("a node that knows no end reads the right key from a cursor, or one that is too long", () => {
  expect(parseCursor(formatDeletionCursor("q/", "q/1", "q/9")).after).toBe("q/1");
  expect(parseCursor(formatDeletionCursor("q/", "q/1", `q/${"9".repeat(80)}`)).after.length).toBeGreaterThan(1_024);
});
