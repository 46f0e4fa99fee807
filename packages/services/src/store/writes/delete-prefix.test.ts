import { Links } from "@quorate/replica/test-support/links.test-support";
import { expect, it } from "vitest";
import { type StoreNode, startStoreCluster } from "../../testing/store-nodes.test-support.ts";
import { parseCursor } from "../kv/list-cursor.ts";
import { deadlineOf, read, write } from "../leases/keys.test-support.ts";
import { deleteKey } from "../kv/kv.ts";
import { deletePrefix } from "./delete-prefix.ts";
import { formatDeletionCursor } from "./deletion-cursor.ts";

const value = Buffer.alloc(200_000);

async function deleteAll(node: StoreNode, prefix: string): Promise<number> {
  for (let [deleted, after] = [0, ""]; ;) {
    const page = await deletePrefix(node, { prefix, all: false, after }, deadlineOf(node));
    [deleted, after] = [deleted + page.deleted, page.next];
    if (after === "") return deleted;
  }
}

const keysOf = (prefix: string, length: number): string[] => Array.from({ length }, (_, at) => prefix + (1_000 + at));

it.each([
  ["the node that wrote the keys", "n1", 150],
  ["another node, to which the promises carry the values", "n2", 1_300],
])("a deletion through %s leaves a link of 1 Mbit/s usable", async (_, via, bytesPerKeyMax) => {
  const links = new Links();
  const cluster = await startStoreCluster(["n1", "n2", "n3"], { transport: links.transport });
  await Promise.all(keysOf("q/", 500).map((key) => write(cluster.node("n1"), key, { value: Buffer.alloc(1_000) })));
  await cluster.sleep(2_000);
  Object.assign(links, { bytesPerMs: 125, roundTripMs: 10, sentBytes: 0 });
  const node = cluster.node(via);
  const progress = { isDone: false, slowestMs: 0 };
  const deleting = Promise.allSettled([deleteAll(node, "q/")]).finally(() => (progress.isDone = true));
  while (!progress.isDone) {
    const startedAtMs = cluster.now();
    await write(node, "other");
    progress.slowestMs = Math.max(progress.slowestMs, cluster.now() - startedAtMs);
  }
  expect(await deleting).toEqual([{ status: "fulfilled", value: 500 }]);
  expect(links.sentBytes).toBeLessThan(2 * 500 * bytesPerKeyMax);
  expect(progress.slowestMs).toBeLessThan(1_000);
});

it("R82: a deletion finds the keys between more tombstones than one call can scan", async () => {
  const links = new Links();
  const cluster = await startStoreCluster(["n1", "n2", "n3"], { transport: links.transport });
  const node = cluster.node("n1");
  // Tombstones are collected only while every member answers.
  await cluster.stop("n3");
  const [dead, live] = [[...keysOf("q/a", 1_000), ...keysOf("q/z", 1_000)], keysOf("q/m", 5)];
  await Promise.all([...dead, ...live].map((key) => write(node, key)));
  await Promise.all(dead.map((key) => deleteKey(node, key, undefined, deadlineOf(node))));
  links.roundTripMs = 400;
  expect(await deleteAll(node, "q/")).toBe(5);
  expect(await Promise.all(live.map((key) => read(node, key)))).toEqual(live.map(() => undefined));
});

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
