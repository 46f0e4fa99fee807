import { getEventListeners } from "node:events";
import { status } from "@grpc/grpc-js";
import { useEventLoopClock } from "@quorate/harness/clock";
import { eventually } from "@quorate/harness/wait";
import { beforeEach, describe, expect, it, vi } from "vitest";
import { FakeNode, NodeRejection, neverRespond, findUnusedUrl } from "./fake-node.test-support.ts";
import { connectTo, rejectionOf, startUnresponsiveServer, startFakeNodes } from "./harness.test-support.ts";

beforeEach(useEventLoopClock);

describe("an operation's deadline", () => {
  it("is sent with every call, shortened so that the node's error can arrive in time", async () => {
    const [node] = await startFakeNodes(1);
    const seen: number[] = [];
    const recordDeadline = (_request: never, { deadlineMs }: { readonly deadlineMs: number }): object => {
      seen.push(deadlineMs);
      return {};
    };
    for (const method of ["Put", "Get", "MemberList", "Status"]) node.on[method] = recordDeadline;
    const client = connectTo([node]);
    await client.put("k", "v", { timeoutMs: 4_000 });
    await client.get("k", { timeoutMs: 500 });
    await client.status(node.url, { timeoutMs: 4_000 });
    await eventually(() => expect(seen.length).toBe(5));
    expect(seen.every((ms) => ms > 0 && ms <= 3_500)).toBe(true);
    expect(node.calls.filter((name) => name !== "MemberList")).toEqual(["Status", "Put", "Get", "Status"]);
    const [put] = seen.filter((_ms, index) => node.calls[index] === "Put");
    expect(put).toBeGreaterThan(1_000);
    expect(put).toBeLessThanOrEqual(3_500);
    const [get] = seen.filter((_ms, index) => node.calls[index] === "Get");
    expect(get).toBeLessThanOrEqual(375);
  });

  it("fails the operation with outcome not-applied if it expires before the request is sent", async () => {
    const error = await rejectionOf(connectTo([await startUnresponsiveServer()], { timeoutMs: 200 }).put("k", "v"));
    expect(error).toMatchObject({ reason: "DEADLINE", outcome: "not-applied", retryable: true, code: 4 });
  });

  it("fails the operation with UNREACHABLE if it expires while no endpoint accepts connections", async () => {
    const client = connectTo([await findUnusedUrl(), await findUnusedUrl()], { timeoutMs: 300 });
    const error = await rejectionOf(client.put("k", "v"));
    expect(error).toMatchObject({ reason: "UNREACHABLE", outcome: "not-applied", retryable: true, code: 14 });
    expect(error.message).toMatch(/^no endpoint accepts connections \(\d+ attempts? in \d+ ms\); nothing was applied$/);
  });

  it("fails a write with outcome unknown if it expires after the write was sent", async () => {
    const [node] = await startFakeNodes(1);
    node.on["Put"] = neverRespond;
    const error = await rejectionOf(connectTo([node], { timeoutMs: 300 }).put("k", "v"));
    expect(error).toMatchObject({ reason: "DEADLINE", outcome: "unknown", retryable: false, code: 4 });
  });

  it("fails a read with outcome not-applied if it expires during the read", async () => {
    const [node] = await startFakeNodes(1);
    node.on["Get"] = neverRespond;
    const error = await rejectionOf(connectTo([node], { timeoutMs: 300 }).get("k"));
    expect(error).toMatchObject({ reason: "DEADLINE", outcome: "not-applied", retryable: true });
  });

  it("limits the retries against an overloaded node, which are spaced by a backoff", async () => {
    const [node] = await startFakeNodes(1);
    node.on["Put"] = () => {
      throw new NodeRejection(status.RESOURCE_EXHAUSTED, "OVERLOADED", "not-applied");
    };
    const startedAt = performance.now();
    const error = await rejectionOf(connectTo([node], { timeoutMs: 700 }).put("k", "v"));
    expect(error).toMatchObject({ reason: "OVERLOADED", outcome: "not-applied", retryable: true });
    expect(performance.now() - startedAt).toBeLessThan(1_200);
    expect(node.callCount("Put")).toBeLessThan(15);
  });
});

describe("an operation's AbortSignal", () => {
  const abortReason = new Error("the user left");

  it("prevents any request if it is already aborted", async () => {
    const [node] = await startFakeNodes(1);
    const error = await rejectionOf(connectTo([node]).put("k", "v", { signal: AbortSignal.abort(abortReason) }));
    expect(error).toMatchObject({
      reason: "CANCELLED",
      outcome: "not-applied",
      retryable: false,
      code: 1,
      cause: abortReason,
    });
    expect(node.calls).toEqual([]);
  });

  it("rejects immediately with outcome not-applied if aborted while connecting", async () => {
    const stop = new AbortController();
    const failure = rejectionOf(connectTo([await startUnresponsiveServer()]).put("k", "v", { signal: stop.signal }));
    const firedAt = performance.now();
    stop.abort(abortReason);
    expect(await failure).toMatchObject({ reason: "CANCELLED", outcome: "not-applied", cause: abortReason });
    expect(performance.now() - firedAt).toBeLessThan(900);
  });

  it("gives outcome not-applied if aborted during the liveness check before a write", async () => {
    const [node] = await startFakeNodes(1);
    const stop = new AbortController();
    node.on["Status"] = () => {
      stop.abort(abortReason);
      return neverRespond();
    };
    const error = await rejectionOf(connectTo([node]).put("k", "v", { signal: stop.signal }));
    expect(error).toMatchObject({ reason: "CANCELLED", outcome: "not-applied" });
    expect(node.callCount("Put")).toBe(0);
  });

  it("rejects immediately with outcome not-applied if aborted between two attempts", async () => {
    const [node] = await startFakeNodes(1);
    const stop = new AbortController();
    let firedAt = 0;
    node.on["Put"] = () => {
      const abortNow = (): void => {
        firedAt = performance.now();
        stop.abort(abortReason);
      };
      // By the fifth attempt the backoff is long enough that the signal fires during it.
      if (node.callCount("Put") === 5) setTimeout(abortNow, 100);
      throw new NodeRejection(status.UNAVAILABLE, "NO_QUORUM", "not-applied");
    };
    const error = await rejectionOf(connectTo([node]).put("k", "v", { signal: stop.signal }));
    expect(error).toMatchObject({ reason: "CANCELLED", outcome: "not-applied", cause: abortReason });
    expect(performance.now() - firedAt).toBeLessThan(200);
    expect(node.callCount("Put")).toBe(5);
  });

  it("rejects immediately with outcome unknown if aborted after a write was sent", async () => {
    const [node] = await startFakeNodes(1);
    const stop = new AbortController();
    let firedAt = 0;
    const ended = new Promise<void>((resolve) => {
      node.on["Put"] = async (_request, { cancelled }) => {
        firedAt = performance.now();
        stop.abort(abortReason);
        await cancelled;
        resolve();
        return {};
      };
    });
    // The timeout is long enough that the call cannot expire during the test.
    const client = connectTo([node], { timeoutMs: 60_000 });
    const error = await rejectionOf(client.put("k", "v", { signal: stop.signal }));
    expect(error).toMatchObject({ reason: "CANCELLED", outcome: "unknown", retryable: false, cause: abortReason });
    expect(performance.now() - firedAt).toBeLessThan(900);
    // Only a unary call is cancelled on the node. A session stays open.
    if (!FakeNode.hasSessions) await ended;
  });

  it("fails a read with outcome not-applied if aborted during the read", async () => {
    const [node] = await startFakeNodes(1);
    const stop = new AbortController();
    node.on["Get"] = () => {
      stop.abort(abortReason);
      return neverRespond();
    };
    const error = await rejectionOf(connectTo([node]).get("k", { signal: stop.signal }));
    expect(error).toMatchObject({ reason: "CANCELLED", outcome: "not-applied" });
  });

  it.each([
    ["from an AbortController", () => new AbortController().signal],
    ["from AbortSignal.timeout", () => AbortSignal.timeout(60_000)],
    ["from AbortSignal.any", () => AbortSignal.any([new AbortController().signal, AbortSignal.timeout(60_000)])],
  ])("%s gets one listener for all operations that share it, and none once they finish", async (_, make) => {
    const [node] = await startFakeNodes(1);
    const client = connectTo([node]);
    const signal = make();
    const added = vi.spyOn(signal, "addEventListener");
    const most = { listeners: 0 };
    node.on["Get"] = () => {
      most.listeners = Math.max(most.listeners, getEventListeners(signal, "abort").length);
      return {};
    };
    const sendRequests = (): Promise<unknown> =>
      Promise.all([client.get("k", { signal }), client.status(node.url, { signal })]);
    // The first round waits for a connection, and later rounds reuse it.
    for (let round = 0; round < 3; round++) await Promise.all(Array.from({ length: 20 }, sendRequests));
    expect([most.listeners, getEventListeners(signal, "abort").length]).toEqual([1, 0]);
    expect(added).toHaveBeenCalled();
  });

  it("cancels all operations that share it, and no others", async () => {
    const [node] = await startFakeNodes(1);
    const client = connectTo([node]);
    await client.get("k");
    node.on["Get"] = neverRespond;
    const stop = new AbortController();
    const [shared, other] = [AbortSignal.any([stop.signal]), new AbortController()];
    const ended = Promise.all(Array.from({ length: 20 }, () => rejectionOf(client.get("k", { signal: shared }))));
    const alone = rejectionOf(client.get("k", { signal: other.signal, timeoutMs: 60_000 }));
    stop.abort(abortReason);
    for (const error of await ended) expect(error).toMatchObject({ reason: "CANCELLED", cause: abortReason });
    other.abort("later");
    expect(await alone).toMatchObject({ reason: "CANCELLED", cause: "later" });
  });
});

describe("closing the client", () => {
  it("rejects operations in flight, with outcome not-applied if unsent and unknown if sent", async () => {
    const [node] = await startFakeNodes(1);
    const client = connectTo([node]);
    node.on["Put"] = () => {
      client.close();
      return neverRespond();
    };
    const waiting = connectTo([await startUnresponsiveServer()]);
    const unsent = rejectionOf(waiting.put("k", "v"));
    waiting.close();
    expect(await unsent).toMatchObject({ reason: "CLIENT_CLOSED", outcome: "not-applied" });
    expect(await rejectionOf(client.put("k", "v"))).toMatchObject({ reason: "CLIENT_CLOSED", outcome: "unknown" });
  });

  it("rejects all later operations, and is idempotent", async () => {
    const [node] = await startFakeNodes(1);
    const client = connectTo([node]);
    await client.put("k", "v");
    client.close();
    client.close();
    for (const call of [client.put("k", "v"), client.get("k"), client.members(), client.status(node.url)]) {
      expect(await rejectionOf(call)).toMatchObject({ reason: "CLIENT_CLOSED", outcome: "not-applied" });
    }
  });

  it("closes all connections, so that a node can shut down gracefully", async () => {
    const [node] = await startFakeNodes(1);
    const client = connectTo([node]);
    await client.put("k", "v");
    client.close();
    await node.stop();
  });
});
