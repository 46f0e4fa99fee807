import { status } from "@grpc/grpc-js";
import { useEventLoopClock } from "@quorate/harness/clock";
import { beforeEach, expect, it } from "vitest";
import { NodeRejection, neverRespond } from "../fake-node.test-support.ts";
import { connectTo, rejectionOf, startFakeNodes } from "../harness.test-support.ts";

beforeEach(useEventLoopClock);

it("lets the event loop run while a caller repeats an operation that the client itself refuses", async () => {
  const [node] = await startFakeNodes(1);
  const client = connectTo([node]);
  await client.put("k", "before");
  node.on["Get"] = neverRespond;
  node.on["Put"] = () => {
    throw new NodeRejection(status.RESOURCE_EXHAUSTED, "OVERLOADED", "not-applied", {
      lane: "keys",
      retryAfterMs: "250",
    });
  };
  void client.get("k").catch(() => undefined);
  const put = () => rejectionOf(client.put("k", "v", { timeoutMs: 400 }));
  await put();
  let turns = 0;
  setImmediate(() => turns++);
  for (let count = 0; count < 3; count++) expect(await put()).toMatchObject({ reason: "OVERLOADED" });
  expect([turns, node.callCount("Put")]).toEqual([1, 2]);
});
