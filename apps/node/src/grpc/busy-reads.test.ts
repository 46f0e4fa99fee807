import type { Transaction } from "@quorate/client";
import { defineMachine, reject } from "@quorate/machine";
import { MemoryReplica, memoryNode } from "@quorate/services/testing/memory-node.test-support";
import { describe, expect, it } from "vitest";
import { connectAsEmbedder } from "../embedded/in-process.test-support.ts";

const door = defineMachine({
  name: "door",
  initial: 0,
  transitions: { open: { apply: (opened: number) => (opened > 0 ? reject("OPEN") : { state: 1 }) } },
});

/** `read` returns the versions of two keys. Between its reads, another client writes a, b and c atomically. */
function setUp() {
  const node = memoryNode(new MemoryReplica(), { machines: new Map([[door.name, door]]) });
  const [{ client }, { client: other }] = [connectAsEmbedder(node), connectAsEmbedder(node)];
  let runs = 0;
  const read = async (tx: Transaction, second = "b"): Promise<readonly number[]> => {
    const first = await tx.get("a");
    // The competing writes stop after three runs, so that starvation fails the test with a wrong result instead of a
    // timeout.
    if (++runs <= 3) await other.transaction((rival) => Promise.all(["a", "b", "c"].map((key) => rival.put(key, "v"))));
    return [first?.version ?? 0, (await tx.get(second))?.version ?? 0];
  };
  return { client, other, read, runs: () => runs };
}

describe("a transaction function whose keys change during every run", () => {
  it("returns a consistent result on its second attempt if it only reads", async () => {
    const { client, read, runs } = setUp();
    expect(await client.transaction((tx) => read(tx))).toEqual([1, 1]);
    expect(runs()).toBe(2);
  });

  it("fails with the error that it throws on its second attempt, and writes nothing", async () => {
    const { client, read } = setUp();
    const failing = client.transaction(async (tx) => {
      await tx.put("result", "v");
      throw new Error(`read ${(await read(tx)).join(" and ")}`);
    });
    await expect(failing).rejects.toThrow("read 1 and 1");
    expect(await client.get("result")).toBeUndefined();
  });

  it("is validated again if it reads a key that the previous run did not read", async () => {
    const { client, read, runs } = setUp();
    expect(await client.transaction((tx) => read(tx, runs() === 0 ? "b" : "c"))).toEqual([2, 2]);
  });

  it("commits writes only when its reads are current", async () => {
    const { client, read } = setUp();
    const seen = await client.transaction(async (tx) => {
      await tx.put("result", "v");
      return await read(tx);
    });
    expect(seen).toEqual([3, 3]);
  });
});

it("a transaction retries instead of reporting a transition's rejection if the instance's state is newer than the transaction's other reads", async () => {
  const { client, other } = setUp();
  let runs = 0;
  await client.transaction(async (tx) => {
    const isOpened = (await tx.get("opened")) !== undefined;
    await tx.get("a");
    if (++runs === 1) await other.put("a", "v");
    if (runs === 2) {
      await other.transaction(async (rival) => {
        await rival.put("opened", "v");
        await rival.machine(door, "1").execute("open");
      });
    }
    if (!isOpened) await tx.machine(door, "1").execute("open");
  });
  expect(runs).toBe(3);
});
