import { afterEach, expect, it } from "vitest";
import { type ScriptedMember, startScriptedMember } from "../test-support/scripted.test-support.ts";

let node: ScriptedMember;
afterEach(() => node.replica.close());

it("an acceptor rejects a request from a later protocol version, and serves the other requests in the same frame", async () => {
  node = await startScriptedMember();
  const responses = node.request(node.b, node.last, { kind: "read", key: "k" }, { unread: [7] });
  await node.clock.settle();
  expect(responses.map((answer) => (answer.kind === "refused" ? answer.why : answer.kind)).toSorted()).toEqual([
    "observed",
    "unknown-message",
  ]);
});
