// @isolated: runs other test files again with a different fake node
import { describe, it } from "vitest";
import { FakeNode } from "../fake-node.test-support.ts";
import { connectTo, rejectionOf, startFakeNodes } from "../harness.test-support.ts";

// Runs these suites again against nodes without sessions, so that every operation is a unary call.
FakeNode.hasSessions = false;

await import("./endpoints.io.test.ts");
await import("../interrupt.io.test.ts");

describe("the deadline of a unary call", () => {
  it("also cancels the call on the node", async () => {
    const [node] = await startFakeNodes(1);
    const ended = new Promise<void>((resolve) => {
      node.on["Put"] = async (_request, { cancelled }) => {
        await cancelled;
        resolve();
        return {};
      };
    });
    await rejectionOf(connectTo([node], { timeoutMs: 300 }).put("k", "v"));
    await ended;
  });
});
