import { Metadata, credentials, status } from "@grpc/grpc-js";
import { type Client } from "@quorate/client";
import { defineMachine } from "@quorate/machine";
import { clients } from "@quorate/protos/contract";
import { hangMs } from "@quorate/harness/wait";
import { describe, expect, it, onTestFinished } from "vitest";
import { connectAsEmbedder } from "../embedded/in-process.test-support.ts";
import { startTestServers, tokenOf } from "../integration/interfaces.test-support.ts";
import { connectClient } from "../integration/client.test-support.ts";

const counter = defineMachine({
  name: "counter",
  initial: 0,
  transitions: { add: { apply: (state: number) => ({ state: state + 1, output: state + 1 }) } },
});

async function setUp() {
  const everything = [{ right: "admin", on: "", isPrefix: true }] as const;
  const servers = await startTestServers(
    { ada: everything, bob: everything },
    { machines: new Map([["counter", counter]]) },
  );
  const connectAs = (user: string): Client => connectClient(servers.url, { token: tokenOf(user) });
  const listRecordKeys = () =>
    [...servers.replica.registers.keys()].filter((key) => key.includes("~done")).toSorted((a, b) => (a < b ? -1 : 1));
  return { ...servers, ada: connectAs("ada"), bob: connectAs("bob"), records: listRecordKeys };
}

const incrementCounter = async (client: Client) =>
  (await client.machine(counter, "a").execute("add", undefined, { idempotencyKey: "1" })).output;

describe("the client's idempotencyKey", () => {
  const once = { idempotencyKey: "once" };

  it("applies a transaction once", async () => {
    const { ada } = await setUp();
    // oxlint-disable-next-line unicorn/no-thenable -- a transaction has a list of that name
    const sendTxn = () => ada.txn({ then: [{ execute: { machine: "counter", id: "a", transition: "add" } }] }, once);
    const first = { succeeded: true, results: [{ output: 1 }] };
    expect([await sendTxn(), await sendTxn()]).toEqual([first, first]);
  });

  it("does not delete a key or an instance again on a retry after it was rewritten", async () => {
    const { ada } = await setUp();
    const instance = ada.machine(counter, "a");
    const [key, state] = [await ada.put("k", "1"), await instance.execute("add")];
    for (let round = 0; round < 2; round++) {
      expect(await ada.delete("k", { idempotencyKey: "a", ifRevision: key.revision })).toEqual({ deleted: 1 });
      expect(await instance.delete({ idempotencyKey: "b", ifRevision: state.revision })).toEqual({ deleted: 1 });
      await Promise.all([ada.put("k", "2"), instance.execute("add")]);
    }
    expect([(await ada.get("k"))?.version, (await instance.get()).state]).toEqual([2, 2]);
    const stale = ada.delete("k", { idempotencyKey: "c", ifRevision: key.revision });
    await expect(stale).rejects.toMatchObject({ reason: "REVISION_MISMATCH", outcome: "not-applied" });
  });

  it("writes a key with a TTL once across gRPC and HTTP retries, and does not restart the TTL", async () => {
    const { ada, http, replica } = await setUp();
    const put = (ttlMs: number) => ada.put("k", "v", { ...once, ttlMs });
    expect(await put(60_000)).toEqual({ revision: "", version: 1, created: true });
    expect(replica.registers.get("kv/k")?.tag).toBeDefined();
    const before = new Map(replica.registers);
    expect(await put(60_000)).toEqual({ revision: "", version: 1, created: true });
    const headers = { "idempotency-key": "once" };
    expect((await http.inject({ method: "PUT", url: "/v1/kv/k?ttl=1m", headers, payload: "v" })).statusCode).toBe(201);
    await expect(put(30_000)).rejects.toMatchObject({ reason: "INVALID_ARGUMENT" });
    expect(replica.registers).toEqual(before);
  });

  it("keeps the result of a put with a lease after the lease has ended", async () => {
    const { ada } = await setUp();
    const { id: lease } = await ada.leases.grant(60_000);
    const put = (idempotencyKey: string) => ada.put("k", "v", { lease, idempotencyKey });
    const first = await put("a");
    await ada.leases.revoke(lease);
    expect([await put("a"), await ada.get("k")]).toEqual([first, undefined]);
    await expect(put("b")).rejects.toMatchObject({ reason: "LEASE_NOT_FOUND", metadata: { recorded: "true" } });
  });

  it("is rejected as gRPC metadata of a write, where it would not prevent a duplicate", async () => {
    const { port, replica } = await setUp();
    const kv = new clients.KV(`127.0.0.1:${port}`, credentials.createInsecure());
    onTestFinished(() => kv.close());
    const metadata = Metadata.fromHttp2Headers({ "idempotency-key": "a" });
    const error = await new Promise((resolve) => void kv.Put({ key: "k" }, metadata, resolve));
    expect([error, replica.registers.has("kv/k")]).toMatchObject([{ code: status.INVALID_ARGUMENT }, false]);
  });

  it("is ignored as gRPC metadata of a read, or of a write that has the same idempotency key", async () => {
    const { port } = await setUp();
    const kv = new clients.KV(`127.0.0.1:${port}`, credentials.createInsecure());
    onTestFinished(() => kv.close());
    const metadata = Metadata.fromHttp2Headers({ "idempotency-key": "a", authorization: `Bearer ${tokenOf("ada")}` });
    const errors = [
      await new Promise((resolve) => void kv.Write({ key: "k", idempotencyKey: "a" }, metadata, resolve)),
      await new Promise((resolve) => void kv.Get({ key: "k" }, metadata, resolve)),
    ];
    expect(errors).toEqual([null, null]);
  });

  it("is rejected as metadata of a session, whose operations would ignore it", async () => {
    const { port, replica } = await setUp();
    const client = new clients.Session(`127.0.0.1:${port}`, credentials.createInsecure());
    onTestFinished(() => client.close());
    const session = client.Operate(Metadata.fromHttp2Headers({ "idempotency-key": "a" }));
    const first = new Promise((resolve) => session.on("error", resolve).on("data", resolve));
    session.write({ requests: [{ id: 1, put: { key: "k" } }] });
    expect([await first, replica.registers.has("kv/k")]).toMatchObject([{ code: status.INVALID_ARGUMENT }, false]);
  });

  it("replays the recorded result of a compare-and-set", async () => {
    const { ada } = await setUp();
    const createIfAbsent = (idempotencyKey: string) =>
      ada.compareAndSet("k", { absent: true }, "v", { idempotencyKey });
    expect(await createIfAbsent("a")).toEqual(await createIfAbsent("a"));
    await expect(createIfAbsent("b")).rejects.toMatchObject({ reason: "KEY_EXISTS", outcome: "not-applied" });
    await ada.delete("k");
    await expect(createIfAbsent("b")).rejects.toMatchObject({ reason: "KEY_EXISTS" });
    expect(await ada.get("k")).toBeUndefined();
  });
});

describe("idempotency keys with authentication", () => {
  it("are scoped to the user", async () => {
    const { ada, bob, enable } = await setUp();
    await enable();
    expect([
      await incrementCounter(ada),
      await incrementCounter(bob),
      await incrementCounter(ada),
      await incrementCounter(bob),
    ]).toEqual([1, 2, 1, 2]);
  });

  it("are scoped to the user over HTTP", async () => {
    const { ada, http, enable } = await setUp();
    await enable();
    for (const user of ["ada", "bob", "ada", "bob"]) {
      const headers = { authorization: `Bearer ${tokenOf(user)}`, "idempotency-key": "1" };
      expect((await http.inject({ method: "PUT", url: "/v1/kv/k", headers, payload: user })).statusCode).toBeLessThan(
        300,
      );
    }
    expect((await ada.get("k"))?.version).toBe(2);
  });

  /** The users Ada and then Bob use the same idempotency key, and Ada's record expires. */
  async function setUpWithExpiredFirstRecord() {
    const all = await setUp();
    const { ada, bob, enable, replica, records: listRecordKeys } = all;
    await enable();
    await incrementCounter(ada);
    const [first = ""] = listRecordKeys();
    await incrementCounter(bob);
    const { successor } = JSON.parse(Buffer.from(replica.registers.get(first)!.payload).toString());
    await replica.write(first, Buffer.from(JSON.stringify(successor)));
    return all;
  }

  it("still deduplicate for the second user after the first user's record has expired", async () => {
    const { ada, bob } = await setUpWithExpiredFirstRecord();
    expect([await incrementCounter(bob), await incrementCounter(ada), await incrementCounter(bob)]).toEqual([2, 3, 2]);
  });

  it("still deduplicate for the second user after an unauthenticated request has used the same key", async () => {
    const { bob, change, enable, node } = await setUpWithExpiredFirstRecord();
    await change({ kind: "disable" });
    await node.access.ask(node.clock.now() + hangMs);
    expect(await incrementCounter(bob)).toBe(3);
    await enable();
    expect(await incrementCounter(bob)).toBe(2);
  });

  it("have a separate scope for programs that embed a node", async () => {
    const { ada, enable, node } = await setUp();
    await enable();
    const put = () => connectAsEmbedder(node).client.put("k", "v", { idempotencyKey: "1" });
    expect(await put()).toMatchObject({ version: 1 });
    expect(await incrementCounter(ada)).toBe(1);
    expect(await put()).toMatchObject({ version: 1 });
  });

  it("apply to every user if they were recorded without a user", async () => {
    const { ada, enable } = await setUp();
    await incrementCounter(ada);
    await enable();
    expect(await incrementCounter(ada)).toBe(1);
  });
});
