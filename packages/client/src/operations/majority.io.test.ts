import { useEventLoopClock } from "@quorate/harness/clock";
import { beforeEach, expect, it } from "vitest";
import { NodeRejection } from "../fake-node.test-support.ts";
import { connectTo, rejectionOf, startFakeNodes, startUnresponsiveServer } from "../harness.test-support.ts";
import { status } from "../status.ts";

beforeEach(() => useEventLoopClock());

it("a new client follows the majority of its endpoints, and sends nothing else to the first", async () => {
  const nodes = await startFakeNodes(3);
  nodes[0].clusterId = "empty";
  const client = connectTo(nodes);
  await Promise.all([client.put("k", "v"), client.get("k")]);
  expect((await client.members()).clusterId).toBe("c1");
  expect(nodes[0].calls.filter((call) => call !== "Status")).toEqual([]);
});

it("a new client starts although one of its endpoints is silent", async () => {
  const [node] = await startFakeNodes(1);
  await expect(connectTo([node, await startUnresponsiveServer()]).put("k", "v")).resolves.toBeDefined();
});

it("a client whose credentials the majority rejects is not served by the minority", async () => {
  const [open, ...secured] = await startFakeNodes(3);
  open.clusterId = "empty";
  const reject = (): never => {
    throw new NodeRejection(status.UNAUTHENTICATED, "UNAUTHENTICATED", "not-applied");
  };
  for (const node of secured) Object.assign(node.on, { Status: reject, Put: reject });
  expect(await rejectionOf(connectTo([open, ...secured]).put("k", "v"))).toMatchObject({ reason: "UNAUTHENTICATED" });
  expect(open.callCount("Put")).toBe(0);
});

it.each(["get", "put"] as const)("a %s skips an endpoint of another cluster", async (method) => {
  const [foreign, own] = await startFakeNodes(2);
  foreign.clusterId = "empty";
  const client = connectTo([foreign, own], { clusterId: "c1" });
  await (method === "get" ? client.get("k") : client.put("k", "v"));
  expect([foreign.callCount("Put"), own.callCount(method === "get" ? "Get" : "Put")]).toEqual([0, 1]);
});
