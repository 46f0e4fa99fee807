import type { Role } from "@quorate/membership";
import { describe, expect, it } from "vitest";
import type { Frame } from "../api/frame.ts";
import type { FreeSpace } from "../api/ports.ts";
import { decodeText, encodeText } from "../encoding/text.ts";
import type { TestNode } from "../test-support/cluster.test-support.ts";
import { increment, incrementCommand, incrementCommands } from "../test-support/increment.test-support.ts";
import {
  type WitnessCluster,
  changeMembersTo,
  containsKind,
  epochOf,
  failoverMs,
  describeRoles,
  startWitnessCluster,
} from "../test-support/witness.test-support.ts";

const healthy = "a b w:witness";
const withoutB = "a b:suspended w:witness";

function append(cluster: WitnessCluster, node: TestNode, key: string, suffix: string): Promise<unknown> {
  return cluster.change(node, key, (current) => ({
    kind: "write",
    payload: encodeText(`${current === undefined ? "" : decodeText(current.payload)}${suffix}`),
    output: undefined,
  }));
}

describe("failover in a cluster of two voters and a witness", () => {
  it("resumes writes shortly after the timeout, and applies a write in flight exactly once", async () => {
    const cluster = await startWitnessCluster(1);
    const { a, b, w } = cluster;
    await append(cluster, b, "k", "1");
    const [epoch, crashedAtMs] = [epochOf(a), cluster.now()];
    b.crash();
    await Promise.all([append(cluster, a, "k", "2"), append(cluster, a, "new", "x")]);
    expect(cluster.now() - crashedAtMs).toBeLessThan(1.5 * failoverMs);
    expect([await cluster.get(a, "k"), await cluster.get(a, "new")]).toEqual(["12", "x"]);
    await cluster.untilLayout(withoutB, a, w);
    expect(epochOf(a)).toBe(epoch + 1);
    expect(w.replica.status().unreachable).toEqual([b.replica.status().store]);
  });

  it("completes the writes in flight on a suspended voter that can still reach the remaining voter", async () => {
    const cluster = await startWitnessCluster(2);
    const { a, b, w } = cluster;
    await append(cluster, a, "k", "1");
    cluster.network.cut(b.address, w.address);
    cluster.network.filter((frame, from) => (from === b.address && containsKind(frame, "accept") ? "drop" : "deliver"));
    const writes = Promise.all([append(cluster, b, "k", "2"), append(cluster, b, "new", "x")]);
    await cluster.pause(20);
    cluster.isolate(b);
    await cluster.untilLayout(withoutB, a);
    cluster.network.filter(undefined);
    cluster.network.heal();
    await writes;
    expect([await cluster.get(a, "k"), await cluster.get(a, "new")]).toEqual(["12", "x"]);
  });

  it("stops waiting for a voter that can only send as soon as it is suspended", async () => {
    const cluster = await startWitnessCluster(2, { commands: incrementCommands, limits: { roundMs: 30 } });
    const { a, b } = cluster;
    await cluster.change(b, "k", increment);
    let isForwarded = false;
    cluster.network.filter((frame, _, to) => {
      isForwarded ||= containsKind(frame, "forward");
      return to === b.address && isForwarded ? "drop" : "deliver";
    });
    const deadline = cluster.now() + 5_000;
    // A large command gets a timeout that is much longer than the failover's.
    const command = { ...incrementCommand, encode: () => new Uint8Array(900_000) };
    const write = a.replica.change("k", increment, deadline, command);
    await cluster.until("the write is forwarded", () => isForwarded);
    const request = a.replica.relay.send(b.replica.status().store, Uint8Array.of(1), deadline);
    const ends = [write, request].map(async (pending) => (await pending, cluster.now()));
    await cluster.untilLayout(withoutB, a);
    const suspendedAtMs = cluster.now();
    for (const endedAtMs of await Promise.all(ends)) expect(endedAtMs - suspendedAtMs).toBeLessThan(10);
  });

  it("does not cause a key to be rewritten on its first read afterwards", async () => {
    const cluster = await startWitnessCluster(3);
    const { a, b } = cluster;
    await cluster.put(b, "k", "1");
    b.crash();
    await cluster.untilLayout(withoutB, a);
    const before = a.replica.status().durableSequence;
    expect(await cluster.get(a, "k")).toBe("1");
    expect(a.replica.status().durableSequence).toBe(before);
  });

  it("suspects nobody during a membership change in which a round trip takes most of the timeout", async () => {
    const cluster = await startWitnessCluster(4);
    const { a, b } = cluster;
    const network = cluster.network as unknown as { post(delivery: { frame: Frame }): void };
    const post = network.post.bind(network);
    let delayMs = 0.1 * failoverMs;
    let hasAccepted = false;
    const suspected = new Set<string>();
    network.post = (delivery) => {
      for (const store of b.replica.status().unreachable ?? []) suspected.add(store);
      // The link slows down with the change, but no gap between two responses comes near the timeout.
      if (containsKind(delivery.frame, "adopt") && hasAccepted) delayMs = 0.45 * failoverMs;
      hasAccepted ||= containsKind(delivery.frame, "accept");
      cluster.clock.after(delayMs, () => post(delivery));
    };
    await changeMembersTo(a, [a, b]);
    expect([...suspected]).toEqual([]);
  });

  it("changes nothing when the witness fails", async () => {
    const cluster = await startWitnessCluster(4);
    const { a, b, w } = cluster;
    const epoch = epochOf(a);
    w.crash();
    await cluster.pause(3 * failoverMs);
    await cluster.put(a, "k", "1");
    expect([await cluster.get(b, "k"), epochOf(a)]).toEqual(["1", epoch]);
  });

  it("never lets an isolated voter serve a stale read", async () => {
    const cluster = await startWitnessCluster(5);
    const { a, b } = cluster;
    await cluster.put(b, "k", "old");
    cluster.isolate(b);
    await cluster.put(a, "k", "new");
    await expect(b.replica.read("k", cluster.now() + 3 * failoverMs)).rejects.toMatchObject({ reason: "NO_QUORUM" });
    expect(describeRoles(b)).toBe(healthy);
  });

  it("chooses exactly one survivor, without flapping, if the voters are partitioned only from each other", async () => {
    const cluster = await startWitnessCluster(6);
    const { a, b, w } = cluster;
    const epoch = epochOf(a);
    cluster.network.cut(a.address, b.address);
    await cluster.pause(6 * failoverMs);
    expect([a, b, w].map(epochOf)).toEqual([epoch + 1, epoch + 1, epoch + 1]);
    const [survivor, deposed] = a.replica.role() === "voter" ? [a, b] : [b, a];
    await cluster.put(survivor, "k", "1");
    await expect(cluster.get(deposed, "k")).rejects.toMatchObject({
      reason: "NOT_READY",
      outcome: "not-applied",
      metadata: { role: "suspended", members: survivor.address },
    });
  });

  it("suspends a voter whose disk is full, and restores it when it has space", async () => {
    const freeSpace: FreeSpace[] = [];
    const cluster = await startWitnessCluster(7, {
      store: (store) => {
        const index = freeSpace.push("ample") - 1;
        return Object.assign(store, { room: () => freeSpace[index] ?? "ample" });
      },
    });
    freeSpace[1] = "low";
    await cluster.untilLayout(withoutB, cluster.a);
    await cluster.put(cluster.a, "k", "1");
    const epoch = epochOf(cluster.a);
    await cluster.pause(4 * failoverMs);
    expect(epochOf(cluster.a)).toBe(epoch);
    freeSpace[1] = "ample";
    await cluster.untilLayout(healthy, cluster.a, cluster.b);
  });

  it("happens immediately, without the timeout, when a voter drains", async () => {
    const cluster = await startWitnessCluster(8);
    const { a, b } = cluster;
    const startedAtMs = cluster.now();
    await b.replica.drain(Number.POSITIVE_INFINITY);
    b.crash();
    expect(describeRoles(a)).toBe(withoutB);
    await cluster.put(a, "k", "1");
    expect(cluster.now() - startedAtMs).toBeLessThan(failoverMs / 2);
  });

  it("is abandoned by a voter that begins to drain during the prepare phase", async () => {
    const cluster = await startWitnessCluster(9);
    const { a, b, w } = cluster;
    // The rounds that follow the last membership change must not trigger the drain.
    await cluster.pause(5 * failoverMs);
    let drained: Promise<unknown> | undefined;
    cluster.isolate(b);
    cluster.network.filter((frame, from) => {
      if (from === a.address && containsKind(frame, "prepare")) drained ??= a.replica.drain(Number.POSITIVE_INFINITY);
      return "deliver";
    });
    await cluster.until("the failover has begun", () => drained !== undefined);
    await Promise.all([drained, cluster.pause(failoverMs)]);
    expect([a, w].map(describeRoles)).toEqual([healthy, healthy]);
    a.crash();
    cluster.network.heal();
    await cluster.untilLayout("a:suspended b w:witness", b, w);
  });

  it("does not happen when both voters drain", async () => {
    const cluster = await startWitnessCluster(9);
    const { a, b } = cluster;
    await Promise.all([a, b].map(({ replica }) => replica.drain(Number.POSITIVE_INFINITY)));
    await cluster.pause(failoverMs);
    expect([a, b].map(describeRoles)).toEqual([healthy, healthy]);
  });
});

describe("restoring a suspended voter", () => {
  it("copies the writes and deletions that the voter missed, so that it can later serve alone", async () => {
    const cluster = await startWitnessCluster(10);
    const { a, b, w } = cluster;
    const roles: (Role | undefined)[] = [];
    b.replica.onRoleChange((role) => roles.push(role));
    await Promise.all([cluster.put(a, "kept", "old"), cluster.put(a, "deleted", "old")]);
    cluster.isolate(b);
    await Promise.all([cluster.put(a, "kept", "new"), cluster.put(a, "added", "new"), cluster.remove(a, "deleted")]);
    cluster.network.heal();
    await cluster.untilLayout(withoutB, b);
    await cluster.untilLayout(healthy, a, b, w);
    expect(roles).toEqual(["suspended", "voter"]);
    a.crash();
    const values = await Promise.all(["kept", "added", "deleted"].map((key) => cluster.get(b, key)));
    expect(values).toEqual(["new", "new", undefined]);
  });

  it("is aborted within the failover timeout if the voter fails again", async () => {
    const cluster = await startWitnessCluster(11);
    const { a, b } = cluster;
    cluster.isolate(b);
    await cluster.put(a, "k", "1");
    cluster.network.filter((frame) => (containsKind(frame, "fill") ? "drop" : "deliver"));
    cluster.network.heal();
    await cluster.untilLayout("joint", a, b);
    const crashedAtMs = cluster.now();
    b.crash();
    await cluster.put(a, "k", "2");
    expect(cluster.now() - crashedAtMs).toBeLessThan(1.5 * failoverMs);
    expect(describeRoles(a)).toBe(withoutB);
  });

  it("is aborted after the longer timeout if the voter still sends but receives nothing", async () => {
    const cluster = await startWitnessCluster(14);
    const { a, b } = cluster;
    cluster.isolate(b);
    await cluster.put(a, "k", "1");
    cluster.network.filter((frame) => (containsKind(frame, "fill") ? "drop" : "deliver"));
    cluster.network.heal();
    await cluster.untilLayout("joint", a, b);
    const cutAtMs = cluster.now();
    cluster.network.filter((_, __, to) => (to === b.address ? "drop" : "deliver"));
    await cluster.put(a, "k", "2");
    expect(cluster.now() - cutAtMs).toBeLessThan(6 * failoverMs);
    expect(describeRoles(a)).toBe(withoutB);
  });

  it("succeeds at a new address, after the voter has missed more epochs than the history retains", async () => {
    const cluster = await startWitnessCluster(15, { limits: { retainedLinks: 2 } });
    const { a, b } = cluster;
    await cluster.put(a, "deleted", "old");
    b.crash();
    await Promise.all([cluster.remove(a, "deleted"), cluster.put(a, "added", "new")]);
    for (let backup = 0; backup < 4; backup++) await (await a.replica.cut(cluster.now() + 5_000)).close();
    await b.restart("memory://moved");
    await cluster.untilLayout(healthy, a, b);
    a.crash();
    expect([await cluster.get(b, "deleted"), await cluster.get(b, "added")]).toEqual([undefined, "new"]);
  });

  it("backs off until a flapping voter no longer stays healthy long enough to be restored", async () => {
    const cluster = await startWitnessCluster(12);
    const { a, b } = cluster;
    const epoch = epochOf(a);
    for (let flap = 0; flap < 5; flap++) {
      cluster.isolate(b);
      await cluster.pause(2 * failoverMs);
      cluster.network.heal();
      await cluster.pause(3.5 * failoverMs);
    }
    // The epoch advances once for the failover, twice for restoring the voter, and once for the second failover.
    expect([epochOf(a) - epoch, describeRoles(a)]).toEqual([4, withoutB]);
    await cluster.untilLayout(healthy, a, b);
  });
});

describe("restart with a witness", () => {
  it("keeps a restarted sole voter from serving until a majority of the members has responded", async () => {
    const cluster = await startWitnessCluster(13);
    const { a, b } = cluster;
    b.crash();
    await cluster.put(a, "k", "1");
    a.crash();
    cluster.isolate(a);
    await a.restart();
    await expect(a.replica.read("k", cluster.now() + 6 * failoverMs)).rejects.toMatchObject({ reason: "NO_QUORUM" });
    cluster.network.heal();
    expect(await cluster.get(a, "k")).toBe("1");
  });
});
