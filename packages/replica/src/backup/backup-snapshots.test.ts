import { afterEach, describe, expect, it } from "vitest";
import type { BackupSnapshot } from "../api/backup-snapshot.ts";
import { decodeContent } from "../encoding/envelope.ts";
import { decodeText } from "../encoding/text.ts";
import { type TestNode, reconfigure, toTargets } from "../test-support/cluster.test-support.ts";
import { snapshotFailpoints } from "./snapshot-coordinator.ts";
import { type VirtualCluster, startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";

const seed = Number(process.env["SEED"]);
console.info(`cut tests: SEED=${seed}`);

let cluster: VirtualCluster;
afterEach(() => cluster.close());

/** Returns each key of a snapshot with its text, or with `deleted` for a tombstone. */
async function readContents(snapshot: BackupSnapshot): Promise<Record<string, string>> {
  const contents: Record<string, string> = {};
  for await (const page of snapshot.pages()) {
    for (const { key, content } of page) {
      const { payload } = decodeContent(content);
      contents[key] = payload === undefined ? "deleted" : decodeText(payload);
    }
  }
  return contents;
}

describe("backup snapshot (R25)", () => {
  it("contains all earlier writes and no later ones, while clients keep writing", async () => {
    cluster = await startVirtualCluster(["a", "b", "c"], seed);
    const [a, b] = [cluster.node("a"), cluster.node("b")] as [TestNode, TestNode];
    for (let number = 0; number < 300; number++) await cluster.put(b, `key ${String(number).padStart(3, "0")}`, "1");
    await cluster.remove(b, "key 007");
    const snapshot = await a.replica.cut(cluster.now() + 5_000);
    await cluster.put(b, "key 008", "2");
    await cluster.put(b, "later", "2");
    expect(snapshot.members).toContain("a");
    expect(snapshot.members).toHaveLength(2);
    const contents = await readContents(snapshot);
    expect(Object.keys(contents)).toHaveLength(300);
    expect(Object.keys(contents)).toEqual(Object.keys(contents).toSorted());
    expect(contents).toMatchObject({ "key 007": "deleted", "key 008": "1" });
    expect(await cluster.get(a, "key 008")).toBe("2");
    await snapshot.close();
    await expect(readContents(snapshot)).rejects.toMatchObject({ reason: "MEMBER_UNREACHABLE" });
  });

  it("does not cause a disk write on the next read of a key", async () => {
    cluster = await startVirtualCluster(["a", "b", "c"], seed);
    const a = cluster.node("a");
    await cluster.put(a, "key", "1");
    await (await a.replica.cut(cluster.now() + 5_000)).close();
    const getDurableSequences = () => cluster.nodes.map(({ replica }) => replica.status().durableSequence);
    const before = getDurableSequences();
    expect(await cluster.get(a, "key")).toBe("1");
    expect(await cluster.get(cluster.node("b"), "key")).toBe("1");
    expect(getDurableSequences()).toEqual(before);
  });

  it("includes writes that the coordinating member missed while it was down", async () => {
    cluster = await startVirtualCluster(["a", "b", "c"], seed);
    const [a, b] = [cluster.node("a"), cluster.node("b")] as [TestNode, TestNode];
    await cluster.put(a, "old", "1");
    await cluster.put(a, "changed", "1");
    b.crash();
    await cluster.put(a, "changed", "2");
    await cluster.put(a, "new", "2");
    await b.restart();
    const snapshot = await b.replica.cut(cluster.now() + 5_000);
    expect(b.replica.status()).toMatchObject({ registers: 3 });
    expect(await readContents(snapshot)).toEqual({ changed: "2", new: "2", old: "1" });
  });

  it("does not prevent a concurrent membership change from completing", async () => {
    cluster = await startVirtualCluster(["a", "b"], seed);
    const [a, b] = [cluster.node("a"), cluster.node("b")] as [TestNode, TestNode];
    const [begun, taken] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    const c = await cluster.add("c", async (name) => {
      if (name !== "reconfig-decide-joint") return;
      begun.resolve();
      await taken.promise;
    });
    await reconfigure(a, [a, b, c]);
    const changed = reconfigure(c, [b, c]);
    await begun.promise;
    const snapshot = await a.replica.cut(cluster.now() + 5_000);
    taken.resolve();
    await changed;
    expect(await readContents(snapshot)).toEqual({});
    const { configuration } = b.replica.status();
    expect(configuration?.kind === "stable" && configuration.members.map(({ node }) => node)).toEqual(["b", "c"]);
  });

  it("does not let a membership change with a wrong expected epoch proceed", async () => {
    cluster = await startVirtualCluster(["a", "b", "c"], seed);
    const [a, c] = [cluster.node("a"), cluster.node("c")];
    const { epoch } = c.replica.status().configuration ?? { epoch: 0 };
    cluster.network.filter((_, __, to) => (to === c.address ? "drop" : "deliver"));
    await (await a.replica.cut(cluster.now() + 5_000)).close();
    expect(c.replica.status().configuration?.epoch).toBe(epoch);
    cluster.network.filter(undefined);
    const request = { target: toTargets(cluster.nodes), replace: [], expectedEpoch: epoch - 1, dryRun: false };
    const changed = c.replica.reconfigure(request, () => {}, Infinity);
    await expect(changed).rejects.toMatchObject({ reason: "EPOCH_MISMATCH", outcome: "not-applied" });
  });

  it("does not let an interrupted membership change restart while another one is running", async () => {
    cluster = await startVirtualCluster(["a", "b", "c"], seed);
    const [a, b, c] = [cluster.node("a"), cluster.node("b"), cluster.node("c")];
    cluster.network.filter((_, __, to) => (to === c.address ? "drop" : "deliver"));
    await (await a.replica.cut(cluster.now() + 5_000)).close();
    const reconfigureTo = (nodes: readonly TestNode[]): Promise<unknown> =>
      c.replica.reconfigure(
        { target: toTargets(nodes), replace: [], expectedEpoch: undefined, dryRun: false },
        () => {},
        Infinity,
      );
    let second: Promise<unknown> | undefined;
    cluster.network.filter(() => {
      // The first change has learned of the snapshot's epoch, and is fetching its configuration.
      if (c.replica.status().lastChange !== undefined) second ??= reconfigureTo([b, c]);
      return "deliver";
    });
    await expect(reconfigureTo([a, b, c])).rejects.toMatchObject({ reason: "EPOCH_MISMATCH", outcome: "not-applied" });
    await second;
    const { configuration } = a.replica.status();
    expect(configuration?.kind === "stable" && configuration.members.map(({ node }) => node)).toEqual(["b", "c"]);
  });

  it("is abandoned by the other members if its coordinator dies before taking its own store snapshot", async () => {
    cluster = await startVirtualCluster(["a"], seed);
    const [a, b] = [cluster.node("a"), await cluster.add("b")];
    const c = await cluster.add("c", async (name) => {
      if (name !== "cut-adopt") return;
      c.crash();
      await new Promise(() => undefined);
    });
    await reconfigure(a, [a, b, c]);
    const epochOf = ({ replica }: TestNode) => replica.status().configuration?.epoch ?? 0;
    const before = epochOf(a);
    c.replica.cut(cluster.now() + 5_000).catch(() => undefined);
    await cluster.until("a and b have adopted the snapshot's epoch", () => epochOf(a) > before && epochOf(b) > before);
    await cluster.put(a, "meanwhile", "1");
    expect(await cluster.get(b, "meanwhile")).toBe("1");
    expect([epochOf(a), epochOf(b)]).toEqual([before + 2, before + 2]);
  });

  it.each(snapshotFailpoints)("delays clients by less than a second if its coordinator dies at %s", async (step) => {
    cluster = await startVirtualCluster(["a"], seed);
    const dead = Promise.withResolvers<void>();
    const [a, b] = [cluster.node("a"), await cluster.add("b")];
    const c = await cluster.add("c", async (name) => {
      if (name !== step) return;
      c.crash();
      dead.resolve();
      await new Promise(() => undefined);
    });
    await reconfigure(a, [a, b, c]);
    c.replica.cut(cluster.now() + 5_000).catch(() => undefined);
    await dead.promise;
    const begunMs = cluster.now();
    await cluster.put(a, "meanwhile", "1");
    expect(await cluster.get(b, "meanwhile")).toBe("1");
    expect(cluster.now() - begunMs).toBeLessThan(1_000);
    await c.restart();
    const snapshot = await a.replica.cut(cluster.now() + 5_000);
    expect(await readContents(snapshot)).toEqual({ meanwhile: "1" });
  });
});
