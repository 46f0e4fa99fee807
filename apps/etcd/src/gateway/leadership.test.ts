import { expect, it, vi } from "vitest";
import { clientError, settle } from "../log/logs.test-support.ts";
import { Storage, defaultSizes } from "../log/storage.ts";
import type { Gateway, GatewayOptions, Membership } from "./api.ts";
import { TestCluster, call, put, unreachable } from "./gateways.test-support.ts";
import { logPrefix } from "./namespace.ts";

const advance = (durationMs: number) => vi.advanceTimersByTimeAsync(durationMs);

/** The members a, b and c have the IDs 1, 2 and 3, and a leads. */
async function openThree(options: Partial<GatewayOptions> = {}) {
  const [cluster, learners] = [new TestCluster(), new Set<bigint>()];
  const listMembers: Membership["listMembers"] = async () =>
    [1n, 2n, 3n].map((id) => ({ id, name: "", peerUrls: [], clientUrls: [], isLearner: learners.has(id) }));
  const open = (name: string, memberId: bigint) =>
    cluster.open(name, { memberId, membership: { listMembers } as Membership, sizes: undefined, ...options });
  return { cluster, learners, open, a: await open("a", 1n), b: await open("b", 2n), c: await open("c", 3n) };
}

/** Resolves with the one gateway whose metric says that it leads, and expects every status to name it. */
async function agreedLeader(...gateways: readonly Gateway[]): Promise<Gateway> {
  const leaders = gateways.filter(({ metrics }) => metrics.isLeader);
  expect(leaders.length).toBe(1);
  const { header } = await call(leaders.at(0)!, "status", {});
  for (const gateway of gateways) expect((await call(gateway, "status", {})).leader).toBe(header.memberId);
  return leaders.at(0)!;
}

it("replaces the dead leader of an idle namespace once, without a new revision", async () => {
  const { a, b, c } = await openThree();
  await settle(a.close());
  await advance(2_500);
  await agreedLeader(b, c);
  const { position } = b.metrics;
  await advance(30_000);
  for (const { metrics } of [b, c]) expect(metrics).toMatchObject({ position, revision: 1, writerChanges: 1 });
});

it("agrees on a leader while and after the leader restarts", async () => {
  const { a, b, c, open } = await openThree();
  await settle(a.close());
  const restarted = await open("a", 1n);
  await agreedLeader(restarted, b, c);
  await advance(3_000);
  expect((await agreedLeader(restarted, b, c)).metrics.isWriter).toBe(true);
});

it("has no leader without a quorum, and one when it returns", async () => {
  const { cluster, a, b, c } = await openThree();
  cluster.failure = (name) => (name.endsWith("peer") ? undefined : unreachable);
  await advance(6_000);
  for (const gateway of [a, b, c]) {
    expect(gateway.metrics.isLeader).toBe(false);
    expect(await call(gateway, "status", {})).toMatchObject({ leader: 0n, errors: ["etcdserver: no leader"] });
  }
  cluster.failure = () => undefined;
  await advance(2_500);
  await agreedLeader(a, b, c);
});

it("replaces a leader that answers the other gateways but reaches no quorum", async () => {
  const { cluster, a, b, c } = await openThree();
  cluster.failure = (name) => (/^a (read|write)/.test(name) ? unreachable : undefined);
  await advance(9_000);
  await agreedLeader(b, c);
  expect(a.metrics.isLeader).toBe(false);
});

it.each([{}, { peerUrl: "localhost" }])("settles when the gateways cannot reach each other: %o", async (options) => {
  const { a, b, c } = await openThree({ ...options, transport: () => Promise.reject(unreachable) });
  await advance(20_000);
  const [leader, { position }] = [await agreedLeader(a, b, c), a.metrics];
  await advance(40_000);
  expect(a.metrics.position).toBe(position);
  await settle(leader.close());
  await advance(30_000);
  await agreedLeader(...[a, b, c].filter((gateway) => gateway !== leader));
});

it("does not name a dead leader that full disks keep from being replaced", async () => {
  const { cluster, a, b } = await openThree();
  cluster.failure = (name) => (name.endsWith("write") ? clientError("NOSPACE") : undefined);
  await settle(a.close());
  await advance(2_500);
  expect(await call(b, "status", {})).toMatchObject({ leader: 0n });
});

it("agrees on a leader wherever a checkpoint ends the log", async () => {
  const { a, b, open } = await openThree({ sizes: { ringSize: 4, chunkBytes: 2 ** 20, segmentBytes: 1_000 } });
  for (let count = 0; count < 8; count++) {
    await put(a, "k", 2_000);
    const started = await open("c", 3n);
    expect((await call(started, "status", {})).leader).not.toBe(0n);
    await advance(2_500);
    const { position } = (await agreedLeader(a, b, started)).metrics;
    await advance(2_500);
    expect(a.metrics.position).toBe(position);
    await settle(started.close());
  }
});

it("reports a learner, which leads only after its promotion", async () => {
  const { learners, a, b, c } = await openThree();
  learners.add(3n);
  expect(await call(c, "status", {})).toMatchObject({ isLearner: true, leader: 1n });
  expect([b.metrics.isLearner, c.metrics.isLearner]).toEqual([false, true]);
  await expect(call(b, "moveLeader", { targetId: 3n })).rejects.toThrow("bad leader transferee");
  await settle(a.close());
  await put(c, "k");
  expect(c.metrics).toMatchObject({ isWriter: true, isLeader: false });
  await advance(1_500);
  expect(await agreedLeader(b, c)).toBe(b);
  learners.clear();
  await call(c, "moveLeader", { targetId: 3n });
  await advance(1_500);
  expect(await agreedLeader(b, c)).toBe(c);
});

it.each(["voter", "learner"])("a %s that starts from a checkpoint names the leader without a write", async (role) => {
  const { learners, a, b, c, open } = await openThree();
  if (role === "learner") learners.add(3n);
  await settle(c.close());
  // A new writer takes a checkpoint at once, and discards the earlier entries.
  await call(b, "moveLeader", { targetId: 2n });
  await advance(1_000);
  const { position } = b.metrics;
  const started = await open("c", 3n);
  expect(await agreedLeader(a, b, started)).toBe(b);
  expect(started.metrics).toMatchObject({ position, checkpointPosition: position });
});

it("a learner finds a leader even if the last entry was discarded", async () => {
  const { cluster, learners, a, b, c, open } = await openThree();
  learners.add(3n);
  await settle(c.close());
  await advance(1_000);
  const storage = new Storage(cluster.createClient("sweep"), logPrefix("test"), defaultSizes, undefined);
  await settle(storage.trim(a.metrics.position, a.metrics.position));
  const started = await open("c", 3n);
  await advance(2_500);
  expect(await agreedLeader(a, b, started)).not.toBe(started);
});

it("a learner names a live leader that it cannot reach", async () => {
  const { cluster, learners, a, b, c } = await openThree();
  learners.add(3n);
  cluster.failure = (name) => (name === "c peer" ? unreachable : undefined);
  await advance(3_000);
  expect(await agreedLeader(a, b, c)).toBe(a);
});
