import { describe, expect, it, onTestFinished } from "vitest";
import type { AcceptorStore, FreeSpace } from "../api/ports.ts";
import type { TestClusterOptions, TestNode } from "../test-support/cluster.test-support.ts";
import { holdLevel } from "../test-support/outdated.test-support.ts";
import { type VirtualCluster, startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";

const noSpace = { reason: "NOSPACE", outcome: "not-applied" };

interface Disk {
  room: FreeSpace;
  writes: number;
}

/** Starts three members that all store one key, and returns their disks in the same order. */
async function startCluster(
  seed: number,
  options: TestClusterOptions = {},
): Promise<{ readonly cluster: VirtualCluster; readonly disks: readonly Disk[] }> {
  const disks: Disk[] = [];
  const store = (inner: AcceptorStore): AcceptorStore => {
    const disk: Disk = { room: "ample", writes: 0 };
    disks.push(disk);
    const write: AcceptorStore["write"] = (batch) => {
      disk.writes++;
      return inner.write(batch);
    };
    return new Proxy(inner, {
      get: (_, name) => {
        if (name === "room") return () => disk.room;
        if (name === "write") return write;
        const value: unknown = Reflect.get(inner, name);
        return typeof value === "function" ? value.bind(inner) : value;
      },
    });
  };
  const cluster = await startVirtualCluster(["n1", "n2", "n3"], seed, { ...options, store });
  onTestFinished(() => cluster.close());
  for (const node of cluster.nodes) await cluster.put(node, "key", "before");
  return { cluster, disks };
}

function setFreeSpace(disks: readonly Disk[], room: FreeSpace): void {
  for (const disk of disks) disk.room = room;
}

describe("members whose disks are full", () => {
  it("reject puts with NOSPACE, serve reads and deletes, and resume once space is freed", async () => {
    const { cluster, disks } = await startCluster(1);
    setFreeSpace(disks, "low");
    for (const node of cluster.nodes) {
      await expect(cluster.put(node, "key", "after")).rejects.toMatchObject(noSpace);
      await expect(cluster.put(node, "new", "after")).rejects.toMatchObject(noSpace);
      expect(await cluster.get(node, "key")).toBe("before");
      expect(await cluster.get(node, "new")).toBeUndefined();
      // A change that keeps the value needs no disk space.
      expect((await cluster.change(node, "key", () => ({ kind: "keep", output: 7 }))).output).toBe(7);
    }
    await cluster.remove(cluster.node("n2"), "key");
    expect(await cluster.get(cluster.node("n3"), "key")).toBeUndefined();
    setFreeSpace(disks, "ample");
    // The other members report on their own that they have free space again.
    await cluster.until("n1 accepts a put", async () =>
      cluster.put(cluster.node("n1"), "key", "again").then(
        () => true,
        () => false,
      ),
    );
    expect(await cluster.get(cluster.node("n2"), "key")).toBe("again");
  });

  it("fail a write as not applied even if the proposer did not know that they were full", async () => {
    const { cluster, disks } = await startCluster(2);
    const [own, ...others] = disks;
    setFreeSpace(others, "low");
    await expect(cluster.put(cluster.node("n1"), "key", "after")).rejects.toMatchObject(noSpace);
    expect(own?.room).toBe("ample");
    setFreeSpace(disks, "ample");
    for (const node of cluster.nodes) expect(await cluster.get(node, "key")).toBe("before");
  });

  it("cause OUTCOME_UNKNOWN instead of NOSPACE for a delete that may have been accepted", async () => {
    const { cluster, disks } = await startCluster(8);
    const n1 = cluster.node("n1");
    await cluster.put(n1, "key", "again");
    // n1 still holds a promise for its next round, so it skips the prepare phase, and its own store accepts the delete.
    setFreeSpace(disks.slice(1), "none");
    const deleted = cluster.change(n1, "key", () => ({ kind: "delete", output: undefined }), 1_000);
    await expect(deleted).rejects.toMatchObject({ reason: "OUTCOME_UNKNOWN", outcome: "unknown" });
  });

  it("do not block writes while the other members form a majority", async () => {
    const { cluster, disks } = await startCluster(3);
    setFreeSpace(disks.slice(0, 1), "low");
    for (const node of cluster.nodes) await cluster.put(node, `by ${node.node}`, "value");
    const { registers } = await cluster.node("n1").replica.inspect({ prefix: "by", after: undefined, entriesMax: 9 });
    expect(registers.filter(({ content }) => content.kind === "value")).toEqual([]);
    for (const node of cluster.nodes) expect(await cluster.get(node, "by n1")).toBe("value");
  });

  it("serve reads without causing a write on any member, even when they lag", async () => {
    const { cluster, disks } = await startCluster(6);
    const [n1, n2] = cluster.nodes as [TestNode, TestNode];
    setFreeSpace(disks.slice(1, 2), "none");
    await cluster.put(n1, "key", "after");
    const before = disks.map(({ writes }) => writes);
    // n2 reads its own store first, which has the previous value.
    for (let reads = 0; reads < 10; reads++) expect(await cluster.get(n2, "key")).toBe("after");
    expect(disks.map(({ writes }) => writes)).toEqual(before);
  });

  it("repair the keys they missed only after space is freed", async () => {
    const { cluster, disks } = await startCluster(5);
    const [n1, , n3] = cluster.nodes as [TestNode, TestNode, TestNode];
    const countValuesOnN3 = async () => {
      const { registers } = await n3.replica.inspect({ prefix: "missed", after: undefined, entriesMax: 99 });
      return registers.filter(({ content }) => content.kind === "value").length;
    };
    setFreeSpace(disks.slice(2), "low");
    for (let key = 0; key < 20; key++) await cluster.put(n1, `missed ${key}`, "value");
    await cluster.until("n3 reports the missing keys", () =>
      n3.replica.status().standings.some(({ store, missing }) => store === n3.replica.status().store && missing === 20),
    );
    expect(await countValuesOnN3()).toBe(0);
    setFreeSpace(disks, "ample");
    await cluster.until("n3 has all keys", async () => (await countValuesOnN3()) === 20);
  });

  it("postpone removing an unused promise until there is space for the write", async () => {
    const { cluster, disks } = await startCluster(7, holdLevel(4).options);
    const [n1] = cluster.nodes as [TestNode];
    const countRegisters = () => n1.replica.status().registers;
    const before = countRegisters();
    // Until the format level is raised, a change of a missing key leaves a temporary promise on disk.
    await cluster.change(n1, "missing", () => ({ kind: "keep", output: undefined }));
    expect(countRegisters()).toBe(before + 1);
    setFreeSpace(disks, "none");
    const writes = disks.map((disk) => disk.writes);
    const sinceMs = cluster.now();
    await cluster.until("the removal of the promise is overdue", () => cluster.now() - sinceMs > 10_000);
    expect(disks.map((disk) => disk.writes)).toEqual(writes);
    setFreeSpace(disks, "low");
    await cluster.until("the promise is gone", () => countRegisters() === before);
  });

  it("write nothing when no space is left, but still serve reads on which they agree", async () => {
    const { cluster, disks } = await startCluster(4);
    for (const node of cluster.nodes) await cluster.get(node, "key");
    setFreeSpace(disks, "none");
    const before = disks.map(({ writes }) => writes);
    for (const node of cluster.nodes) {
      expect(await cluster.get(node, "key")).toBe("before");
      await expect(cluster.put(node, "key", "after")).rejects.toMatchObject(noSpace);
    }
    // Even a delete needs a few bytes. It waits for space until its deadline.
    const [n1] = cluster.nodes as [TestNode];
    const deleted = cluster.change(n1, "key", () => ({ kind: "delete", output: undefined }), 1_000);
    await expect(deleted).rejects.toMatchObject(noSpace);
    expect(disks.map(({ writes }) => writes)).toEqual(before);
  });
});
