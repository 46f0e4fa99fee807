import { status } from "@grpc/grpc-js";
import { useEventLoopClock } from "@quorate/harness/clock";
import { eventually } from "@quorate/harness/wait";
import { beforeEach, describe, expect, it } from "vitest";
import { NodeRejection, neverRespond, findUnusedUrl } from "../fake-node.test-support.ts";
import { connectTo, rejectionOf, startUnresponsiveServer, startFakeNodes } from "../harness.test-support.ts";

beforeEach(useEventLoopClock);

/** Returns a handler that rejects its first call and succeeds afterwards. */
function rejectOnce(rejection: NodeRejection): () => object {
  let hasRejected = false;
  return () => {
    if (hasRejected) return { revision: "r", version: 1 };
    hasRejected = true;
    throw rejection;
  };
}

describe("a write", () => {
  it.each([
    ["NO_QUORUM", status.UNAVAILABLE],
    ["NOT_READY", status.UNAVAILABLE],
    ["DRAINING", status.UNAVAILABLE],
    ["NOT_A_MEMBER", status.FAILED_PRECONDITION],
    ["BALLOT_CONFLICT", status.ABORTED],
    ["OVERLOADED", status.RESOURCE_EXHAUSTED],
    ["STALE_EPOCH", status.FAILED_PRECONDITION],
  ])("is retried on another endpoint after %s with outcome not-applied", async (reason, code) => {
    const [first, second] = await startFakeNodes(2);
    first.on["Put"] = () => {
      throw new NodeRejection(code, reason, "not-applied");
    };
    await expect(connectTo([first, second]).put("k", "v")).resolves.toMatchObject({ created: true });
    expect([first.callCount("Put"), second.callCount("Put")]).toEqual([1, 1]);
  });

  it("is retried on the same endpoint if there is no other", async () => {
    const [node] = await startFakeNodes(1);
    node.on["Put"] = rejectOnce(new NodeRejection(status.UNAVAILABLE, "NO_QUORUM", "not-applied"));
    await expect(connectTo([node]).put("k", "v")).resolves.toMatchObject({ revision: "r" });
    expect(node.callCount("Put")).toBe(2);
  });

  it.each<[string, number, string | undefined]>([
    ["NO_QUORUM", status.UNAVAILABLE, "unknown"],
    ["NO_QUORUM", status.UNAVAILABLE, undefined],
    ["OUTCOME_UNKNOWN", status.UNKNOWN, "unknown"],
    ["INTERNAL", status.INTERNAL, "unknown"],
    ["DRAINING", status.UNAVAILABLE, "something new"],
  ])("is not retried after %s with code %i and outcome %s", async (reason, code, outcome) => {
    const [first, second] = await startFakeNodes(2);
    first.on["Put"] = () => {
      throw new NodeRejection(code, reason, outcome);
    };
    const error = await rejectionOf(connectTo([first, second]).put("k", "v"));
    expect(error).toMatchObject({ reason, outcome: "unknown", retryable: false, code });
    expect([first.callCount("Put"), second.callCount("Put")]).toEqual([1, 0]);
  });

  it.each([
    ["REVISION_MISMATCH", status.FAILED_PRECONDITION],
    ["KEY_EXISTS", status.ALREADY_EXISTS],
    ["INVALID_ARGUMENT", status.INVALID_ARGUMENT],
    ["REJECTED_BY_TRANSITION", status.FAILED_PRECONDITION],
    ["RECONFIG_IN_PROGRESS", status.ABORTED],
  ])("fails with %s and the error's metadata, without a retry", async (reason, code) => {
    const [first, second] = await startFakeNodes(2);
    first.on["CompareAndSet"] = () => {
      throw new NodeRejection(code, reason, "not-applied", { current: "r7" });
    };
    const error = await rejectionOf(connectTo([first, second]).compareAndSet("k", { absent: true }, "v"));
    expect(error).toMatchObject({ reason, outcome: "not-applied", retryable: false, code });
    expect(error.metadata).toEqual({ current: "r7" });
    expect(second.callCount("CompareAndSet")).toBe(0);
  });

  it("reports outcome applied if the node's error says so", async () => {
    const [node] = await startFakeNodes(1);
    node.on["Put"] = () => {
      throw new NodeRejection(status.INTERNAL, "INTERNAL", "applied");
    };
    expect(await rejectionOf(connectTo([node]).put("k", "v"))).toMatchObject({ outcome: "applied", retryable: false });
  });

  it("has an unknown outcome, and is not sent elsewhere, when its connection breaks in flight", async () => {
    const [first, second] = await startFakeNodes(2);
    first.on["Put"] = () => {
      first.kill();
      return {};
    };
    const error = await rejectionOf(connectTo([first, second]).put("k", "v"));
    expect(error).toMatchObject({ reason: "OUTCOME_UNKNOWN", outcome: "unknown", retryable: false });
    expect(second.callCount("Put")).toBe(0);
  });

  it.each([status.UNAVAILABLE, status.UNKNOWN, status.CANCELLED, status.ABORTED, status.RESOURCE_EXHAUSTED])(
    "has an unknown outcome after gRPC status %i without quorate's trailers",
    async (code) => {
      const [first, second] = await startFakeNodes(2);
      first.on["Put"] = () => {
        throw new NodeRejection(code);
      };
      const error = await rejectionOf(connectTo([first, second]).put("k", "v"));
      expect(error).toMatchObject({ reason: "OUTCOME_UNKNOWN", outcome: "unknown", code });
      expect(second.callCount("Put")).toBe(0);
    },
  );

  it.each([status.UNIMPLEMENTED, status.UNAUTHENTICATED, status.PERMISSION_DENIED])(
    "is not-applied after gRPC status %i without trailers, which rejects a call before it runs",
    async (code) => {
      const [node] = await startFakeNodes(1);
      node.on["Put"] = () => {
        throw new NodeRejection(code);
      };
      const error = await rejectionOf(connectTo([node]).put("k", "v"));
      expect(error).toMatchObject({ reason: status[code], outcome: "not-applied", retryable: false });
    },
  );

  it("skips endpoints that refuse connections", async () => {
    const [node] = await startFakeNodes(1);
    await expect(connectTo([await findUnusedUrl(), await findUnusedUrl(), node]).put("k", "v")).resolves.toBeDefined();
  });

  it("waits for a node that starts listening before the deadline", async () => {
    const [node] = await startFakeNodes(1);
    node.kill();
    const put = connectTo([node]).put("k", "v");
    await node.restart();
    await expect(put).resolves.toMatchObject({ created: true });
  });

  it("never fails during a graceful rolling restart", async () => {
    const all = await startFakeNodes(3);
    const client = connectTo(all);
    let written = 0;
    let rolling = true;
    const write = async (writer: number): Promise<void> => {
      while (rolling) {
        await client.put(`k${writer}`, String(written));
        written++;
      }
    };
    const writers = Promise.all([0, 1, 2, 3].map(write));
    for (const node of [...all, ...all]) {
      const before = written;
      await eventually(() => expect(written).toBeGreaterThan(before + 20));
      await node.stop();
      await eventually(() => expect(written).toBeGreaterThan(before + 40));
      await node.restart();
    }
    rolling = false;
    await expect(writers).resolves.toBeDefined();
  });

  it("reports the node's last error on timeout, and is not resent just before the deadline", async () => {
    const [node] = await startFakeNodes(1);
    node.on["Put"] = async (_request, { deadlineMs }) => {
      if (node.callCount("Put") > 1) return neverRespond();
      await new Promise((resolve) => setTimeout(resolve, deadlineMs - 300));
      throw new NodeRejection(status.UNAVAILABLE, "NO_QUORUM", "not-applied", { answered: "1" });
    };
    const error = await rejectionOf(connectTo([node], { timeoutMs: 5_000 }).put("k", "v"));
    expect(error).toMatchObject({ reason: "NO_QUORUM", outcome: "not-applied", retryable: true });
    expect(error.metadata).toEqual({ answered: "1" });
    expect(error.message).toMatch(/gave up after 1 attempt in/);
    expect(node.callCount("Put")).toBe(1);
  });

  it("reports a node's error in preference to a later timeout on another node", async () => {
    const [node] = await startFakeNodes(1);
    node.on["Put"] = () => {
      throw new NodeRejection(status.UNAVAILABLE, "NO_QUORUM", "not-applied");
    };
    const error = await rejectionOf(
      connectTo([node, await startUnresponsiveServer()], { timeoutMs: 600 }).put("k", "v"),
    );
    expect(error).toMatchObject({ reason: "NO_QUORUM", outcome: "not-applied" });
  });

  it("fails with an error message that has the node's message and URL, but not the operation's name", async () => {
    const [node] = await startFakeNodes(1);
    node.on["Put"] = () => {
      throw new NodeRejection(status.ALREADY_EXISTS, "KEY_EXISTS", "not-applied");
    };
    const { message } = await rejectionOf(connectTo([node]).put("k", "v"));
    expect(message).toBe(`refused with KEY_EXISTS (from ${node.url})`);
  });
});

describe("a read", () => {
  it.each([
    ["UNAVAILABLE without trailers", new NodeRejection(status.UNAVAILABLE)],
    ["UNKNOWN without trailers", new NodeRejection(status.UNKNOWN)],
    ["INTERNAL without trailers, as from a broken stream", new NodeRejection(status.INTERNAL)],
    ["OUTCOME_UNKNOWN", new NodeRejection(status.UNKNOWN, "OUTCOME_UNKNOWN", "unknown")],
    ["NO_QUORUM", new NodeRejection(status.UNAVAILABLE, "NO_QUORUM", "not-applied")],
    ["OVERLOADED", new NodeRejection(status.RESOURCE_EXHAUSTED, "OVERLOADED", "not-applied")],
  ])("is retried on another endpoint after %s", async (_name, rejection) => {
    const [first, second] = await startFakeNodes(2);
    for (const method of ["Get", "Machine.Get", "MemberList"]) {
      first.on[method] = () => {
        throw rejection;
      };
    }
    second.on["Machine.Get"] = () => ({ stateJson: "1", revision: "", version: 0 });
    const client = connectTo([first, second]);
    await expect(client.get("k")).resolves.toBeUndefined();
    await expect(connectTo([first, second]).machine("m", "1").get()).resolves.toMatchObject({ state: 1 });
    await expect(connectTo([first, second]).members()).resolves.toMatchObject({ epoch: 1 });
  });

  it("is retried on another endpoint if its connection breaks in flight", async () => {
    const [first, second] = await startFakeNodes(2);
    first.on["Get"] = () => {
      first.kill();
      return {};
    };
    await expect(connectTo([first, second]).get("k")).resolves.toBeUndefined();
    expect(second.callCount("Get")).toBe(1);
  });

  it("fails as not-applied, without a retry, after a non-retryable error", async () => {
    const [first, second] = await startFakeNodes(2);
    first.on["Get"] = () => {
      throw new NodeRejection(status.DATA_LOSS, "CORRUPT", "unknown");
    };
    const error = await rejectionOf(connectTo([first, second]).get("k"));
    expect(error).toMatchObject({ reason: "CORRUPT", outcome: "not-applied", code: status.DATA_LOSS });
    expect(second.callCount("Get")).toBe(0);
  });

  it("reports a node's earlier error if its retries time out", async () => {
    const [node] = await startFakeNodes(1);
    node.on["Get"] = () => {
      if (node.callCount("Get") > 1) return neverRespond();
      throw new NodeRejection(status.UNAVAILABLE, "NO_QUORUM", "not-applied");
    };
    const error = await rejectionOf(connectTo([node], { timeoutMs: 1_000 }).get("k"));
    expect(node.callCount("Get")).toBeGreaterThan(1);
    expect(error).toMatchObject({ reason: "NO_QUORUM", outcome: "not-applied", retryable: true });
  });

  it("reports a node's earlier error if the connection breaks on its retries", async () => {
    const [node] = await startFakeNodes(1);
    node.on["Get"] = () => {
      const first = node.callCount("Get") === 1;
      throw first
        ? new NodeRejection(status.UNAVAILABLE, "NO_QUORUM", "not-applied")
        : new NodeRejection(status.UNAVAILABLE);
    };
    const error = await rejectionOf(connectTo([node], { timeoutMs: 500 }).get("k"));
    expect(node.callCount("Get")).toBeGreaterThan(1);
    expect(error).toMatchObject({ reason: "NO_QUORUM" });
  });
});
