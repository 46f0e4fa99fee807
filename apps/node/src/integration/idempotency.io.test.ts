import { defineMachine, reject } from "@quorate/machine";
import type { TxnStep } from "@quorate/protos/contract";
import { hangMs } from "@quorate/harness/wait";
import { describe, expect, it } from "vitest";
import { notAppliedProblem, createRestFixture } from "../http/rest.test-support.ts";
import { MemoryReplica, memoryNode } from "@quorate/services/testing/memory-node.test-support";
import { runAsTransaction, transactOnce } from "@quorate/services/store/idempotency/idempotency";

const counter = defineMachine({
  name: "counter",
  initial: 0,
  transitions: {
    add: { apply: (state: number) => (state >= 2 ? reject("FULL") : { state: state + 1, output: state + 1 }) },
  },
});
const addStep = { kind: "execute", machine: "counter", id: "a", transition: "add", inputJson: "" } as const;
const createDeadline = () => performance.now() + hangMs;

function setUp() {
  const replica = new MemoryReplica();
  const node = memoryNode(replica, { machines: new Map([[counter.name, counter]]) });
  const add = (key: string) => runAsTransaction(node, addStep, { idempotencyKey: key }, createDeadline());
  return { replica, node, add };
}

describe("an operation with an idempotency key", () => {
  it("is applied once, and a retry returns the first result", async () => {
    const { add, node, replica } = setUp();
    const first = await add("one");
    expect(first).toMatchObject({ kind: "execute", outputJson: "1", version: 1 });
    expect([await add("one"), (await add("two")).outputJson, await add("one")]).toEqual([first, "2", first]);
    expect(Buffer.from(replica.registers.get("machine/counter/a")?.payload ?? []).toString()).toBe("2");
    expect(node.ttlExpiry.size).toBe(2);
  });

  it("stays rejected on a retry, even if it would now succeed", async () => {
    const { add, replica } = setUp();
    await add("one");
    await add("two");
    const rejection = { reason: "REJECTED_BY_TRANSITION", metadata: { code: "FULL", recorded: "true" } };
    await expect(add("three")).rejects.toMatchObject(rejection);
    await replica.write("machine/counter/a", undefined);
    await expect(add("three")).rejects.toMatchObject(rejection);
    expect((await add("four")).outputJson).toBe("1");
  });

  it("is replayed, but not rejected for good, by a node that lacks the machine", async () => {
    const { add, replica } = setUp();
    const addWithoutMachine = (key: string) =>
      runAsTransaction(memoryNode(replica), addStep, { idempotencyKey: key }, createDeadline());
    const applied = await add("applied first");
    expect(await addWithoutMachine("applied first")).toEqual(applied);
    await expect(addWithoutMachine("rejected first")).rejects.toMatchObject({ reason: "UNKNOWN_MACHINE" });
    expect(await add("rejected first")).toMatchObject({ outputJson: "2" });
    expect(replica.registers.get("machine/counter/a")?.version).toBe(2);
  });

  it("does not record a retryable error as its result", async () => {
    const { add, replica } = setUp();
    await replica.write("machine/counter/a", Buffer.from("0"), '{"version":9}');
    await expect(add("one")).rejects.toMatchObject({ reason: "MACHINE_OUTDATED" });
    await replica.write("machine/counter/a", undefined);
    expect((await add("one")).outputJson).toBe("1");
  });

  it("is rejected if the key is empty or was used for a different operation", async () => {
    const { add, node } = setUp();
    await add("one");
    const put: TxnStep = { kind: "put", key: "k", value: Buffer.from("v") };
    await expect(runAsTransaction(node, put, { idempotencyKey: "one" }, createDeadline())).rejects.toMatchObject({
      reason: "INVALID_ARGUMENT",
    });
    await expect(async () =>
      runAsTransaction(node, put, { idempotencyKey: "" }, createDeadline()),
    ).rejects.toMatchObject({
      reason: "INVALID_ARGUMENT",
    });
  });

  it("may be a transaction, unless its result is too large to record", async () => {
    const { node, replica } = setUp();
    const txn = (...success: TxnStep[]) =>
      ({ kind: "txn", compare: [], success, failure: [], preview: false }) as const;
    const both = txn({ kind: "get", key: "k" }, { kind: "put", key: "k", value: Buffer.from("v") });
    const first = await transactOnce(node, "t", both, createDeadline());
    expect(first.results).toMatchObject([{ value: undefined }, { created: true }]);
    expect(await transactOnce(node, "t", both, createDeadline())).toEqual(first);
    await replica.write("kv/large", Buffer.alloc(100_000));
    const large = transactOnce(node, "u", txn({ kind: "get", key: "large" }), createDeadline());
    await expect(large).rejects.toMatchObject({ reason: "VALUE_TOO_LARGE" });
  });
});

describe("Idempotency-Key over HTTP", () => {
  const headers = { "idempotency-key": '"a-1"' };

  it("deduplicates a transition and a put", async () => {
    const { request } = createRestFixture();
    const executeSign = () =>
      request("POST", "/v1/machines/icbm/1/execute", { headers, payload: '{"transition":"sign"}' });
    const first = await executeSign();
    expect([first.status, JSON.parse(first.text)]).toEqual([200, { output: 1, revision: null, version: 1 }]);
    expect((await executeSign()).text).toBe(first.text);
    const put = () => request("PUT", "/v1/kv/k", { headers: { "idempotency-key": "b" }, payload: "v" });
    expect([(await put()).status, (await put()).status]).toEqual([201, 201]);
  });

  it("applies a transaction once, and keeps the branch that it took", async () => {
    const { request } = createRestFixture();
    const txn = async (key: string, payload: string) =>
      (await request("POST", "/v1/txn", { headers: { "idempotency-key": key }, payload })).text;
    const sign = '{"execute":{"machine":"icbm","id":"1","transition":"sign"}}';
    const first = await txn("a", `{"then":[${sign}]}`);
    expect(await txn("a", `{"then":[${sign}]}`)).toBe(first);
    const guarded = `{"compare":[{"key":"k","value":"go"}],"then":[${sign}]}`;
    expect(JSON.parse(await txn("b", guarded))).toEqual({ succeeded: false, results: [] });
    await request("PUT", "/v1/kv/k", { payload: "go" });
    expect(JSON.parse(await txn("b", guarded))).toEqual({ succeeded: false, results: [] });
    expect(JSON.parse((await request("GET", "/v1/machines/icbm/1")).text).state).toEqual({ signatures: 1 });
  });

  it.each([
    ["PUT", "/v1/kv/k", "/v1/kv/k", "v"],
    ["POST", "/v1/machines/icbm/1/execute", "/v1/machines/icbm/1", '{"transition":"sign"}'],
  ] as const)(
    "does not repeat a delete after %s %s has written the resource again",
    async (method, url, target, payload) => {
      const { request } = createRestFixture();
      await request(method, url, { payload });
      expect((await request("DELETE", target, { headers })).status).toBe(204);
      await request(method, url, { payload });
      expect((await request("DELETE", target, { headers })).status).toBe(204);
      expect((await request("GET", target)).headers.etag).toBeDefined();
      const stale = { "idempotency-key": "b", "if-match": '"other"' };
      expect(await request("DELETE", target, { headers: stale })).toMatchObject(
        notAppliedProblem(412, "REVISION_MISMATCH"),
      );
    },
  );

  it("replays the result of a precondition, whether it held or failed", async () => {
    const { request } = createRestFixture();
    const create = (key: string, condition: object = { "if-none-match": "*" }) =>
      request("PUT", "/v1/kv/k", { headers: { "idempotency-key": key, ...condition }, payload: "v" });
    expect([(await create("a")).status, (await create("a")).status]).toEqual([201, 201]);
    const { etag } = (await request("GET", "/v1/kv/k")).headers;
    expect(await create("b")).toMatchObject({ ...notAppliedProblem(412, "KEY_EXISTS"), headers: { etag } });
    await request("DELETE", "/v1/kv/k");
    expect(await create("b")).toMatchObject(notAppliedProblem(412, "KEY_EXISTS"));
    expect(await create("b", {})).toMatchObject(notAppliedProblem(400, "INVALID_ARGUMENT"));
  });
});
