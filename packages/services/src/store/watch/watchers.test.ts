import { expect, it } from "vitest";
import { MemoryReplica, memoryStoreNode } from "../../testing/store-nodes.test-support.ts";
import { watchKeys } from "./watch.ts";

it("a node rejects a watch beyond its limit, and accepts one again after another has closed", () => {
  const node = memoryStoreNode(new MemoryReplica());
  const openWatch = () => watchKeys(node, { machine: undefined, name: "a", prefix: "", keysOnly: false, after: "" });
  const first = openWatch();
  while (node.watchers.watches < 100_000) node.watchers.addWatch();
  expect(openWatch).toThrow(expect.objectContaining({ reason: "OVERLOADED" }));
  first.close();
  first.close();
  openWatch();
  expect(openWatch).toThrow("100000 watches");
});
