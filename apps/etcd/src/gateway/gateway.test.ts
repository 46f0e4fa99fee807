import { beforeEach, describe, expect, it, vi } from "vitest";
import { clientError, settle } from "../log/logs.test-support.ts";
import { methods } from "../wire/methods.ts";
import type { Gateway } from "./api.ts";
import { TestCluster, bytes, call, openWatch, put, unreachable } from "./gateways.test-support.ts";

const key = bytes("k");
const advance = (ms: number) => vi.advanceTimersByTimeAsync(ms);
const failWrites = (error: Error) => (name: string) => (name.endsWith("write") ? error : undefined);
let cluster: TestCluster;
let a: Gateway;

beforeEach(async () => {
  cluster = new TestCluster();
  a = await cluster.open("a");
});

describe("KV", () => {
  it.each(["range", "txn"] as const)(
    "congestion delays a large %s until it is canceled, but no small one",
    async (name) => {
      let isCongested = true;
      const b = await cluster.open("b", { isCongested: () => isCongested });
      await put(b, "k", 1_000_000);
      const { encode, decode } = methods.range.request;
      const requestRange = decode(encode({ key }));
      const request = { ...requestRange, compare: [], success: [{ requestRange }], failure: [] };
      let answered = 0;
      const reads = Array.from({ length: 50 }, () => b.calls[name](request).then(() => answered++));
      const leaving = new AbortController();
      const abandoned = b.calls[name](request, leaving);
      await call(b, "range", { key, keysOnly: true });
      expect(answered).toBeLessThan(10);
      leaving.abort();
      await expect(abandoned).rejects.toThrow("aborted");
      await advance(1_000);
      expect(answered).toBeGreaterThan(10);
      expect(answered).toBeLessThan(25);
      isCongested = false;
      await advance(50);
      expect(answered).toBe(reads.length);
    },
  );

  it("transactions of several small ranges cannot starve a large range", async () => {
    await put(a, "k", 1_000_000);
    await put(a, "small", 50_000);
    const { encode, decode } = methods.range.request;
    const rangeOf = (name: string) => decode(encode({ key: bytes(name), serializable: true }));
    const [large, small] = [rangeOf("k"), rangeOf("small")];
    const txn = { compare: [], success: [{ requestRange: small }, { requestRange: small }], failure: [] };
    let isAnswered = false;
    for (let turn = 0; turn < 20; turn++) {
      await Promise.all(Array.from({ length: 100 }, () => a.calls.txn(txn)));
      if (turn === 0) void a.calls.range(large).then(() => (isAnswered = true));
      await advance(1);
    }
    expect(isAnswered).toBe(true);
  });

  it("a read-only transaction sees another gateway's write without a log entry", async () => {
    const b = await cluster.open("b");
    const revision = await put(a, "k");
    const { position } = a.metrics;
    expect(await call(b, "txn", { success: [{ requestRange: { key } }] })).toMatchObject({ header: { revision } });
    expect(b.metrics.position).toBe(position);
  });

  it.each([
    [clientError("NOSPACE"), "etcdserver: mvcc: database space exceeded"],
    [clientError("NOSPACE", "unknown"), "etcdserver: request timed out"],
    [clientError("PERMISSION_DENIED"), "quorate: PERMISSION_DENIED"],
  ])("reports %s as %s", async (error, message) => {
    cluster.failure = failWrites(error);
    await expect(put(a, "k")).rejects.toThrow(message);
  });
});

describe("leases", () => {
  it.each(["a", "b"])("survive large writes on a slow link, if they are renewed at %s", async (name) => {
    const sizes = { ringSize: 512, chunkBytes: 5_000, segmentBytes: 20_000 };
    const gateways: Gateway[] = [];
    for (const each of "abc") gateways.push(await cluster.open(`${each}2`, { namespace: "slow", sizes }));
    const [busy, holder] = [gateways.at(0) as Gateway, gateways.at("ab".indexOf(name)) as Gateway];
    const { id } = await call(holder, "leaseGrant", { ttl: 3 });
    cluster.bytesPerMs = 10;
    const { encode, decode } = methods.put.request;
    const request = decode(encode({ key, value: new Uint8Array(1_000) }));
    let written = 0;
    for (let second = 0; second < 30; second++) {
      for (let index = 0; index < 100; index++)
        busy.calls.put(request).then(
          () => written++,
          () => undefined,
        );
      expect(await call(holder, "leaseKeepAlive", { id })).toMatchObject({ ttl: 3 });
      await advance(1_000);
    }
    expect(written).toBeGreaterThan(100);
  });

  it.each(["a restart", "an outage"])("have the same time left at a gateway after %s", async (event) => {
    let b = await cluster.open("b");
    const { id } = await call(a, "leaseGrant", { ttl: 20 });
    if (event === "a restart") await settle(b.close());
    else cluster.failure = (name) => (name.startsWith("b") ? unreachable : undefined);
    await advance(13_300);
    cluster.failure = () => undefined;
    if (event === "a restart") b = await cluster.open("b");
    expect(await call(b, "leaseTimeToLive", { id })).toMatchObject({ ttl: 6 });
    await settle(a.close());
    await advance(6_500);
    expect(b.metrics.leases).toBe(1);
  });

  it.each([300, 2_000])("expire although outages are only %i ms apart", async (upMs) => {
    await call(a, "leaseGrant", { ttl: 3 });
    for (let outage = 0; outage < 30; outage++) {
      cluster.failure = () => unreachable;
      await advance(2_500);
      cluster.failure = () => undefined;
      await advance(upMs);
    }
    expect(a.metrics.leases).toBe(0);
  });

  it.each([true, false])("expire within a second after the TTL (the writer is up: %s)", async (isWriterUp) => {
    const b = await cluster.open("b");
    const { id } = await call(a, "leaseGrant", { ttl: 5 });
    await advance(3_000);
    await call(b, "leaseKeepAlive", { id });
    if (!isWriterUp) await settle(a.close());
    await advance(4_950);
    expect(await call(b, "leaseTimeToLive", { id })).toMatchObject({ ttl: 0, grantedTtl: 5 });
    await advance(1_000);
    expect(await call(b, "leaseTimeToLive", { id })).toMatchObject({ ttl: -1 });
  });

  it.each([
    ["an outage", () => unreachable],
    ["full disks", failWrites(clientError("NOSPACE"))],
  ])("can be renewed after %s", async (_, failure) => {
    for (const id of [1n, 2n]) await call(a, "leaseGrant", { id, ttl: 2 });
    cluster.failure = failure;
    await advance(20_000);
    cluster.failure = () => undefined;
    await advance(2_500);
    await call(a, "leaseKeepAlive", { id: 1n });
    await advance(1_500);
    expect((await call(a, "leaseLeases", {})).leases).toEqual([{ id: 1n }]);
  });
});

describe("automatic compaction", () => {
  it("keeps history from filling the quota", async () => {
    const b = await cluster.open("b", { quotaBytes: 100_000 });
    for (let index = 0; index < 50; index++) await put(b, "k", 10_000);
    expect(b.metrics.revision - b.metrics.compactRevision).toBeGreaterThan(1);
  });

  it.each([
    [{ mode: "periodic", retentionMs: 20_000 }, 20_000, 4],
    [{ mode: "revision", revisions: 1 }, 300_000, 3],
  ] as const)("follows %j", async (compaction, dueMs, revision) => {
    for (const name of "kkk") await put(a, name);
    await settle(a.close());
    const b = await cluster.open("b", { compaction });
    await advance(dueMs - 1_000);
    expect(b.metrics.compactRevision).toBe(-1);
    await advance(2_000);
    expect(b.metrics.compactRevision).toBe(revision);
  });
});

it("a long history is compacted in several log entries, unless the revision is in the future", async () => {
  const b = await cluster.open("b", { namespace: "long", sizes: undefined });
  const success = Array.from({ length: 128 }, (_, index) => ({ requestPut: { key: bytes(`k${index}`) } }));
  for (let count = 0; count < 130; count++) await call(b, "txn", { success });
  await expect(call(b, "compact", { revision: 132 })).rejects.toThrow("future revision");
  const { position, compactRevision } = b.metrics;
  await call(b, "compact", { revision: 131 });
  expect([compactRevision, b.metrics.compactRevision, b.metrics.position - position]).toEqual([-1, 131, 3]);
});

describe("availability", () => {
  it("a watch that is added during an outage waits, and leaves its stream open", async () => {
    const watch = openWatch(a);
    await watch.send({ createRequest: { key } });
    cluster.failure = () => unreachable;
    setTimeout(() => (cluster.failure = () => undefined), 9_000);
    await watch.send({ createRequest: { key } });
    await put(a, "k");
    expect(watch.take().toSorted()).toEqual(["0: created at 1", "0: k@2", "1: created at 1", "1: k@2"]);
  });

  it("loses the leader in an outage, but not in a failover", async () => {
    const onLost = vi.fn<() => void>();
    a.onLeaderLost(onLost);
    cluster.failure = () => unreachable;
    await advance(3_000);
    expect(onLost).not.toHaveBeenCalled();
    await advance(3_000);
    expect(onLost).toHaveBeenCalledOnce();
    expect(await call(a, "status", {})).toMatchObject({ leader: 0n });
    expect(await a.checkHealth({ serializable: false })).toBe("RAFT NO LEADER");
    await expect(call(a, "range", { key })).rejects.toThrow("request timed out");
    expect(await call(a, "range", { key, serializable: true })).toMatchObject({ count: 0 });
    setTimeout(() => (cluster.failure = () => undefined), 1_000);
    await cluster.open("b");
    expect(await settle(a.checkHealth({ serializable: false }))).toBeUndefined();
  });

  it("lists a stopped gateway until it is removed, and its id survives a restart", async () => {
    const b = await cluster.open("b");
    const { members, header } = await call(a, "memberList", {});
    expect(await call(b, "status", {})).toMatchObject({ leader: header.memberId });
    await settle(a.close());
    await advance(20_000);
    expect(await call(b, "memberList", {})).toMatchObject({ members });
    expect((await call(b, "status", {})).leader).not.toBe(header.memberId);
    expect(await call(b, "memberRemove", { id: header.memberId })).toMatchObject({ members: [{ name: "b" }] });
    await expect(call(b, "memberRemove", { id: header.memberId })).rejects.toThrow("member not found");
    await settle((await cluster.open("c", { leavesOnStop: true })).close());
    await cluster.open("a");
    expect(await call(b, "memberList", {})).toMatchObject({ members });
  });

  it.each(["CLUSTER_ID_MISMATCH", "CORRUPT"])("%s is fatal", async (reason) => {
    cluster.failure = () => clientError(reason);
    await advance(7_000);
    expect(cluster.fatalErrors).toMatchObject([{ message: reason }]);
    await expect(cluster.open("b")).rejects.toThrow(reason);
  });
});

it("a restore reuses no revision, and ignores the gateways of the original cluster", async () => {
  await put(a, "k");
  const copies = [new TestCluster(cluster), new TestCluster(cluster)];
  await put(a, "k");
  let highest = await put(a, "k");
  for (const copy of copies) {
    const restored = await copy.open("b");
    const { header, kvs } = await call(restored, "range", { key });
    expect(header.revision).toBeGreaterThan(highest);
    expect(header.revision).toBeLessThan(1e14);
    expect(kvs).toMatchObject([{ modRevision: 2 }]);
    const watch = openWatch(restored);
    await watch.send({ createRequest: { key, startRevision: highest + 1 } });
    expect(watch.take()).toContain(`0: compacted at ${header.revision}`);
    highest = await put(restored, "k");
  }
  expect(await put(a, "k")).toBe(5);
});

it("a backup without short-revisions continues above the revisions of a restore to the time in microseconds", async () => {
  const [copy, earlierRestore] = [new TestCluster(cluster), Date.now() * 1_000];
  expect(copy.entries.delete("etcd/test/short-revisions")).toBe(true);
  expect((await copy.open("b")).metrics.revision).toBeGreaterThan(earlierRestore);
});
