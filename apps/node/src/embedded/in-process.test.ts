import { eventually } from "@quorate/harness/wait";
import { defineMachine } from "@quorate/machine";
import { OperationError } from "@quorate/replica";
import { describe, expect, it } from "vitest";
import { MemoryReplica, memoryNode } from "@quorate/services/testing/memory-node.test-support";
import { connectAsEmbedder } from "./in-process.test-support.ts";

const counter = defineMachine({
  name: "counter",
  initial: { count: 0 },
  transitions: { add: { apply: ({ count }) => ({ state: { count: count + 1 } }) } },
});

function setUp() {
  const replica = new MemoryReplica();
  const node = memoryNode(replica, { machines: new Map([[counter.name, counter]]) });
  return { replica, node, ...connectAsEmbedder(node) };
}

describe("a watch on an embedded node", () => {
  it("delivers key and typed machine events without a socket", async () => {
    const { client, node } = setUp();
    await client.put("a", "one");
    const keys = client.watch({ prefix: "" });
    const counters = client.follow(counter);
    expect((await keys.next()).value).toMatchObject({
      type: "put",
      key: "a",
      value: new Uint8Array(Buffer.from("one")),
    });
    expect((await keys.next()).value).toEqual({ type: "synced" });
    await counters.ready;
    await client.machine(counter, "c1").execute("add");
    await eventually(() => expect(counters.get("c1")?.state.count).toBe(1));
    await client.delete("a");
    expect((await keys.next()).value).toEqual({ type: "delete", key: "a" });
    keys.close();
    counters.close();
    await eventually(() => expect(node.watchers.watches).toBe(0));
  });

  it("resumes after a transient failure without duplicate events", async () => {
    const { client, replica } = setUp();
    await client.put("a", "one");
    const watch = replica.watch.bind(replica);
    let calls = 0;
    replica.watch = (query) => {
      const watched = watch(query);
      const isFirst = calls++ === 0;
      let turn = 0;
      const next = async () => {
        if (isFirst && turn++ > 0) throw new OperationError("NO_QUORUM", "not-applied", "nobody answers");
        return await watched.next();
      };
      return { ...watched, next };
    };
    const keys = client.watch({ prefix: "" });
    await keys.next();
    await keys.next();
    await client.put("b", "two");
    expect((await keys.next()).value).toMatchObject({ key: "b" });
    expect(calls).toBe(2);
  });

  it("ends when the node closes, and rejects with the cause if the node fails", async () => {
    const [own, other] = [setUp(), setUp()];
    const one = own.client.watch("a");
    await one.next();
    const last = one.next();
    await own.drain();
    own.node.watchers.drain();
    expect(await last).toMatchObject({ done: true });
    const watch = other.client.watch("a");
    await watch.next();
    other.close(new Error("the disk failed"));
    await expect(watch.next()).rejects.toMatchObject({ reason: "CLIENT_CLOSED", cause: new Error("the disk failed") });
  });
});

describe("the client of an embedded node that is being closed", () => {
  it("finishes the operations that it has sent, with their retries, and starts no other", async () => {
    const own = setUp();
    const { client, replica } = own;
    // The first write opens the session, so that the next ones take the fast path.
    await client.put("first", "v");
    const change = replica.change.bind(replica);
    let attempts = 0;
    replica.change = (...args) =>
      attempts++ === 0 ? Promise.reject(new OperationError("NO_QUORUM", "not-applied", "once")) : change(...args);
    const sent = client.put("sent", "v");
    const drained = own.drain();
    const late = client.put("late", "v").catch((error: unknown) => error);
    await drained;
    expect([...replica.registers.keys()].filter((key) => key.startsWith("kv/"))).toEqual(["kv/first", "kv/sent"]);
    expect(await sent).toMatchObject({ version: 1 });
    expect(await late).toMatchObject({ reason: "CLIENT_CLOSED", outcome: "not-applied" });
  });
});
