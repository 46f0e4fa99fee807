import { type ServiceError, credentials } from "@grpc/grpc-js";
import { type Client } from "@quorate/client";
import { defineMachine, reject } from "@quorate/machine";
import { type TxnResponseReceived, clients } from "@quorate/protos/contract";
import { OperationError } from "@quorate/replica";
import { describe, expect, it, onTestFinished } from "vitest";
import { connectAsEmbedder } from "../embedded/in-process.test-support.ts";
import { MemoryReplica, memoryNode } from "@quorate/services/testing/memory-node.test-support";
import { startGrpcServer } from "./server.test-support.ts";
import { connectClient } from "../integration/client.test-support.ts";

const article = defineMachine({
  name: "article",
  initial: { stock: 3 },
  transitions: {
    take: {
      apply: ({ stock }: { stock: number }) =>
        stock === 0 ? reject("SOLD_OUT") : { state: { stock: stock - 1 }, output: stock - 1 },
    },
  },
});

async function connectOverGrpc(replica: MemoryReplica): Promise<{ readonly target: string; readonly client: Client }> {
  const node = memoryNode(replica, { machines: new Map([[article.name, article]]) });
  const target = `127.0.0.1:${(await startGrpcServer(node)).port}`;
  const client = connectClient(`http://${target}`);
  return { target, client };
}

async function connectInProcess(replica: MemoryReplica): Promise<{ readonly client: Client }> {
  const node = memoryNode(replica, { machines: new Map([[article.name, article]]) });
  return connectAsEmbedder(node);
}

const toText = (value: Uint8Array | undefined): string | undefined => value && Buffer.from(value).toString();

describe.each([
  ["over gRPC", connectOverGrpc],
  ["in an embedded node", connectInProcess],
])("a client transaction %s", (_, open) => {
  const setUp = async () => {
    const replica = new MemoryReplica();
    const { client } = await open(replica);
    return { replica, client, value: async (key: string) => toText((await client.get(key))?.value) };
  };

  it("commits keys and machines atomically when its function returns, and reads its own writes", async () => {
    const { client, replica, value } = await setUp();
    await client.put("note", "old");
    const seen = await client.transaction(async (tx) => {
      const { state } = await tx.machine(article, "mug").get();
      const first = await tx.machine(article, "mug").execute("take");
      const second = await tx.machine("article", "mug").execute("take");
      const before = toText((await tx.get("note"))?.value);
      await tx.put("note", "new");
      await tx.put("gone", "soon");
      await tx.delete("gone");
      const after = { note: toText((await tx.get("note"))?.value), gone: await tx.get("gone") };
      expect([...replica.registers.keys()]).toEqual(["kv/note"]);
      return [
        state.stock,
        first.output,
        second.output,
        (await tx.machine(article, "mug").get()).state.stock,
        before,
        after,
      ];
    });
    expect(seen).toEqual([3, 2, 1, 1, "old", { note: "new", gone: undefined }]);
    expect([await value("note"), await value("gone")]).toEqual(["new", undefined]);
    expect((await client.machine(article, "mug").get()).state).toEqual({ stock: 1 });
  });

  it("retries if a key that it read or an instance whose output it used has changed", async () => {
    const { client, value } = await setUp();
    let runs = 0;
    const stock = await client.transaction(async (tx) => {
      const limit = toText((await tx.get("limit"))?.value);
      if (++runs === 1) await client.put("limit", "7");
      const { output } = await tx.machine(article, "mug").execute("take");
      if (runs === 2) await client.machine(article, "mug").execute("take");
      await tx.put("seen", `${limit}`);
      return output;
    });
    expect([runs, stock, await value("seen")]).toEqual([3, 1, "7"]);
    expect((await client.machine(article, "mug").get()).state).toEqual({ stock: 1 });
  });

  it("writes nothing if a transition rejects, even if the function catches the error", async () => {
    const { client, value } = await setUp();
    for (let taken = 0; taken < 3; taken++) await client.machine(article, "mug").execute("take");
    const rejected = client.transaction(async (tx) => {
      await tx.put("order", "1");
      await tx
        .machine(article, "mug")
        .execute("take")
        .catch(() => undefined);
    });
    await expect(rejected).rejects.toMatchObject({
      reason: "REJECTED_BY_TRANSITION",
      outcome: "not-applied",
      refusal: { code: "SOLD_OUT" },
    });
    expect(await value("order")).toBeUndefined();
  });

  it("runs concurrent operations in call order, and reports the failure of one that was not awaited", async () => {
    const { client } = await setUp();
    const took = client.transaction((tx) => {
      const mug = tx.machine(article, "mug");
      return Promise.all([mug.execute("take"), mug.execute("take"), mug.execute("take")]);
    });
    expect((await took).map(({ output }) => output)).toEqual([2, 1, 0]);
    const rejected = client.transaction((tx) => void tx.machine(article, "mug").execute("take"));
    await expect(rejected).rejects.toMatchObject({ reason: "REJECTED_BY_TRANSITION" });
  });

  it("rejects with its function's error, but retries if the function saw inconsistent reads", async () => {
    const { client, value } = await setUp();
    await client.txn({ then: [{ put: { key: "a", value: "1" } }, { put: { key: "b", value: "1" } }] });
    const thrownError = new Error("a is not b");
    let runs = 0;
    const runComparison = (isOther: boolean) =>
      client.transaction(async (tx) => {
        const a = toText((await tx.get("a"))?.value);
        const both = [{ put: { key: "a", value: "2" } }, { put: { key: "b", value: "2" } }];
        if (++runs === 1) await client.txn({ then: both });
        const b = toText((await tx.get("b"))?.value);
        await tx.put("c", "written");
        if (a !== b || isOther) throw thrownError;
      });
    await runComparison(false);
    expect([runs, await value("c")]).toEqual([2, "written"]);
    await client.delete("c");
    await expect(runComparison(true)).rejects.toBe(thrownError);
    expect(await value("c")).toBeUndefined();
  });

  it("is not retried after an unknown outcome", async () => {
    const { client, replica } = await setUp();
    let runs = 0;
    replica.transact = () => Promise.reject(new OperationError("OUTCOME_UNKNOWN", "unknown", "no quorum"));
    const lost = client.transaction(async (tx) => {
      runs++;
      await tx.put("a", "1");
      await tx.put("b", "1");
    });
    await expect(lost).rejects.toMatchObject({ reason: "OUTCOME_UNKNOWN", outcome: "unknown" });
    expect(runs).toBe(1);
  });

  it("rejects nested transactions, nested updates and operations after it has ended", async () => {
    const { client, value } = await setUp();
    await expect(client.transaction(() => client.transaction(() => undefined))).rejects.toMatchObject({
      reason: "INVALID_ARGUMENT",
      message: expect.stringContaining("cannot be called inside"),
    });
    await expect(client.transaction(() => client.update("a", () => ({})))).rejects.toMatchObject({
      outcome: "not-applied",
    });
    const leaked = await client.transaction((tx) => ({ tx }));
    await expect(leaked.tx.put("a", "1")).rejects.toThrow("already ended");
    expect(await value("a")).toBeUndefined();
    await expect(client.transaction(() => "another may begin then")).resolves.toBeTypeOf("string");
  });
});

describe("client.update", () => {
  it("updates a JSON value, and retries after a concurrent write", async () => {
    const { client } = await connectInProcess(new MemoryReplica());
    await expect(client.update("config", (old) => ({ ...old, beta: true }))).resolves.toMatchObject({
      value: { beta: true },
    });
    let runs = 0;
    const { revision } = await client.update("config", async (old) => {
      if (++runs === 1) await client.put("config", '{"other":1}');
      return { ...old, beta: false };
    });
    const entry = await client.get("config");
    expect([runs, toText(entry?.value), entry?.revision]).toEqual([2, '{"other":1,"beta":false}', revision]);
    const counts = Array.from({ length: 20 }, () => client.update<number>("count", (count = 0) => count + 1));
    await Promise.all(counts);
    expect(toText((await client.get("count"))?.value)).toBe("20");
  });

  it("rejects a value that is not JSON, and a function that returns undefined", async () => {
    const { client } = await connectInProcess(new MemoryReplica());
    await client.put("a", "plain text");
    await expect(client.update("a", (old) => old ?? {})).rejects.toThrow("not valid JSON");
    await expect(client.update("b", (() => undefined) as never)).rejects.toThrow("got undefined");
    expect(toText((await client.get("a"))?.value)).toBe("plain text");
  });
});

describe("KV.Txn", () => {
  it("serves a unary call from a generic gRPC client, and rejects invalid requests", async () => {
    const { target } = await connectOverGrpc(new MemoryReplica());
    const kv = new clients.KV(target, credentials.createInsecure());
    onTestFinished(() => kv.close());
    const sendTxn = (request: Parameters<typeof kv.txn>[0]): Promise<TxnResponseReceived | undefined> =>
      new Promise((resolve, fail) => {
        kv.txn(request, (error: ServiceError | null, response) => (error === null ? resolve(response) : fail(error)));
      });
    const txnResponse = await sendTxn({
      compare: [{ key: "a", absent: {} }],
      success: [
        { put: { key: "a", value: Buffer.from("1") } },
        { get: { key: "a" } },
        { execute: { machine: "article", id: "mug", transition: "take" } },
      ],
    });
    expect(txnResponse).toMatchObject({
      header: { member: "n1" },
      succeeded: true,
      results: [{ put: { created: true } }, { get: { value: Buffer.from("1") } }, { execute: { outputJson: "2" } }],
    });
    await expect(sendTxn({ compare: [{ key: "a", result: 9 as never, absent: {} }] })).rejects.toThrow("`result`");
    await expect(sendTxn({ success: [{}] })).rejects.toThrow("does not support");
    await expect(sendTxn({ success: [{ delete: { key: "a", ifRevision: "r" } }] })).rejects.toThrow("if_revision");
  });
});
