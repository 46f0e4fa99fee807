import { afterEach, describe, expect, it } from "vitest";
import {
  type CollectorFixture,
  accepted,
  liveValueAt,
  ballotIn,
  collected,
  tombstoneAt,
  timeoutMs,
  promiseResponse,
  rivalBallot,
  settleMs,
  startCollectorFixture,
} from "./collector.test-support.ts";
import { encodeEnvelope } from "../encoding/envelope.ts";

// Tests tombstone collection (R14) as driven by one member.

let node: CollectorFixture;
afterEach(() => node.replica.close());

describe("tombstone collection (R14)", () => {
  it("has all members accept the tombstone at one ballot, and removes it after settleMs", async () => {
    node = await startCollectorFixture();
    const key = node.keyOfRank(0);
    await node.storeRegister(key, tombstoneAt(9));
    expect(node.collectionStatus()).toEqual({ waiting: 1, blockedBy: [], collected: 0 });
    const prepares = await node.respondToNext("prepare", promiseResponse(tombstoneAt(9)));
    expect(prepares.map(({ frame }) => frame.to)).toEqual([node.b.store, node.c.store]);
    const accepts = await node.respondToNext("accept", accepted);
    const ballot = ballotIn(prepares[0]);
    const value = encodeEnvelope(tombstoneAt(9));
    expect(accepts.map(({ request }) => request.body)).toEqual(
      [1, 2].map(() => ({ kind: "accept", key, ballot, value, next: undefined })),
    );
    await node.clock.advance(settleMs * 0.9);
    expect(await node.take("collect")).toEqual([]);
    await node.clock.advance(settleMs * 0.3);
    const collects = await node.respondToNext("collect", collected);
    expect(collects.map(({ request }) => request.body)).toEqual([1, 2].map(() => ({ kind: "collect", key, ballot })));
    expect(node.collectionStatus()).toEqual({ waiting: 0, blockedBy: [], collected: 1 });
    expect(node.replica.status().registers).toBe(1);
    await node.clock.advance(10 * settleMs);
    expect(await node.take("prepare", "accept", "collect")).toEqual([]);
  });

  it("re-accepts the highest tombstone that any member reports", async () => {
    node = await startCollectorFixture();
    await node.storeRegister(node.keyOfRank(0), tombstoneAt(9));
    const [toB, toC] = await node.nextRequests("prepare");
    node.respond(toB, promiseResponse(tombstoneAt(20)));
    node.respond(toC, promiseResponse());
    const [accept] = await node.take("accept");
    expect(accept?.request.body).toMatchObject({ value: encodeEnvelope(tombstoneAt(20)) });
  });

  it.each([1, 2])("waits longer if %d other members precede this one in the key's collection order", async (rank) => {
    node = await startCollectorFixture();
    await node.storeRegister(node.keyOfRank(rank), tombstoneAt(9));
    await node.clock.advance(settleMs * (rank + 0.9));
    expect(await node.take("prepare")).toEqual([]);
    await node.clock.advance(settleMs * 0.3);
    expect(await node.take("prepare")).toHaveLength(2);
  });

  it("skips a key that was recreated, whether that is seen locally or in the prepare phase", async () => {
    node = await startCollectorFixture();
    const [early, late] = [node.keyOfRank(0), node.keyOfRank(0, "late")];
    await node.storeRegister(early, tombstoneAt(9));
    await node.storeRegister(late, tombstoneAt(10));
    await node.storeRegister(early, liveValueAt(11));
    const prepares = await node.nextRequests("prepare");
    expect(prepares.map(({ request }) => "key" in request.body && request.body.key)).toEqual([late, late]);
    node.respond(prepares[0], promiseResponse(liveValueAt(15)));
    node.respond(prepares[1], promiseResponse(tombstoneAt(10)));
    await node.clock.advance(5 * settleMs);
    expect(await node.take("accept", "collect")).toEqual([]);
    expect(node.collectionStatus().waiting).toBe(0);
  });
});

describe("tombstone collection with an unresponsive member (R14)", () => {
  it("keeps the tombstone if only a majority responds to the prepare", async () => {
    node = await startCollectorFixture();
    await node.storeRegister(node.keyOfRank(0), tombstoneAt(9));
    const [toB] = await node.nextRequests("prepare");
    node.respond(toB, promiseResponse(tombstoneAt(9)));
    await node.clock.advance(timeoutMs);
    expect(await node.take("accept", "collect")).toEqual([]);
    expect(node.collectionStatus()).toEqual({ waiting: 1, blockedBy: [node.c.node], collected: 0 });
  });

  it("keeps the tombstone if a member does not respond to the accept", async () => {
    node = await startCollectorFixture();
    await node.storeRegister(node.keyOfRank(0), tombstoneAt(9));
    await node.respondToNext("prepare", promiseResponse(tombstoneAt(9)));
    const [toB] = await node.take("accept");
    node.respond(toB, accepted);
    await node.clock.advance(timeoutMs);
    expect(node.collectionStatus()).toMatchObject({ waiting: 1, blockedBy: [node.c.node] });
    await node.clock.advance(3 * settleMs);
    expect(await node.take("collect")).toEqual([]);
    expect(node.collectionStatus().waiting).toBe(1);
  });

  it("retries one key at a time with increasing backoff, and reports the blocking members", async () => {
    node = await startCollectorFixture();
    for (let index = 0; index < 30; index++)
      await node.storeRegister(node.keyOfRank(0, `k${index}-`), tombstoneAt(9 + index));
    await node.clock.advance(settleMs * 1.2);
    // These attempts were already running concurrently when the members stopped responding.
    expect(await node.respondToNext("prepare", promiseResponse(tombstoneAt(9)))).not.toEqual([]);
    await node.take("accept");
    await node.clock.advance(timeoutMs + 1);
    await node.take("prepare");
    const tries: number[] = [];
    for (let second = 0; second < 30; second++) {
      await node.clock.advance(1_000);
      tries.push((await node.take("prepare")).length / 2);
    }
    expect(Math.max(...tries)).toBeLessThanOrEqual(3);
    expect(tries.slice(10).reduce((sum, each) => sum + each)).toBeLessThanOrEqual(6);
    expect(node.collectionStatus()).toMatchObject({ waiting: 30, blockedBy: [node.b.node, node.c.node] });
  });

  it("retries sooner after any message from the member, and then resumes at full speed", async () => {
    node = await startCollectorFixture();
    for (let index = 0; index < 5; index++)
      await node.storeRegister(node.keyOfRank(0, `k${index}-`), tombstoneAt(9 + index));
    await node.clock.advance(30_000);
    expect(node.collectionStatus().blockedBy).toEqual([node.b.node, node.c.node]);
    await node.take("prepare");
    node.request(node.b, node.last, { kind: "read", key: "x" });
    node.request(node.c, node.last, { kind: "read", key: "x" });
    const probe = await node.nextRequests("prepare", 2_000);
    expect(probe).toHaveLength(2);
    for (const sent of probe) node.respond(sent, promiseResponse(tombstoneAt(9)));
    await node.respondToNext("accept", accepted);
    expect(node.collectionStatus().blockedBy).toEqual([]);
    expect(await node.respondToNext("prepare", promiseResponse(tombstoneAt(9)))).toHaveLength(8);
  });

  it("reports only the member that rejected the prepare as blocking", async () => {
    node = await startCollectorFixture();
    await node.storeRegister(node.keyOfRank(0), tombstoneAt(9));
    const [, toC] = await node.nextRequests("prepare");
    node.respond(toC, { kind: "refused", why: "not-voting", detail: "" });
    await node.clock.settle();
    expect(node.collectionStatus().blockedBy).toEqual([node.c.node]);
  });
});

describe("garbage collection of promise-only registers (R14)", () => {
  it("drops them after a delay unless a value was accepted, and still rejects lower ballots", async () => {
    node = await startCollectorFixture();
    for (let index = 0; index < 50; index++) {
      node.request(node.b, node.last, { kind: "prepare", key: `k${index}`, ballot: rivalBallot(10 + index) });
    }
    await node.clock.settle();
    expect(node.replica.status().registers).toBe(51);
    await node.storeRegister("k7", { ...liveValueAt(17), ballot: rivalBallot(17) });
    await node.clock.advance(4 * settleMs);
    expect(node.replica.status()).toMatchObject({ registers: 2, collection: { waiting: 0, collected: 0 } });
    const answers = node.request(node.b, node.last, { kind: "prepare", key: "k3", ballot: rivalBallot(13) });
    await node.clock.settle();
    expect(answers).toEqual([{ kind: "conflict", highest: rivalBallot(59) }]);
  });
});
