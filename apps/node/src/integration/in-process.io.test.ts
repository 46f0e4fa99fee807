import { connectWith } from "@quorate/client/local";
import { eventually, hangMs } from "@quorate/harness/wait";
import { services } from "@quorate/protos/contract";
import { inProcessConnection } from "@quorate/services/api/rpc/in-process";
import type { CallEvents } from "@quorate/services/cluster/standby/port";
import { RpcServer } from "@quorate/services/api/rpc/server";
import { readHolder } from "@quorate/services/store/locks/lock";
import { describe, expect, it, onTestFinished } from "vitest";
import { startTestServers, tokenOf } from "./interfaces.test-support.ts";

async function setUp(user?: string) {
  const { node, enable } = await startTestServers({ reader: [{ right: "read", on: "kv/", isPrefix: true }] });
  const server = new RpcServer(node);
  const open = () => inProcessConnection(server, { authorization: () => user && `Bearer ${tokenOf(user)}` });
  const transport = { connect: () => ({ ready: Promise.resolve(open()), cancel: () => {} }), diagnose: async () => "" };
  const connection = connectWith(transport, { endpoints: ["http://n1:1"], timeoutMs: hangMs, discovery: false });
  onTestFinished(() => connection.close());
  return { node, enable, open, client: connection.client };
}

function createCallRecorder() {
  const messages: Buffer[] = [];
  const { promise: ended, resolve } = Promise.withResolvers<Parameters<CallEvents["ended"]>[0]>();
  return { messages, ended, events: { message: (bytes: Buffer) => void messages.push(bytes), ended: resolve } };
}

describe("an in-process connection", () => {
  it("completes more concurrent operations than a session's concurrency limit, alongside a watch", async () => {
    const { client } = await setUp();
    const watch = client.watch({ key: "watched" });
    expect((await watch.next()).value).toEqual({ type: "synced" });
    const written = await Promise.all(Array.from({ length: 5_000 }, (_, index) => client.put(`k${index}`, "v")));
    expect(written.every(({ created }) => created)).toBe(true);
    await client.put("watched", "v");
    expect((await watch.next()).value).toMatchObject({ type: "put", key: "watched" });
    watch.close();
  });

  it("has the permissions of its token", async () => {
    const { client, enable } = await setUp("reader");
    await enable();
    await expect(client.get("k")).resolves.toBeUndefined();
    await expect(client.put("k", "v")).rejects.toMatchObject({ reason: "PERMISSION_DENIED" });
    await expect(client.lease()).rejects.toMatchObject({ reason: "PERMISSION_DENIED" });
  });

  it("removes a waiter from the queue of a lock when its call is cancelled", async () => {
    const { client, open, node } = await setUp();
    await client.lock("l", { ttlMs: 60_000 });
    const lease = await client.lease({ ttlMs: 60_000 });
    const { events, ended } = createCallRecorder();
    const { path, requestSerialize } = services.Lock.Acquire;
    const call = open().call(path, undefined, events);
    call.write(requestSerialize({ name: "l", lease: lease.id, waitMs: 30_000 }));
    const countWaiters = async (): Promise<number> =>
      (await readHolder(node, { name: "l", otherThan: undefined }, 0)).waiting;
    await eventually(async () => expect(await countWaiters()).toBe(1));
    call.cancel();
    expect(await ended).toMatchObject({ kind: "error", code: 1 });
    await eventually(async () => expect(await countWaiters()).toBe(0));
  });

  it("buffers responses while the client is paused, and does not report success if they are dropped", async () => {
    const { open, node } = await setUp();
    const connection = open();
    const { events, ended, messages } = createCallRecorder();
    const call = connection.call(services.KV.Get.path, undefined, events);
    call.pause();
    call.write(services.KV.Get.requestSerialize({ key: "k" }));
    await eventually(() => expect([node.inFlight.total, node.inFlight.count]).toEqual([1, 0]));
    connection.destroy();
    expect([await ended, messages]).toMatchObject([{ kind: "error", code: 14 }, []]);
  });

  it("rejects an unknown method and a malformed message", async () => {
    const { open } = await setUp();
    const [unknown, malformed] = [createCallRecorder(), createCallRecorder()];
    open().call("/quorate.v1.KV/Nothing", undefined, unknown.events);
    open().call(services.KV.Put.path, undefined, malformed.events).write(Buffer.of(0x0a, 0xff));
    expect(await unknown.ended).toMatchObject({ code: 12 });
    expect(await malformed.ended).toMatchObject({ reason: "INVALID_ARGUMENT", outcome: "not-applied" });
  });
});
