import { expect, it } from "vitest";
import { never } from "../fake-node.test-support.ts";
import { clientOf, failureOf, nodes } from "../harness.test-support.ts";

it("does not resend a write if a session stream that has already returned responses is reset with REFUSED_STREAM", async () => {
  const [first, second] = await nodes(2);
  const client = clientOf([first, second]);
  await client.put("k", "before");
  first.on["Put"] = () => {
    first.refuseSessions();
    return never();
  };
  const error = await failureOf(client.put("k", "v"));
  expect(error).toMatchObject({ reason: "OUTCOME_UNKNOWN", outcome: "unknown", retryable: false });
  expect([first.count("Put"), second.count("Put")]).toEqual([2, 0]);
});
