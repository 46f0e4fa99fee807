import { status } from "@grpc/grpc-js";
import { useEventLoopClock } from "@quorate/harness/clock";
import { beforeEach, describe, expect, it, vi } from "vitest";
import { NodeRejection, neverRespond } from "../fake-node.test-support.ts";
import { connectTo, rejectionOf, startFakeNodes } from "../harness.test-support.ts";

beforeEach(useEventLoopClock);

const once = { idempotencyKey: "a" };

describe("R16: the outcome of a write with an idempotency key", () => {
  it("is unknown if one node is down and the other received the write but never responded", async () => {
    const [down, frozen] = await startFakeNodes(2);
    down.kill();
    frozen.on["TxnOnce"] = neverRespond;
    const error = await rejectionOf(connectTo([down, frozen]).put("k", "v", { ...once, timeoutMs: 1_000 }));
    expect(frozen.calls).toContain("TxnOnce");
    expect(error).toMatchObject({ reason: "DEADLINE", outcome: "unknown", retryable: true });
    expect(error.message).not.toContain("nothing was applied");
    expect(error.message).toMatch(/; a retry is safe only with the same idempotency key$/);
  });

  it("is not-applied if it was never sent", async () => {
    const [down] = await startFakeNodes(1);
    down.kill();
    const error = await rejectionOf(connectTo([down]).put("k", "v", { ...once, timeoutMs: 200 }));
    expect(error).toMatchObject({ reason: "UNREACHABLE", outcome: "not-applied" });
  });

  it("is unknown if it is cancelled after it was sent", async () => {
    const [node] = await startFakeNodes(1);
    const cancel = new AbortController();
    node.on["TxnOnce"] = () => {
      cancel.abort();
      return neverRespond();
    };
    const error = await rejectionOf(connectTo([node]).put("k", "v", { ...once, signal: cancel.signal }));
    expect(error).toMatchObject({ reason: "CANCELLED", outcome: "unknown" });
  });

  const lost = new NodeRejection(status.UNAVAILABLE);
  const declined = new NodeRejection(status.UNAVAILABLE, "NO_QUORUM", "not-applied");
  const createRejection = (reason: string, facts = {}) =>
    new NodeRejection(status.FAILED_PRECONDITION, reason, "not-applied", facts);
  const rejected = "REJECTED_BY_TRANSITION";

  it.each([
    [
      "a lost response, then a recorded rejection",
      lost,
      createRejection(rejected, { recorded: "true" }),
      rejected,
      "not-applied",
    ],
    ["a lost response, then an unrecorded rejection", lost, createRejection(rejected), "OUTCOME_UNKNOWN", "unknown"],
    [
      "a lost response, then a revoked permission",
      lost,
      createRejection("PERMISSION_DENIED"),
      "PERMISSION_DENIED",
      "unknown",
    ],
    ["a NO_QUORUM error, then an unrecorded rejection", declined, createRejection(rejected), rejected, "not-applied"],
  ])("is derived from both attempts after %s", async (_, first, second, reason, outcome) => {
    const [node] = await startFakeNodes(1);
    node.on["TxnOnce"] = () => Promise.reject(node.callCount("TxnOnce") === 1 ? first : second);
    const error = await rejectionOf(connectTo([node]).machine("m", "1").execute("t", undefined, once));
    expect(error).toMatchObject({ reason, outcome });
  });

  it("is not-applied on a node of another cluster, which never receives it", async () => {
    const [node] = await startFakeNodes(1);
    const error = await rejectionOf(connectTo([node], { clusterId: "other" }).put("k", "v", once));
    expect(error).toMatchObject({ reason: "CLUSTER_ID_MISMATCH", outcome: "not-applied" });
    expect(node.callCount("TxnOnce")).toBe(0);
  });
});

describe("a write with an idempotency key", () => {
  const applied = { succeeded: true, results: [{ kind: "put", revision: "", version: 1, created: true }] };

  it("shares a session message with concurrent writes", async () => {
    const [node] = await startFakeNodes(1);
    node.on["TxnOnce"] = () => applied;
    node.on["Write"] = () => ({ version: 1 });
    const client = connectTo([node]);
    await client.put("k", "v");
    await Promise.all([client.put("k", "v", once), client.put("k", "v", { idempotencyKey: "b", ttlMs: 1_000 })]);
    expect(node.messages.map(({ requests }) => requests)).toEqual([1, 2]);
  });

  it("gives the next node more time after an attempt has timed out on a slow cluster", async () => {
    const [first, second] = await startFakeNodes(2);
    first.on["TxnOnce"] = () => {
      vi.advanceTimersByTime(900);
      return Promise.reject(new NodeRejection(status.UNAVAILABLE, "NO_QUORUM", "not-applied"));
    };
    second.on["TxnOnce"] = () => {
      vi.advanceTimersByTime(1_500);
      return applied;
    };
    await connectTo([first, second]).put("k", "v", once);
    expect([first.callCount("TxnOnce"), second.callCount("TxnOnce")]).toEqual([1, 1]);
  });

  it("has an unknown outcome if its first attempt on an open session is lost and the retry is denied", async () => {
    const [node] = await startFakeNodes(1);
    const denied = new NodeRejection(status.PERMISSION_DENIED, "PERMISSION_DENIED", "not-applied");
    node.on["TxnOnce"] = () =>
      Promise.reject(node.callCount("TxnOnce") === 1 ? new NodeRejection(status.UNAVAILABLE) : denied);
    const client = connectTo([node]);
    await client.put("k", "v");
    const error = await rejectionOf(client.put("k", "v", once));
    expect(error).toMatchObject({ reason: "PERMISSION_DENIED", outcome: "unknown" });
  });
});

it("a write that cannot honour an idempotency key rejects it", async () => {
  const [node] = await startFakeNodes(1);
  const client = connectTo([node]);
  const options = { idempotencyKey: "k", timeoutMs: undefined };
  const calls = [
    client.leases.grant(1_000, options),
    client.lease(options),
    client.lock("l", options),
    client.failures.retry("f", options),
    client.auth.change({ addToken: "root" }, options),
    client.autopilot.pause(options),
    client.removeMember("n1", options),
    client.abortReconfiguration(options),
  ];
  for (const error of await Promise.all(calls.map(rejectionOf))) expect(error.message).toContain("idempotencyKey");
  expect(node.calls).toEqual([]);
});
