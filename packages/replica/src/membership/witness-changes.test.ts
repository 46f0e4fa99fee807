import { describe, expect, it, onTestFinished } from "vitest";
import { LostDataError } from "../api/error.ts";
import type { Frame } from "../api/frame.ts";
import { addMember } from "../member-changes.ts";
import { createMemoryDisk } from "../memory/index.ts";
import { type TestNode, testLimits } from "../test-support/cluster.test-support.ts";
import { type VirtualCluster, startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";
import {
  containsKind,
  changeMembersTo,
  epochOf,
  failoverMs,
  describeRoles,
  startWitnessCluster,
  waitForRoles,
  withRole,
} from "../test-support/witness.test-support.ts";

const healthy = "a b w:witness";
const withoutB = "a b:suspended w:witness";

/** Writes new keys through a node until `task` is done. Every write must succeed. Returns the keys. */
async function writeDuring(cluster: VirtualCluster, node: TestNode, task: Promise<unknown>): Promise<string[]> {
  const state = { isDone: false };
  const done = task.finally(() => (state.isDone = true));
  const keys: string[] = [];
  const prefix = `secret/${epochOf(node)}/`;
  while (!state.isDone) {
    const key = `${prefix}${keys.length}`;
    await cluster.put(node, key, key);
    keys.push(key);
    await cluster.pause(5);
  }
  await done;
  return keys;
}

const readAll = (cluster: VirtualCluster, node: TestNode, keys: readonly string[]) =>
  Promise.all(keys.map((key) => cluster.get(node, key)));

describe.each(["copy", "identity"] as const)("a membership change with the catch-up strategy %s", (catchUp) => {
  const limits = { change: { ...testLimits.change, catchUp } };

  it("converts three voters to two and a witness and back while serving, and sends the witness no data", async () => {
    const cluster = await startVirtualCluster(["a", "b", "c"], 1, { limits });
    onTestFinished(() => cluster.close());
    const [a, b, w] = [cluster.node("a"), cluster.node("b"), await cluster.add("w")];
    const leaked: Frame[] = [];
    cluster.network.filter((frame, _, to) => {
      if (to === w.address && JSON.stringify(frame.messages).includes("secret/")) leaked.push(frame);
      return "deliver";
    });
    // Only a and c have this key, and b will become the sole voter.
    cluster.network.cut(a.address, b.address);
    await cluster.put(a, "secret/first", "secret/first");
    cluster.network.heal();
    const keys = [
      "secret/first",
      ...(await writeDuring(cluster, b, changeMembersTo(a, [a, b, withRole(w, "witness")]))),
    ];
    a.crash();
    await waitForRoles(cluster, "a:suspended b w:witness", b);
    expect(await readAll(cluster, b, keys)).toEqual(keys);
    await a.restart();
    keys.push(...(await writeDuring(cluster, b, waitForRoles(cluster, healthy, a, b, w))));
    const d = await cluster.add("d");
    keys.push(...(await writeDuring(cluster, a, changeMembersTo(b, [a, b, d]))));
    b.crash();
    expect([describeRoles(d), await readAll(cluster, d, keys)]).toEqual(["a b d", keys]);
    expect(leaked).toEqual([]);
    expect(w.replica.status()).toMatchObject({ registers: 1, role: undefined, stage: { kind: "retired" } });
  });

  it("reads no values from a suspended voter, and restores it before the sole voter is removed", async () => {
    const failover = { timeoutMs: failoverMs, returnAfterMs: 60_000, returnAfterMaxMs: 60_000 };
    const cluster = await startWitnessCluster(2, { limits: { ...limits, failover } });
    const { a, b, w } = cluster;
    cluster.isolate(b);
    await cluster.put(a, "k", "1");
    const scanned: string[] = [];
    cluster.network.filter((frame, _, to) => {
      if (frame.messages.some(({ body }) => body.kind === "scan" && body.values)) scanned.push(to);
      return "deliver";
    });
    cluster.network.heal();
    await changeMembersTo(a, [b, w]);
    expect([describeRoles(b), await cluster.get(b, "k"), scanned]).toEqual(["b w:witness", "1", []]);
  });
});

/** Starts to replace b with c through a. Until `reconnect`, b and c exchange no messages, and the copy cannot finish. */
async function replaceVoterBeforeItConnects() {
  const cluster = await startWitnessCluster(13);
  const { a, b, w, network } = cluster;
  await cluster.put(a, "k", "1");
  const c = await cluster.add("c");
  network.cut(b.address, c.address);
  network.filter((frame) => (containsKind(frame, "scan") ? "drop" : "deliver"));
  const replaced = changeMembersTo(a, [a, c, w]);
  replaced.catch(() => {});
  await cluster.untilLayout("joint", b);
  const reconnect = (): void => {
    network.heal();
    network.filter(() => "deliver");
  };
  return { cluster, replaced, reconnect };
}

describe("a membership change with a witness", () => {
  it("replaces a failed witness, and the new one takes part in the next failover", async () => {
    const cluster = await startWitnessCluster(3);
    const { a, b, w } = cluster;
    w.crash();
    await changeMembersTo(a, [a, b, withRole(await cluster.add("x"), "witness")]);
    a.crash();
    await cluster.put(b, "k", "1");
    expect(describeRoles(b)).toBe("a:suspended b x:witness");
  });

  it("replaces a wiped witness and restores a voter that has only just restarted, without suspending it again", async () => {
    const cluster = await startWitnessCluster(11);
    const { a, b, w } = cluster;
    b.crash();
    await cluster.put(a, "k", "1");
    w.crash();
    w.disk = createMemoryDisk();
    await Promise.all([w.restart(), b.restart()]);
    const epoch = epochOf(a);
    await changeMembersTo(a, [a, b, w], { replace: [w.node] });
    expect([describeRoles(a), epochOf(a)]).toEqual([healthy, epoch + 2]);
    a.crash();
    expect(await cluster.get(b, "k")).toBe("1");
  });

  it("is not started by a format upgrade while a voter is suspended", async () => {
    const cluster = await startWitnessCluster(12);
    const { a, b, w } = cluster;
    b.crash();
    await cluster.untilLayout(withoutB, a);
    const epoch = epochOf(a);
    await changeMembersTo(a, [a, b, w], { upgrade: true });
    expect(epochOf(a)).toBe(epoch);
  });

  it("replaces a failed voter, also if the request precedes the failover", async () => {
    const cluster = await startWitnessCluster(4);
    const { a, b, w } = cluster;
    await cluster.put(a, "k", "1");
    const c = await cluster.add("c");
    b.crash();
    await changeMembersTo(a, [a, c, w], { expectedEpoch: epochOf(a) });
    a.crash();
    expect([await cluster.get(c, "k"), describeRoles(c)]).toEqual(["1", "a:suspended c w:witness"]);
  });

  it("is rejected if it keeps a suspended voter that does not answer", async () => {
    const cluster = await startWitnessCluster(5);
    const { a, b } = cluster;
    b.crash();
    await cluster.untilLayout(withoutB, a);
    const epoch = epochOf(a);
    await expect(changeMembersTo(a, [a, b, await cluster.add("c")], { allowDegraded: true })).rejects.toMatchObject({
      reason: "MEMBER_UNREACHABLE",
      message: expect.stringContaining("must restore or remove the suspended voter"),
    });
    expect(epochOf(a)).toBe(epoch);
  });

  it("completes if the other voter takes two failover timeouts to connect to the added one", async () => {
    const { cluster, replaced, reconnect } = await replaceVoterBeforeItConnects();
    await cluster.pause(2 * failoverMs);
    reconnect();
    await replaced;
    expect(describeRoles(cluster.a)).toBe("a c w:witness");
  });

  it("is aborted with the cause if the other voter cannot connect to the added one at all", async () => {
    const { cluster, replaced } = await replaceVoterBeforeItConnects();
    await expect(replaced).rejects.toThrow("aborted");
    await cluster.put(cluster.b, "k", "2");
    await cluster.until("b logs the cause", () =>
      JSON.stringify(cluster.b.events).includes("aborted because c is unreachable"),
    );
  });

  it("is aborted without waiting for a first connection if the sole voter restarts during a return", async () => {
    const cluster = await startWitnessCluster(14);
    const { a, b, network } = cluster;
    b.crash();
    await cluster.put(a, "k", "1");
    network.filter((frame) => (containsKind(frame, "scan") ? "drop" : "deliver"));
    await b.restart();
    await cluster.untilLayout("joint", a);
    for (const node of [a, b]) node.crash();
    await a.restart();
    // The restarted store does not vote for two of these timeouts (R19).
    await cluster.pause(3 * failoverMs);
    expect(describeRoles(a)).toBe(withoutB);
  });

  it("is aborted and followed by a failover if its coordinator dies", async () => {
    const cluster = await startWitnessCluster(6);
    const { a, b } = cluster;
    await cluster.put(a, "k", "1");
    cluster.network.filter((frame) => (containsKind(frame, "fill") ? "drop" : "deliver"));
    const change = changeMembersTo(b, [a, b, await cluster.add("c")]).catch((error: unknown) => error);
    await cluster.untilLayout("joint", a);
    const crashedAtMs = cluster.now();
    b.crash();
    await cluster.put(a, "k", "2");
    expect(cluster.now() - crashedAtMs).toBeLessThan(1.5 * failoverMs);
    expect([describeRoles(a), await change]).toMatchObject([withoutB, { outcome: "unknown" }]);
  });

  it("completes if a voter dies between the commit and its adoption", async () => {
    const cluster = await startVirtualCluster(["a", "b", "c"], 7);
    onTestFinished(() => cluster.close());
    const [a, b, w] = [cluster.node("a"), cluster.node("b"), await cluster.add("w")];
    cluster.network.filter((frame) => {
      if (containsKind(frame, "install")) b.crash();
      return "deliver";
    });
    await changeMembersTo(cluster.node("c"), [a, b, withRole(w, "witness")], {}, cluster.now() + 5_000);
    await cluster.put(a, "k", "1");
    expect(describeRoles(a)).toBe(withoutB);
  });

  it("is never taken over by the witness, which would have to read the data", async () => {
    const cluster = await startWitnessCluster(8);
    const { a, b, w } = cluster;
    cluster.network.filter((frame) => (containsKind(frame, "scan") ? "drop" : "deliver"));
    const change = changeMembersTo(a, [a, b, await cluster.add("c")]).catch((error: unknown) => error);
    await cluster.untilLayout("joint", w);
    for (const voter of [a, b, cluster.node("c")]) voter.crash();
    await Promise.all([change, cluster.pause(10 * testLimits.watchMs)]);
    expect(w.events.filter(({ kind }) => kind === "change")).toEqual([]);
  });
});

describe("a node that was started as a witness", () => {
  it("can neither create a cluster nor join one as a voter", async () => {
    const cluster = await startVirtualCluster(["a"], 9);
    onTestFinished(() => cluster.close());
    const [a, b, w] = [cluster.node("a"), await cluster.add("b"), await cluster.add("w", undefined, "witness")];
    const noBootstrap = { message: expect.stringContaining("a witness cannot be an initial member") };
    await expect(w.replica.form()).rejects.toMatchObject(noBootstrap);
    await expect(b.replica.formWith({ members: [b, w], token: "t" })).rejects.toMatchObject(noBootstrap);
    await expect(changeMembersTo(a, [a, w])).rejects.toMatchObject({
      reason: "INVALID_ARGUMENT",
      message: expect.stringContaining("was started as a witness"),
    });
    await addMember(a.replica, { ...w, role: "witness" }, Number.POSITIVE_INFINITY);
    expect(w.replica.role()).toBe("witness");
  });
});

describe("a voter whose disk was rolled back", () => {
  it("is detected by a restarted witness, and never becomes the sole voter", async () => {
    const cluster = await startWitnessCluster(10);
    const { a, b, w } = cluster;
    const backup = a.disk.clone();
    await cluster.put(a, "k", "1");
    await cluster.pause(1_200);
    for (const node of [a, b, w]) node.crash();
    a.disk = backup;
    await Promise.all([w.restart(), a.restart()]);
    await cluster.pause(5 * failoverMs);
    expect(a.events).toContainEqual({ kind: "fatal", error: expect.any(LostDataError) });
    expect(describeRoles(w)).toBe(healthy);
  });
});
