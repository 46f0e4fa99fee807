import { defineMachine, reject } from "@quorate/machine";
import { OperationError } from "@quorate/replica";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { connectAsEmbedder } from "../embedded/in-process.test-support.ts";
import { MemoryReplica, memoryNode } from "@quorate/services/testing/memory-node.test-support";

const amount = {
  "~standard": { version: 1, vendor: "test", validate: (value: unknown) => ({ value: value as number }) },
} as const;

const article = defineMachine({
  name: "article",
  initial: 5,
  transitions: {
    take: {
      input: amount,
      apply: (stock: number, count: number) => (count > stock ? reject("SOLD_OUT") : { state: stock - count }),
    },
  },
});

function setUp() {
  const replica = new MemoryReplica();
  const node = memoryNode(replica, { machines: new Map([[article.name, article]]) });
  const [{ client }, { client: other }] = [connectAsEmbedder(node), connectAsEmbedder(node)];
  return { replica, client, other };
}

describe("a transaction function that fails after a single read", () => {
  it("is retried if a state machine rejected its transition and the instance has changed since", async () => {
    const { client, other } = setUp();
    const seen: number[] = [];
    await client.transaction(async (tx) => {
      const { state } = await tx.machine(article, "a").get();
      if (seen.push(state) === 1) await other.machine("article", "a").execute("take", 1);
      await tx.machine("article", "a").execute("take", state);
    });
    expect([seen, (await client.machine(article, "a").get()).state]).toEqual([[5, 4], 0]);
  });

  it("runs again if it threw and the key has changed", async () => {
    const { client, other } = setUp();
    const found = await client.transaction(async (tx) => {
      if ((await tx.get("k")) !== undefined) return true;
      await other.put("k", "v");
      throw new Error("missing");
    });
    expect(found).toBe(true);
  });

  it("runs again if it is the callback of update() and the key has changed", async () => {
    const { client, other } = setUp();
    const { value } = await client.update<number>("k", async (old) => {
      if (old !== undefined) return old + 1;
      await other.put("k", "1");
      throw new Error("missing");
    });
    expect(value).toBe(2);
  });

  it("fails with the error that it threw, without a retry, if nothing has changed", async () => {
    const { client } = setUp();
    let runs = 0;
    const countRunAndThrow = (): never => {
      throw new Error(`run ${++runs}`);
    };
    await expect(client.transaction((tx) => tx.get("k").then(countRunAndThrow))).rejects.toThrow("run 1");
    await expect(client.update("k", countRunAndThrow)).rejects.toThrow("run 2");
  });

  it("fails with NO_QUORUM instead of its own error if its read cannot be verified", async () => {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    const { client, replica } = setUp();
    const failing = client.transaction(
      async (tx) => {
        await tx.get("k");
        replica.failure = new OperationError("NO_QUORUM", "not-applied", "no quorum");
        throw new Error("missing");
      },
      { timeoutMs: 500 },
    );
    await Promise.allSettled([failing, vi.advanceTimersByTimeAsync(500)]);
    await expect(failing).rejects.toMatchObject({ reason: "NO_QUORUM", outcome: "not-applied" });
  });
});
