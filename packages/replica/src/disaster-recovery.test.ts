import type { NodeId } from "@quorate/membership";
import { describe, expect, it, onTestFinished } from "vitest";
import { mergeStoreRegisters } from "./restore/merge-stores.ts";
import { BackupResolver } from "./restore/backup-resolver.ts";
import { type SurvivingStore, type Survey, surveyStores } from "./restore/survey.ts";
import { decodeText } from "./encoding/text.ts";
import { type MemoryDisk, createMemoryDisk, createMemoryStore } from "./memory/index.ts";
import { type VirtualCluster, startVirtualCluster } from "./test-support/virtual-cluster.test-support.ts";

interface NamedStore extends SurvivingStore {
  readonly node: string;
}

/** Starts three members whose disks can be read directly. */
async function startCluster(
  seed = 1,
): Promise<{ readonly cluster: VirtualCluster; readonly read: (node: string) => Promise<NamedStore> }> {
  const disks: MemoryDisk[] = [];
  const store = () => {
    const disk = createMemoryDisk();
    disks.push(disk);
    return createMemoryStore(disk);
  };
  const cluster = await startVirtualCluster(["n1", "n2", "n3"], seed, { store });
  onTestFinished(() => cluster.close());
  const read = async (node: string): Promise<NamedStore> => {
    const disk = disks[Number(node.slice(1)) - 1];
    if (disk === undefined) throw new Error(`there is no ${node}`);
    const copy = createMemoryStore(disk.clone());
    const head = await copy.open();
    return { node, head, list: (after, entriesMax, bytesMax) => copy.list(after, entriesMax, bytesMax) };
  };
  return { cluster, read };
}

function surveyOrThrow(stores: readonly NamedStore[]): Survey<NamedStore> {
  const survey = surveyStores(stores);
  if (typeof survey === "string") throw new Error(survey);
  return survey;
}

async function recoverContents({ members }: Survey<NamedStore>): Promise<Record<string, string>> {
  const contents: Record<string, string> = {};
  const settling = new BackupResolver();
  for await (const page of mergeStoreRegisters(members.map(({ store }) => store))) {
    for (const { key, content } of page) {
      const kept = settling.settle(key, content);
      if (kept !== undefined) contents[key] = decodeText(kept.payload);
    }
  }
  return contents;
}

describe("disaster recovery from surviving stores", () => {
  it("recovers all acknowledged writes from a majority, and reports the missing members otherwise", async () => {
    const { cluster, read } = await startCluster();
    const [n1, n3] = [cluster.node("n1"), cluster.node("n3")];
    await cluster.put(n1, "a", "old");
    await cluster.put(n1, "b", "old");
    await cluster.until("all members have both keys", async () => (await read("n3")).head.registers === 3);
    n3.crash();
    await cluster.put(n1, "a", "new");
    await cluster.remove(n1, "b");
    await cluster.put(n1, "c", "new");
    const both = surveyOrThrow([await read("n3"), await read("n1")]);
    expect(both).toMatchObject({ isMajority: true, missing: [{ node: "n2" }], strangers: [] });
    expect(await recoverContents(both)).toEqual({ a: "new", c: "new" });
    const alone = surveyOrThrow([await read("n3")]);
    expect(alone).toMatchObject({ isMajority: false, missing: [{ node: "n1" }, { node: "n2" }] });
    expect(await recoverContents(alone)).toEqual({ a: "old", b: "old" });
  });

  it("ignores the store of a removed member, and detects an outdated disk copy from the other members' records", async () => {
    const { cluster, read } = await startCluster();
    const [n1, n2, n3] = ["n1", "n2", "n3"].map((name) => cluster.node(name));
    if (n1 === undefined || n2 === undefined || n3 === undefined) throw new Error("three nodes were started");
    await cluster.put(n1, "gone", "x");
    const removed = await read("n3");
    const target = [n1, n2].map(({ node, address }) => ({ node, address }));
    const request = { target, replace: [] as readonly NodeId[], expectedEpoch: undefined, dryRun: false };
    await n1.replica.reconfigure(request, () => {}, cluster.now() + 10_000);
    const old = await read("n2");
    await cluster.remove(n1, "gone");
    // A store persists the other members' batch sequence numbers only with its next write.
    await cluster.pause(2_000);
    await cluster.put(n1, "more", "1");
    await cluster.put(n1, "more", "2");
    const survey = surveyOrThrow([removed, await read("n1"), await read("n2")]);
    expect(survey).toMatchObject({ isMajority: true, missing: [], strangers: [{ node: "n3" }] });
    expect(await recoverContents(survey)).toEqual({ more: "2" });
    expect(surveyStores([await read("n3")])).toBe(
      "none of these stores belongs to a current member; the members are n1, n2",
    );
    const aged = surveyOrThrow([await read("n1"), old]);
    expect(aged.isMajority).toBe(false);
    expect(aged.members.map(({ lostBatches }) => lostBatches > 0)).toEqual([false, true]);
  });

  it("rejects stores that belong to no cluster or to different clusters, or are copies of each other", async () => {
    const { cluster, read } = await startCluster();
    await cluster.put(cluster.node("n1"), "a", "1");
    const [blank, other] = [createMemoryStore(createMemoryDisk()), await startCluster(2)];
    const remains = {
      node: "blank",
      head: await blank.open(),
      list: () => Promise.reject(new Error("it is not read")),
    };
    expect(surveyStores([remains])).toMatch("none of these stores belongs to a cluster");
    expect(surveyStores([await read("n1"), await read("n1")])).toMatch("copies of the store of member n1");
    expect(surveyStores([await read("n1"), await other.read("n2")])).toMatch("different clusters");
  });
});
