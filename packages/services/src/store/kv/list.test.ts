import { describe, expect, it } from "vitest";
import { type StoreNode, startStoreCluster } from "../../testing/store-nodes.test-support.ts";
import { type PageQuery, keyPrefix, listKeys } from "./list.ts";

const keys = ["a", "b", "c"];

/** Starts three nodes whose keys are "old". Each value fills half a page. */
async function startNodes() {
  const cluster = await startStoreCluster(["n1", "n2", "n3"]);
  const [first, second] = [cluster.node("n1"), cluster.node("n2")];
  const writeAll = async (text: string) => {
    const payload = Buffer.from(text.padEnd(600_000));
    for (const key of keys)
      await first.replica().change(keyPrefix + key, () => ({ kind: "write", payload, output: undefined }), Infinity);
  };
  await writeAll("old");
  /** Reads the first page through one node, overwrites all keys, and reads the rest through another. */
  const listAcrossWrites = async (query: Partial<PageQuery>) => {
    let page = await readPage(first, query);
    const entries = [...page.entries];
    await writeAll("new");
    while (page.next !== undefined)
      entries.push(...(page = await readPage(second, { ...query, after: page.next })).entries);
    return entries.map(({ key, value }) => `${key}=${Buffer.from(value).toString().trim()}`).join();
  };
  return { first, second, listAcrossWrites };
}

function readPage(node: StoreNode, query: Partial<PageQuery>) {
  const defaults = { prefix: "", after: "", limit: 0, reverse: false, snapshot: false, mark: "", keysOnly: false };
  return listKeys(node, { ...defaults, ...query }, node.clock.now() + 5_000);
}

describe("a loop over the pages of a list", () => {
  it.each<[Partial<PageQuery>, string]>([
    [{}, "a=old,b=old,c=old"],
    [{ reverse: true }, "c=old,b=old,a=old"],
    [{ limit: 3 }, "a=old,b=old,c=old"],
    [{ limit: 1, snapshot: true }, "a=old,b=old,c=old"],
    [{ limit: 1 }, "a=old,b=new,c=new"],
    [{ noSnapshot: true }, "a=old,b=new,c=new"],
  ])("with %j shows %s", async (query, expected) => {
    expect(await (await startNodes()).listAcrossWrites(query)).toBe(expected);
  });
});
