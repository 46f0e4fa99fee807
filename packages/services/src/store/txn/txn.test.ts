import { describe, expect, it, vi } from "vitest";
import { MemoryReplica, memoryStoreNode } from "../../testing/store-nodes.test-support.ts";
import { txnClientOf } from "./txn.test-support.ts";

function setUp() {
  const replica = new MemoryReplica();
  return { replica, ...txnClientOf(memoryStoreNode(replica)) };
}

describe("a transaction", () => {
  it.each<[object, boolean]>([
    [{ key: "k", value: "b" }, true],
    [{ key: "k", value: "a", result: "GREATER" }, true],
    [{ key: "k", value: "b", result: "LESS" }, false],
    [{ key: "k", value: "b", result: "NOT_EQUAL" }, false],
    [{ key: "k", version: 1 }, true],
    [{ key: "k", version: 0, result: "GREATER" }, true],
    [{ key: "k", revision: "current" }, true],
    [{ key: "k", revision: "r2", result: "NOT_EQUAL" }, true],
    [{ key: "k", absent: true }, false],
    [{ key: "k", absent: true, result: "NOT_EQUAL" }, true],
    [{ key: "none", absent: true }, true],
    [{ key: "none", version: 0 }, true],
    [{ key: "none", value: "" }, false],
    [{ key: "none", value: "x", result: "NOT_EQUAL" }, false],
    [{ key: "none", revision: "r1", result: "NOT_EQUAL" }, true],
  ])("evaluates the comparison %o as %s and runs the matching branch", async (comparison, holds) => {
    const { run, put, get, replica } = setUp();
    await put("k", "b");
    const isCurrent = "revision" in comparison && comparison.revision === "current";
    const revision = isCurrent ? { revision: replica.registers.get("kv/k")?.revision } : {};
    const all = {
      compare: [
        { key: "k", version: 1 },
        { ...comparison, ...revision },
      ],
    };
    const operations = {
      then: [{ put: { key: "done", value: "then" } }],
      else: [{ put: { key: "done", value: "else" } }],
    };
    await expect(run({ ...all, ...operations })).resolves.toMatchObject({ succeeded: holds });
    expect(await get("done")).toBe(holds ? "then" : "else");
  });

  it.each([1, 2, 3, 4, 5, 6, 7, 8, 9])(
    "reads a consistent snapshot if the keys change after read %i",
    async (changeAfter) => {
      const { replica, run, put } = setUp();
      const write = (value: string) => Promise.all([put("a", value), put("b", value)]);
      await write("old");
      const reads = replica.read.bind(replica);
      let count = 0;
      replica.read = async (key, deadline) => {
        const found = await reads(key, deadline);
        if (++count === changeAfter) await write("new");
        return found;
      };
      const { results } = await run({ then: [{ get: { key: "a" } }, { get: { key: "none" } }, { get: { key: "b" } }] });
      const [a, none, b] = results.map((result) => (result?.kind === "get" ? result.value : undefined));
      expect(none).toBeUndefined();
      expect(a).toEqual(b);
    },
  );

  it("locks the keys that it reads if they are absent, because they may have existed in between", async () => {
    const { replica, run } = setUp();
    const transacted = vi.spyOn(replica, "transact");
    await run({ then: [{ get: { key: "a" } }, { get: { key: "b" } }] });
    expect(transacted).toHaveBeenCalledTimes(1);
  });

  it("succeeds with no results if it is empty", async () => {
    await expect(setUp().run({})).resolves.toEqual({ kind: "txn", succeeded: true, results: [] });
  });

  const put = { put: { key: "a", value: "1" } };
  it.each<[string, object, string, string]>([
    [
      "too many comparisons",
      { compare: Array.from({ length: 129 }, () => ({ key: "a", absent: true })) },
      "INVALID_ARGUMENT",
      "that it reads",
    ],
    ["too many operations", { then: Array.from({ length: 129 }, () => put) }, "INVALID_ARGUMENT", "at most 128"],
    ["a key that is too long", { else: [{ get: { key: "k".repeat(1025) } }] }, "INVALID_ARGUMENT", "got 1025"],
    [
      "a value that is too large",
      { else: [{ put: { key: "k", value: "x".repeat(1025) } }] },
      "VALUE_TOO_LARGE",
      "1025",
    ],
    [
      "an ordering comparison of revisions",
      { compare: [{ key: "k", revision: "r", result: "LESS" }] },
      "INVALID_ARGUMENT",
      "NOT_EQUAL",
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

  it("is rejected without changes if its results exceed the response size limit", async () => {
    const { run, replica } = setUp();
    await replica.write("kv/large", Buffer.alloc(1024 * 1024));
    const reads = Array.from({ length: 4 }, () => ({ get: { key: "large" } }));
    await expect(run({ then: [put, ...reads] })).rejects.toMatchObject({
      reason: "VALUE_TOO_LARGE",
      outcome: "not-applied",
    });
    expect([...replica.registers.keys()]).toEqual(["kv/large"]);
  });
});
