import { useEventLoopClock } from "@quorate/harness/clock";
import { beforeEach, expect, it } from "vitest";
import { neverRespond } from "../fake-node.test-support.ts";
import { connectTo, rejectionOf, startFakeNodes } from "../harness.test-support.ts";

beforeEach(useEventLoopClock);

it("the client does not resend a write if a session stream that has already returned responses is reset with REFUSED_STREAM", async () => {
  const [first, second] = await startFakeNodes(2);
  const client = connectTo([first, second]);
  await client.put("k", "before");
  first.on["Put"] = () => {
    first.refuseSessions();
    return neverRespond();
  };
  const error = await rejectionOf(client.put("k", "v"));
  expect(error).toMatchObject({ reason: "OUTCOME_UNKNOWN", outcome: "unknown", retryable: false });
  expect([first.callCount("Put"), second.callCount("Put")]).toEqual([2, 0]);
});
