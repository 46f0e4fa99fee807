import { afterEach, describe, expect, it } from "vitest";
import { openSnapshotsMax } from "../acceptor/backup-snapshots.ts";
import type { BackupSnapshot } from "../api/backup-snapshot.ts";
import type { AcceptorStore, StoreSnapshot } from "../api/ports.ts";
import { type TestNode, reconfigure } from "../test-support/cluster.test-support.ts";
import { type VirtualCluster, startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";
import { waitingMax } from "./snapshot-queue.ts";

let cluster: VirtualCluster;
afterEach(() => cluster.close());

/** Starts a cluster whose stores count their open snapshots. */
async function startCluster(names: readonly string[], seed = 1) {
  const snapshots = { open: 0, closedWhileRead: 0 };
  const trackSnapshot = (snapshot: StoreSnapshot): StoreSnapshot => {
    let reading = 0;
    snapshots.open++;
    return {
      list: async (...range) => {
        reading++;
        await cluster.pause(7);
        return await snapshot.list(...range).finally(() => reading--);
      },
      close: () => {
        snapshots.open--;
        if (reading > 0) snapshots.closedWhileRead++;
        return snapshot.close();
      },
    };
  };
  const wrapStore = (inner: AcceptorStore): AcceptorStore => {
    const take = (inner.snapshot as () => StoreSnapshot).bind(inner);
    return Object.assign(inner, { snapshot: () => trackSnapshot(take()) });
  };
  cluster = await startVirtualCluster(names, seed, { store: wrapStore });
  // This wait times out long before the stores' idle timeout would free an unread snapshot.
  const waitUntilAllClosed = () => cluster.until("all snapshots are closed", () => snapshots.open === 0);
  return { snapshots, waitUntilAllClosed };
}

const takeSnapshotAt = ({ replica }: TestNode, isWanted?: () => boolean) =>
  replica.cut(cluster.now() + 20_000, isWanted);
const epochOf = ({ replica }: TestNode) => replica.status().configuration?.epoch ?? 0;

async function readKeys(cut: BackupSnapshot): Promise<readonly string[]> {
  const keys: string[] = [];
  for await (const page of cut.pages()) keys.push(...page.map(({ key }) => key));
  return keys;
}

describe("concurrent backup snapshots (R25)", () => {
  it.each([1, 2, 3, 4])("all succeed when five members each request four concurrently (seed %i)", async (seed) => {
    const { waitUntilAllClosed } = await startCluster(["a", "b", "c", "d", "e"], seed);
    await cluster.put(cluster.node("a"), "key", "1");
    const backupSnapshots = await Promise.all(
      cluster.nodes.flatMap((node) => [0, 1, 2, 3].map(() => takeSnapshotAt(node))),
    );
    expect(new Set(backupSnapshots.map(({ epoch }) => epoch)).size).toBeLessThanOrEqual(10);
    // Closing a shared snapshot must not affect its other readers.
    for (const cut of backupSnapshots) {
      expect(await readKeys(cut)).toEqual(["key"]);
      await cut.close();
      await cut.close();
    }
    await waitUntilAllClosed();
  });

  it("a request never shares a snapshot that was proposed before the request arrived", async () => {
    await startCluster(["a", "b"]);
    const [taken, resume] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    const c = await cluster.add("c", async (name) => {
      if (name !== "cut-confirm") return;
      taken.resolve();
      await resume.promise;
    });
    await reconfigure(cluster.node("a"), cluster.nodes);
    const first = takeSnapshotAt(c);
    await taken.promise;
    await cluster.put(c, "acknowledged", "1");
    const second = takeSnapshotAt(c);
    resume.resolve();
    expect(await readKeys(await first)).toEqual([]);
    expect(await readKeys(await second)).toEqual(["acknowledged"]);
  });

  it("a snapshot is not confirmed by the store snapshots of a later epoch", async () => {
    const { waitUntilAllClosed } = await startCluster(["a"]);
    const [taken, resume] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    const b = await cluster.add("b", async (name) => {
      if (name !== "cut-confirm") return;
      taken.resolve();
      await resume.promise;
    });
    await reconfigure(cluster.node("a"), cluster.nodes);
    const overtaken = takeSnapshotAt(b);
    await taken.promise;
    const later = await takeSnapshotAt(cluster.node("a"));
    resume.resolve();
    expect((await overtaken).epoch).toBeGreaterThan(later.epoch);
    const earlier = await overtaken;
    await Promise.all([later.close(), earlier.close()]);
    await waitUntilAllClosed();
  });

  it("a request waits while the stores hold their limit of snapshots, and evicts none", async () => {
    const { waitUntilAllClosed } = await startCluster(["a"]);
    const a = cluster.node("a");
    await cluster.put(a, "key", "1");
    const open: BackupSnapshot[] = [];
    while (open.length < openSnapshotsMax) open.push(await takeSnapshotAt(a));
    await expect(a.replica.cut(cluster.now() + 1_000)).rejects.toThrow(`already holds ${openSnapshotsMax} snapshots`);
    const queued = takeSnapshotAt(a);
    for (const cut of open) expect(await readKeys(cut)).toEqual(["key"]);
    for (const cut of open) await cut.close();
    expect(await readKeys(await queued)).toEqual(["key"]);
    await (await queued).close();
    await waitUntilAllClosed();
  });

  it("cancelled requests leave the queue and cause no snapshot later", async () => {
    const { snapshots } = await startCluster(["a", "b"]);
    const [a, b] = [cluster.node("a"), cluster.node("b")];
    const epoch = epochOf(a);
    b.crash();
    let isWanted = true;
    const requests = Promise.allSettled(Array.from({ length: waitingMax }, () => takeSnapshotAt(a, () => isWanted)));
    await expect(takeSnapshotAt(a)).rejects.toMatchObject({ reason: "OVERLOADED", outcome: "not-applied" });
    const cancelledAt = cluster.now();
    isWanted = false;
    expect((await requests).filter(({ status }) => status === "rejected")).toHaveLength(waitingMax);
    expect(cluster.now() - cancelledAt).toBeLessThan(2_000);
    await b.restart();
    await cluster.pause(3_000);
    expect([epochOf(a), snapshots.open]).toEqual([epoch, 0]);
  });

  it("a snapshot is released if its request timed out while it was being taken", async () => {
    const { waitUntilAllClosed } = await startCluster(["a", "b"]);
    const resume = Promise.withResolvers<void>();
    const c = await cluster.add("c", async (name) => (name === "cut-confirm" ? await resume.promise : undefined));
    await reconfigure(cluster.node("a"), cluster.nodes);
    await expect(c.replica.cut(cluster.now() + 500)).rejects.toMatchObject({ outcome: "not-applied" });
    resume.resolve();
    await expect(waitUntilAllClosed()).resolves.toBeUndefined();
  });

  it("a snapshot can be released while its pages are being read", async () => {
    const { snapshots, waitUntilAllClosed } = await startCluster(["a", "b", "c"]);
    const a = cluster.node("a");
    await Promise.all(Array.from({ length: 600 }, (_, at) => cluster.put(a, `key ${at}`, "1")));
    for (let waitMs = 0; waitMs < 20; waitMs += 4) {
      const cut = await takeSnapshotAt(a);
      await cut.pages()[Symbol.asyncIterator]().next();
      await cluster.pause(waitMs);
      await cut.close();
      await waitUntilAllClosed();
    }
    expect(snapshots.closedWhileRead).toBeGreaterThan(0);
    expect(cluster.nodes.flatMap(({ events }) => events.filter(({ kind }) => kind === "fatal"))).toEqual([]);
  });
});
