import { type ClientDuplexStream, Server, credentials, status } from "@grpc/grpc-js";
import { eventually, settledValue } from "@quorate/harness/wait";
import { defineMachine } from "@quorate/machine";
import { type WatchCreate, type WatchRequest, type WatchResponseReceived, clients } from "@quorate/protos/contract";
import { OperationError } from "@quorate/replica";
import { ManualClock } from "@quorate/services/store/base/manual-clock.test-support";
import { realClock } from "@quorate/services/testing/platform.test-support";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { MemoryReplica, memoryNode } from "@quorate/services/testing/memory-node.test-support";
import { execute } from "@quorate/services/actors/instances/execute";
import { putKey } from "@quorate/services/store/kv/kv";
import { RpcServer } from "@quorate/services/api/rpc/server";
import { addMethods } from "./adapter.ts";
import type { RequestContext } from "@quorate/services/assembly/services";
import { bindFreePort } from "./server.test-support.ts";

const noDeadline = Number.POSITIVE_INFINITY;

const counter = defineMachine({
  name: "counter",
  initial: { count: 0 },
  transitions: { add: { apply: ({ count }) => ({ state: { count: count + 1 } }) } },
});

/** A watch client that uses the generated codec, as any gRPC library would. */
class WatchClient {
  readonly stream: ClientDuplexStream<WatchRequest, WatchResponseReceived>;
  readonly messages: WatchResponseReceived[] = [];
  readonly ended: Promise<{ readonly code: number }>;

  constructor(stream: ClientDuplexStream<WatchRequest, WatchResponseReceived>) {
    this.stream = stream;
    stream.on("data", (message: WatchResponseReceived) => this.messages.push(message));
    stream.on("error", () => undefined);
    this.ended = new Promise((resolve) => stream.on("status", resolve));
  }

  watch(create: WatchCreate): void {
    this.stream.write({ create });
  }

  /** Returns the events of one watch as text, such as "PUT a=1" or "SYNCED". */
  eventsOf(id: number): readonly string[] {
    const events = this.messages.flatMap(({ watches }) => watches.filter((one) => one.id === id));
    return events.flatMap(({ events, error }) => [
      ...events.map(({ kind, key, value }) => `${kind} ${key}${value.length > 0 ? `=${value.toString()}` : ""}`.trim()),
      ...(error === null ? [] : [error.reason]),
    ]);
  }
}

async function startServer(node: RequestContext): Promise<() => WatchClient> {
  const server = new Server();
  addMethods(server, new RpcServer(node));
  const port = await bindFreePort(server);
  const client = new clients.Watch(`127.0.0.1:${port}`, credentials.createInsecure());
  onTestFinished(() => {
    client.close();
    server.forceShutdown();
  });
  return () => new WatchClient(client.watch());
}

describe("a gRPC watch stream", () => {
  it("sends each key or machine watch the current state and then the changes", async () => {
    const node = memoryNode(new MemoryReplica(), { machines: new Map([["counter", counter]]) });
    await putKey(node, "a/1", Buffer.from("one"), noDeadline);
    await execute(node, { machine: "counter", id: "c1", transition: "add", input: undefined }, noDeadline);
    const caller = (await startServer(node))();
    caller.watch({ id: 1, prefix: "a/" });
    caller.watch({ id: 2, key: "b" });
    caller.watch({ id: 3, machine: { name: "counter" } });
    caller.watch({ id: 4, machine: { name: "counter", id: "c2" }, keysOnly: true });
    await eventually(() =>
      expect([1, 2, 3, 4].map((id) => caller.eventsOf(id).at(-1))).toEqual(Array(4).fill("SYNCED")),
    );
    await putKey(node, "a/2", Buffer.from("two"), noDeadline);
    await putKey(node, "b", Buffer.from("bee"), noDeadline);
    await putKey(node, "bb", Buffer.from("no"), noDeadline);
    await execute(node, { machine: "counter", id: "c2", transition: "add", input: undefined }, noDeadline);
    await eventually(() => expect(caller.eventsOf(4)).toEqual(["SYNCED", "PUT c2"]));
    expect(caller.eventsOf(1)).toEqual(["PUT a/1=one", "SYNCED", "PUT a/2=two"]);
    expect(caller.eventsOf(2)).toEqual(["SYNCED", "PUT b=bee"]);
    expect(caller.eventsOf(3)).toEqual(['PUT c1={"count":1}', "SYNCED", 'PUT c2={"count":1}']);
    expect(caller.messages.every(({ header }) => header?.member === "n1")).toBe(true);
    expect([node.watchers.streams, node.watchers.watches]).toEqual([1, 4]);
  });

  it("ends a cancelled or invalid watch without affecting the others", async () => {
    const node = memoryNode(new MemoryReplica());
    const caller = (await startServer(node))();
    caller.watch({ id: 1, prefix: "" });
    caller.watch({ id: 2, key: "a" });
    caller.watch({ id: 3, key: "" });
    caller.watch({ id: 4 });
    caller.watch({ id: 5, machine: { name: "nobody" } });
    caller.stream.write({ cancel: 2 });
    caller.stream.write({ progress: 1 });
    await eventually(() => expect(caller.eventsOf(1)).toEqual(["SYNCED", "PROGRESS"]));
    await putKey(node, "a", Buffer.from("1"), noDeadline);
    await eventually(() => expect(caller.eventsOf(1)).toContain("PUT a=1"));
    expect(caller.eventsOf(2)).not.toContain("PUT a=1");
    expect([3, 4, 5].map((id) => caller.eventsOf(id))).toEqual([
      ["INVALID_ARGUMENT"],
      ["INVALID_ARGUMENT"],
      ["UNKNOWN_MACHINE"],
    ]);
    expect(node.watchers.watches).toBe(1);
  });

  it("sends a heartbeat immediately and then every second while idle", async () => {
    const timers = new ManualClock();
    const after = vi.fn<typeof timers.after>(timers.after);
    const caller = (await startServer(memoryNode(new MemoryReplica(), { clock: { ...realClock, after } })))();
    for (const count of [1, 2, 3]) {
      await eventually(() => expect(caller.messages).toHaveLength(count));
      expect(after).toHaveBeenLastCalledWith(1_000, expect.any(Function));
      await timers.advance(1_000);
    }
    expect(caller.messages.every(({ watches }) => watches.length === 0)).toBe(true);
  });

  it("stays open after the client half-closes, and ends with its last watch", async () => {
    const replica = new MemoryReplica();
    const node = memoryNode(replica);
    const caller = (await startServer(node))();
    caller.watch({ id: 1, key: "a" });
    caller.stream.end();
    await eventually(() => expect(caller.eventsOf(1)).toEqual(["SYNCED"]));
    await putKey(node, "a", Buffer.from("1"), noDeadline);
    await eventually(() => expect(caller.eventsOf(1)).toEqual(["SYNCED", "PUT a=1"]));
    const watch = replica.watch.bind(replica);
    replica.watch = (query) => ({
      ...watch(query),
      next: () => Promise.reject(new OperationError("NOT_A_MEMBER", "not-applied", "gone")),
    });
    const other = (await startServer(node))();
    other.watch({ id: 1, key: "a" });
    other.stream.end();
    expect(await other.ended).toMatchObject({ code: status.OK });
    expect(other.eventsOf(1)).toEqual(["NOT_A_MEMBER"]);
  });

  it("ends with OK and a draining flag when the node drains, and releases the watches of a client that cancels", async () => {
    const node = memoryNode(new MemoryReplica());
    const call = await startServer(node);
    const [one, other] = [call(), call()];
    for (const caller of [one, other]) caller.watch({ id: 1, prefix: "" });
    await eventually(() => expect(node.watchers.watches).toBe(2));
    other.stream.cancel();
    await eventually(() => expect(node.watchers.watches).toBe(1));
    node.watchers.drain();
    expect(await one.ended).toMatchObject({ code: status.OK });
    expect(one.messages.at(-1)?.draining).toBe(true);
    expect([node.watchers.streams, node.watchers.watches]).toEqual([0, 0]);
    expect(await call().ended).toMatchObject({ code: status.OK });
  });

  it("is drained, and new streams fail with UNAVAILABLE, while the node cannot reach a quorum", async () => {
    const node = memoryNode(new MemoryReplica());
    const call = await startServer(node);
    const caller = call();
    await eventually(() => expect(caller.messages).not.toEqual([]));
    for (const now of [0, 5_000]) node.watchers.recordQuorum(false, now);
    expect(await caller.ended).toMatchObject({ code: status.OK });
    expect(caller.messages.at(-1)?.draining).toBe(true);
    expect(await call().ended).toMatchObject({ code: status.UNAVAILABLE });
  });

  it("applies backpressure when the client stops reading", async () => {
    const replica = new MemoryReplica();
    const node = memoryNode(replica);
    const watch = replica.watch.bind(replica);
    const current = { payload: Buffer.alloc(1024 * 1024), revision: "r", version: 1 };
    let taken = 0;
    replica.watch = (query) => ({
      ...watch(query),
      next: async () => {
        await query.waitForSpace?.();
        return [{ kind: "put", key: `kv/${taken++}`, current, position: "p" }];
      },
    });
    const caller = (await startServer(node))();
    caller.stream.pause();
    caller.watch({ id: 1, prefix: "" });
    await eventually(() => expect(taken).toBeGreaterThan(4));
    // Wait until the node stops pulling events.
    const before = await settledValue(() => taken);
    expect(taken).toBeLessThan(60);
    caller.stream.resume();
    await eventually(() => expect(taken).toBeGreaterThan(before + 10));
  });
});
