import { useEventLoopClock } from "@quorate/harness/clock";
import { beforeEach, expect, it } from "vitest";
import { findUnusedUrl } from "../fake-node.test-support.ts";
import { connectTo, rejectionOf } from "../harness.test-support.ts";

beforeEach(useEventLoopClock);

it("a transaction that times out blames its function only if that was not waiting for the cluster", async () => {
  const client = connectTo([await findUnusedUrl()], { timeoutMs: 200 });
  expect(await rejectionOf(client.transaction((tx) => tx.get("k")))).toMatchObject({
    reason: "UNREACHABLE",
    outcome: "not-applied",
  });
  const { message } = await rejectionOf(client.transaction(() => new Promise(() => {})));
  expect(message).toContain("its function did not return");
});
