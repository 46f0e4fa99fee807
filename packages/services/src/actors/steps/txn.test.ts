import { defineMachine, reject } from "@quorate/machine";
import { describe, expect, it } from "vitest";
import { txnClientOf } from "../../store/txn/txn.test-support.ts";
import { MemoryReplica, memoryNode } from "../../testing/memory-node.test-support.ts";

const stock = defineMachine({
  name: "stock",
  initial: 3,
  transitions: {
    take: {
      apply: (left: number) => (left === 0 ? reject("SOLD_OUT") : { state: left - 1, output: left - 1 }),
    },
    look: { apply: (left: number) => ({ state: left, output: left }) },
  },
});

const take = { execute: { machine: "stock", id: "mug", transition: "take" } };

function setUp() {
  const replica = new MemoryReplica();
  return { replica, ...txnClientOf(memoryNode(replica, { machines: new Map([[stock.name, stock]]) })) };
}

describe("a transaction on keys and instances", () => {
  it("runs its operations in order, each seeing the effects of the earlier ones", async () => {
    const { run, get } = setUp();
    const { succeeded, results } = await run({
      then: [
        { put: { key: "a", value: "1" } },
        { get: { key: "a" } },
        { delete: { key: "a" } },
        { get: { key: "a" } },
        { put: { key: "b", value: "2" } },
        take,
        take,
        { get: { machine: "stock", id: "mug" } },
      ],
    });
    expect(succeeded).toBe(true);
    expect(results).toEqual([
      { kind: "put", revision: "", version: 1, created: true },
      { kind: "get", value: new TextEncoder().encode("1"), revision: "", version: 1 },
      { kind: "delete", deleted: 1 },
      { kind: "get", value: undefined, revision: "", version: 0 },
      { kind: "put", revision: "", version: 1, created: true },
      { kind: "execute", outputJson: "2", revision: "", version: 1 },
      { kind: "execute", outputJson: "1", revision: "", version: 1 },
      { kind: "readState", stateJson: "1", revision: "", version: 1 },
    ]);
    expect([await get("a"), await get("b")]).toEqual([undefined, "2"]);
  });

  it("compares a key and an absent instance, and runs the matching branch", async () => {
    const { run, put, get } = setUp();
    await put("k", "b");
    const document = {
      compare: [
        { key: "k", version: 1 },
        { machine: "stock", id: "mug", absent: true },
      ],
      then: [{ put: { key: "done", value: "then" } }],
      else: [{ put: { key: "done", value: "else" } }],
    };
    await expect(run(document)).resolves.toMatchObject({ succeeded: true });
    expect(await get("done")).toBe("then");
  });

  it("changes nothing if one of its transitions is rejected", async () => {
    const { run, get } = setUp();
    const rejected = run({ then: [{ put: { key: "a", value: "1" } }, take, take, take, take] });
    await expect(rejected).rejects.toMatchObject({
      reason: "REJECTED_BY_TRANSITION",
      outcome: "not-applied",
      metadata: { code: "SOLD_OUT" },
    });
    expect(await get("a")).toBeUndefined();
    await expect(run({ then: [take] })).resolves.toMatchObject({ results: [{ outputJson: "2" }] });
  });

  it("returns the results of a preview without writing anything", async () => {
    const { run, replica } = setUp();
    const document = { then: [take, { put: { key: "a", value: "1" } }, take] };
    await expect(run(document, true)).resolves.toMatchObject({
      results: [{ outputJson: "2" }, {}, { outputJson: "1" }],
    });
    await expect(run({ then: [take] }, true)).resolves.toMatchObject({ results: [{ outputJson: "2" }] });
    expect(replica.registers.size).toBe(0);
  });

  const put = { put: { key: "a", value: "1" } };
  it.each<[string, object, string, string]>([
    ["an unknown state machine", { else: [{ get: { machine: "x", id: "1" } }] }, "UNKNOWN_MACHINE", "x"],
    ["an unknown transition", { else: [{ execute: { ...take.execute, transition: "x" } }] }, "UNKNOWN_TRANSITION", "x"],
    [
      "a value comparison of a machine state",
      { compare: [{ machine: "stock", id: "1", value: "3" }] },
      "INVALID_ARGUMENT",
      "revision or version",
    ],
  ])("is rejected before any read if it has %s", async (_, part, reason, message) => {
    const { run, replica } = setUp();
    const rejected = run({ then: [put], ...part });
    await expect(rejected).rejects.toMatchObject({
      reason,
      outcome: "not-applied",
      message: expect.stringContaining(message),
    });
    expect(replica.deadlines).toEqual([]);
  });
});
