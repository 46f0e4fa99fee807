import { connectLocally } from "@quorate/client/local";
import { eventually, hangMs } from "@quorate/harness/wait";
import { defineMachine } from "@quorate/machine";
import { OperationError } from "@quorate/replica";
import { describe, expect, it } from "vitest";
import { MemoryReplica, memoryNode } from "@quorate/services/testing/memory-node.test-support";
import { createLocalNode } from "./local-node.ts";

const counter = defineMachine({
  name: "counter",
  initial: { count: 0 },
  transitions: { add: { apply: ({ count }) => ({ state: { count: count + 1 } }) } },
});

function setUp() {
  const replica = new MemoryReplica();
  const node = memoryNode(replica, { machines: new Map([[counter.name, counter]]) });
  return { replica, node, ...connectLocally(createLocalNode(node, "http://127.0.0.1:1"), hangMs) };
}

describe("a watch on an embedded node", () => {
  it("delivers key and typed machine events without a connection", async () => {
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
    expect(node.watchers.watches).toBe(0);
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
    own.node.watchers.drain();
    own.close();
    expect(await last).toMatchObject({ done: true });
    const watch = other.client.watch("a");
    await watch.next();
    other.close(new Error("the disk failed"));
    await expect(watch.next()).rejects.toMatchObject({ reason: "CLIENT_CLOSED", cause: new Error("the disk failed") });
  });
});
