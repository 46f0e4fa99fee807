import { expect, it } from "vitest";
import { MemoryReplica, memoryNode } from "../testing/memory-node.test-support.ts";
import { beginWatch } from "./watch.ts";

it("a node rejects a watch beyond its limit, and accepts one again after another has closed", () => {
  const node = memoryNode(new MemoryReplica());
  const openWatch = () => beginWatch(node, { machine: undefined, name: "a", prefix: "", keysOnly: false, after: "" });
  const first = openWatch();
  while (node.watchers.watches < 100_000) node.watchers.begin();
  expect(openWatch).toThrow(expect.objectContaining({ reason: "OVERLOADED" }));
  first.close();
  first.close();
  openWatch();
  expect(openWatch).toThrow("100000 watches");
});
