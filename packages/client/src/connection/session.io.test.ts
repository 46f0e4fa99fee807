import { useEventLoopClock } from "@quorate/harness/clock";
import { eventually } from "@quorate/harness/wait";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { QuorateError } from "../error.ts";
import { FakeNode, NodeRejection, neverRespond } from "../fake-node.test-support.ts";
import { connectTo, rejectionOf, startFakeNodes } from "../harness.test-support.ts";
import { operationsMax } from "../limits.ts";
import { status } from "../status.ts";

beforeEach(useEventLoopClock);

afterEach(() => {
  FakeNode.hasSessions = true;
});

/** Resolves with the value or the rejection reason of each promise. */
function settleAll(promises: readonly Promise<unknown>[]): Promise<unknown[]> {
  return Promise.all(promises.map((promise) => promise.catch((error: unknown) => error)));
}

function buildArray<Result>(count: number, make: (index: number) => Result): Result[] {
  return Array.from({ length: count }, (_, index) => make(index));
}

describe("a client session (one multiplexed gRPC stream)", () => {
  it("sends all operations of one event loop turn in one message", async () => {
    const [node] = await startFakeNodes(1);
    const client = connectTo([node]);
    await client.put("first", "v");
    node.messages.length = 0;
    await Promise.all(
      buildArray(100, (index) => (index % 2 === 0 ? client.put(`k${index}`, "v") : client.get("first"))),
    );
    expect(node.messages.map(({ requests }) => requests)).toEqual([100]);
    expect(node.sessions.size).toBe(1);
  });

  it("is replaced by unary calls for as long as the node has no memory for it", async () => {
    const [node] = await startFakeNodes(1);
    const client = connectTo([node]);
    node.sessionFailure = new NodeRejection(status.RESOURCE_EXHAUSTED, "OVERLOADED", "not-applied", { limit: "1" });
    for (const value of ["one", "two"]) await client.put("k", value);
    node.sessionFailure = undefined;
    expect(new TextDecoder().decode((await client.get("k"))?.value)).toBe("two");
    expect(node.sessions.size).toBe(1);
  });

  it("limits the message size, and sends a larger operation in its own message", async () => {
    const [node] = await startFakeNodes(1);
    const client = connectTo([node]);
    await client.put("first", "v");
    node.messages.length = 0;
    const sizes = [10, 400, 400, 400, 10, 1_500, 10, 10];
    await Promise.all(sizes.map((size, index) => client.put(`k${index}`, new Uint8Array(size * 1024))));
    expect(node.messages.map(({ requests }) => requests)).toEqual([3, 2, 1, 2]);
    const found = await client.get("k5");
    expect(found && Buffer.alloc(1_500 * 1024).equals(found.value)).toBe(true);
  });

  it("matches responses to callers in any order", async () => {
    const [node] = await startFakeNodes(1);
    const client = connectTo([node]);
    const waiting: (() => void)[] = [];
    node.on["Get"] = async ({ key }: { readonly key: string }) => {
      if (key === "first") return {};
      await new Promise<void>((resolve) => waiting.push(resolve));
      if (key === "k3") throw new NodeRejection(9, "REVISION_MISMATCH", "not-applied");
      return { value: Buffer.from(key), revision: `r-${key}`, version: 1 };
    };
    await client.get("first");
    const all = settleAll(buildArray(6, (index) => client.get(`k${index}`)));
    await eventually(() => expect(waiting).toHaveLength(6));
    for (const go of waiting.toReversed()) go();
    const results = await all;
    for (const [index, result] of results.entries()) {
      if (index === 3) expect(result).toMatchObject({ reason: "REVISION_MISMATCH" });
      else
        expect(result).toEqual({ value: new TextEncoder().encode(`k${index}`), revision: `r-k${index}`, version: 1 });
    }
  });

  it("accepts 10,000 concurrent operations", async () => {
    const [node] = await startFakeNodes(1);
    const client = connectTo([node]);
    await client.put("first", "v");
    const results = await Promise.all(buildArray(10_000, (index) => client.put(`k${index}`, "v")));
    expect(results.every(({ created }) => created)).toBe(true);
    expect(node.values.size).toBe(10_001);
  });

  it("fails writes with an unknown outcome and retries only reads on another node when its stream breaks", async () => {
    const [first, second] = await startFakeNodes(2);
    const client = connectTo([first, second]);
    await client.put("k", "v");
    first.on["Put"] = neverRespond;
    first.on["Get"] = neverRespond;
    const writes = settleAll(buildArray(50, (index) => client.put(`k${index}`, "v")));
    const reads = settleAll(buildArray(50, () => client.get("k")));
    await eventually(() => expect(first.callCount("Get")).toBe(50));
    const brokenAt = performance.now();
    first.kill();
    for (const error of await writes) expect(error).toMatchObject({ reason: "OUTCOME_UNKNOWN", outcome: "unknown" });
    for (const entry of await reads) expect(entry).toMatchObject({ revision: "r-k" });
    expect(performance.now() - brokenAt).toBeLessThan(4_000);
    expect(second.callCount("Put")).toBe(0);
  });

  it("completes sent operations while its node drains, and new operations go to another node", async () => {
    const [first, second] = await startFakeNodes(2);
    const client = connectTo([first, second]);
    await client.put("k", "v");
    const { promise: gate, resolve: respond } = Promise.withResolvers<void>();
    first.on["Put"] = async () => {
      await gate;
      return { revision: "late", version: 2, created: false };
    };
    const sent = Promise.all(buildArray(20, (index) => client.put(`k${index}`, "v")));
    await eventually(() => expect(first.callCount("Put")).toBe(21));
    first.announceDraining();
    await eventually(() => expect(first.sessions.size).toBe(0));
    await Promise.all(buildArray(20, (index) => client.put(`n${index}`, "v")));
    expect([first.callCount("Put"), second.callCount("Put")]).toEqual([21, 20]);
    respond();
    expect((await sent).every(({ revision }) => revision === "late")).toBe(true);
    await client.put("last", "v");
    expect(first.callCount("Put")).toBe(21);
  });

  it("retries pending operations on another node if the node ends the stream with status OK", async () => {
    const [first, second] = await startFakeNodes(2);
    const client = connectTo([first, second]);
    await client.put("k", "v");
    first.on["Put"] = neverRespond;
    const writes = buildArray(10, (index) => client.put(`k${index}`, "v"));
    await eventually(() => expect(first.callCount("Put")).toBe(11));
    for (const session of first.sessions) session.end();
    expect((await Promise.all(writes)).every(({ created }) => created)).toBe(true);
    expect(second.callCount("Put")).toBe(10);
  });

  it("is replaced when a response cannot be decoded", async () => {
    const [node] = await startFakeNodes(1);
    const client = connectTo([node]);
    await client.put("k", "v");
    node.on["Put"] = neverRespond;
    const write = rejectionOf(client.put("k", "w"));
    await eventually(() => expect(node.callCount("Put")).toBe(2));
    for (const session of node.sessions) session.write(Buffer.of(0x12, 0x7f));
    expect(await write).toMatchObject({ outcome: "unknown", message: expect.stringContaining("cannot be read") });
    delete node.on["Put"];
    expect(await client.put("k", "w")).toMatchObject({ created: false });
  });

  it("reports an unknown outcome for a write whose response is empty or of the wrong kind", async () => {
    const [node] = await startFakeNodes(1);
    const client = connectTo([node]);
    node.on["Put"] = neverRespond;
    for (const result of [[], [0x22, 0x00]]) {
      const before = node.callCount("Put");
      const write = rejectionOf(client.put("k", "w"));
      await eventually(() => expect(node.callCount("Put")).toBe(before + 1));
      // Requests are numbered from 1. Respond first with an empty result, then with the result of a delete.
      for (const session of node.sessions) {
        session.write(Buffer.of(0x12, 2 + result.length, 0x08, before + 1, ...result));
      }
      expect(await write).toMatchObject({ outcome: "unknown" });
    }
  });

  it("closes when idle, and reopens on the next operation", async () => {
    const [node] = await startFakeNodes(1);
    const client = connectTo([node]);
    await client.put("k", "v");
    expect(node.sessions.size).toBe(1);
    const usedAt = performance.now();
    await eventually(() => expect(node.sessions.size).toBe(0));
    expect(performance.now() - usedAt).toBeLessThan(5_000);
    expect(await client.get("k")).toMatchObject({ revision: "r-k" });
    expect(node.sessions.size).toBe(1);
  });

  it("stays open while an operation is pending", async () => {
    const [node] = await startFakeNodes(1);
    const client = connectTo([node]);
    await client.put("k", "v");
    const { promise: gate, resolve: respond } = Promise.withResolvers<void>();
    node.on["Put"] = async () => {
      await gate;
      return { revision: "late", version: 2, created: false };
    };
    const write = client.put("k", "w");
    // Longer than the idle timeout of a session.
    await new Promise((resolve) => setTimeout(resolve, 2_300));
    expect(node.sessions.size).toBe(1);
    respond();
    expect(await write).toMatchObject({ revision: "late" });
  });

  it("is not reopened on a node that does not support sessions until that node restarts", async () => {
    FakeNode.hasSessions = false;
    const [node] = await startFakeNodes(1);
    const client = connectTo([node]);
    await client.put("k", "v");
    expect(await client.get("k")).toMatchObject({ revision: "r-k" });
    FakeNode.hasSessions = true;
    await node.restart();
    expect(await client.get("k")).toMatchObject({ revision: "r-k" });
    await client.put("k", "w");
    expect(node.messages.length).toBeGreaterThan(0);
  });

  it("reports unsent operations as not-applied when the node stops reading requests", async () => {
    const [node] = await startFakeNodes(1);
    const client = connectTo([node]);
    await client.put("k", "v");
    for (const session of node.sessions) session.pause();
    const writes = buildArray(60, (index) => client.put(`k${index}`, new Uint8Array(1024 * 1024), { timeoutMs: 700 }));
    const outcomes = (await settleAll(writes)).map((error) => (error as { readonly outcome: unknown }).outcome);
    expect(new Set(outcomes)).toEqual(new Set(["unknown", "not-applied"]));
    for (const session of node.sessions) session.resume();
    // The requests that were sent arrive before this one.
    await client.get("k");
    const applied = outcomes.filter((outcome, index) => outcome === "not-applied" && node.values.has(`k${index}`));
    expect(applied).toEqual([]);
  });

  it("retries unsent writes on another node if its stream breaks", async () => {
    const [first, second] = await startFakeNodes(2);
    const client = connectTo([first, second]);
    await client.put("k", "v");
    for (const session of first.sessions) session.pause();
    const writes = settleAll(buildArray(60, (index) => client.put(`k${index}`, new Uint8Array(1024 * 1024))));
    // The stream fills its send buffer in the next turn of the event loop.
    for (let turn = 0; turn < 2; turn++) await new Promise((resolve) => setImmediate(resolve));
    first.kill();
    const results = await writes;
    const unknown = results.filter((result) => result instanceof QuorateError && result.outcome === "unknown");
    expect(unknown.length).toBeGreaterThan(0);
    expect(second.callCount("Put")).toBe(60 - unknown.length);
    expect(second.callCount("Put")).toBeGreaterThan(20);
  });

  it("does not send an operation whose signal aborts while it is queued", async () => {
    const [node] = await startFakeNodes(1);
    const client = connectTo([node]);
    await client.put("k", "v");
    const stop = new AbortController();
    const write = rejectionOf(client.put("k", "w", { signal: stop.signal }));
    stop.abort();
    expect(await write).toMatchObject({ reason: "CANCELLED", outcome: "not-applied" });
    await client.put("other", "v");
    expect(node.callCount("Put")).toBe(2);
  });

  it("cancels a sent operation immediately when its signal aborts, and ignores the response", async () => {
    const [node] = await startFakeNodes(1);
    const client = connectTo([node]);
    await client.put("k", "v");
    const stop = new AbortController();
    let respond = (): void => {};
    node.on["Put"] = async () => {
      stop.abort();
      await new Promise<void>((resolve) => (respond = resolve));
      return { revision: "late", version: 2, created: false };
    };
    const error = await rejectionOf(client.put("k", "w", { signal: stop.signal }));
    expect(error).toMatchObject({ reason: "CANCELLED", outcome: "unknown" });
    respond();
    expect(await client.get("k")).toMatchObject({ revision: "r-k" });
  });
});

describe("the operations of a client", () => {
  it("are rejected above the concurrency limit, and accepted again below it", async () => {
    const [node] = await startFakeNodes(1);
    const client = connectTo([node], { timeoutMs: 60_000 });
    await client.put("k", "v");
    node.paused = true;
    const stop = new AbortController();
    // Cancelled operations no longer count towards the limit.
    const some = settleAll(buildArray(10, () => client.get("k", { signal: stop.signal })));
    const rest = settleAll(buildArray(operationsMax - 10, () => client.put("k", "v")));
    expect(await rejectionOf(client.put("k", "v"))).toMatchObject({
      reason: "OVERLOADED",
      outcome: "not-applied",
      retryable: true,
    });
    stop.abort();
    await some;
    const again = rejectionOf(client.put("k", "v"));
    client.close();
    expect(await again).toMatchObject({ reason: "CLIENT_CLOSED" });
    await rest;
  });
});
