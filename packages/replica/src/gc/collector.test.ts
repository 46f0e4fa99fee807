import { zeroBallot } from "@quorate/synod";
import { afterEach, describe, expect, it } from "vitest";
import {
  type CollectorFixture,
  accepted,
  liveValueAt,
  ballotIn,
  collected,
  keysIn,
  tombstoneAt,
  timeoutMs,
  pageResponse,
  rivalBallot,
  settleMs,
  startCollectorFixture,
} from "./collector.test-support.ts";
import { encodeEnvelope } from "../encoding/envelope.ts";

// Tests tombstone collection (R14) as driven by one member.

let node: CollectorFixture;
afterEach(() => node.replica.close());

describe("tombstone collection (R14)", () => {
  it("removes a tombstone that all members have after settleMs, without an accept", async () => {
    node = await startCollectorFixture();
    const key = node.keyOfRank(0);
    await node.storeRegister(key, tombstoneAt(9));
    expect(node.collectionStatus()).toEqual({ waiting: 1, blockedBy: [], collected: 0 });
    const prepares = await node.respondToNext("prepareAll", pageResponse(tombstoneAt(9)));
    expect(prepares.map(({ frame }) => frame.to)).toEqual([node.b.store, node.c.store]);
    const ballot = ballotIn(prepares[0]);
    await node.clock.advance(settleMs * 0.9);
    expect(await node.take("accept", "collect")).toEqual([]);
    await node.clock.advance(settleMs * 0.3);
    const collects = await node.respondToNext("collect", collected);
    expect(collects.map(({ request }) => request.body)).toEqual([1, 2].map(() => ({ kind: "collect", key, ballot })));
    expect(node.collectionStatus()).toEqual({ waiting: 0, blockedBy: [], collected: 1 });
    expect(node.replica.status().registers).toBe(1);
    await node.clock.advance(10 * settleMs);
    expect(await node.take("prepareAll", "accept", "collect")).toEqual([]);
  });

  it.each([
    ["one has an older value", tombstoneAt(9), liveValueAt(5)],
    ["one has no value", tombstoneAt(9), undefined],
    ["one has a later tombstone", tombstoneAt(20), tombstoneAt(9)],
  ])("has all members accept the highest tombstone first if %s", async (_, highest, other) => {
    node = await startCollectorFixture();
    const key = node.keyOfRank(0);
    await node.storeRegister(key, tombstoneAt(9));
    const [toB, toC] = await node.nextRequests("prepareAll");
    node.respond(toB, pageResponse(highest));
    node.respond(toC, pageResponse(other));
    const accept = { kind: "accept", key, ballot: ballotIn(toB), value: encodeEnvelope(highest), next: undefined };
    const accepts = await node.respondToNext("accept", accepted);
    expect(accepts.map(({ request }) => request.body)).toEqual([accept, accept]);
    expect(await node.nextRequests("collect")).toHaveLength(2);
  });

  it("has all members accept a tombstone whose transaction one of them still has a record of (M9)", async () => {
    node = await startCollectorFixture();
    const key = node.keyOfRank(0);
    await node.storeRegister(key, tombstoneAt(9));
    const [toB, toC] = await node.nextRequests("prepareAll");
    const record = { id: "t", keys: [key], isCommitted: true };
    const report = { accepted: rivalBallot(9), value: encodeEnvelope(tombstoneAt(9)), record };
    node.respond(toB, pageResponse(tombstoneAt(9)));
    node.respond(toC, { kind: "promisedAll", reports: [report], floor: zeroBallot });
    expect(await node.take("accept")).toHaveLength(2);
  });

  it.each([
    ["short", "k", [128, 22]],
    ["long", "k".repeat(1_000), [16, 16]],
  ])("prepares a page of %s keys at a time", async (_, prefix, sizes) => {
    node = await startCollectorFixture();
    for (let index = 0; index < 150; index++)
      await node.storeRegister(node.keyOfRank(0, `${prefix}${index}-`), tombstoneAt(9));
    for (const size of sizes) {
      const page = await node.respondToNext("prepareAll", pageResponse(...Array(size).fill(tombstoneAt(9))));
      expect(page.map((sent) => keysIn(sent).length)).toEqual([size, size]);
    }
  });

  it.each([1, 2])("waits longer if %d other members precede this one in the key's collection order", async (rank) => {
    node = await startCollectorFixture();
    await node.storeRegister(node.keyOfRank(rank), tombstoneAt(9));
    await node.clock.advance(settleMs * (2 * rank + 0.9));
    expect(await node.take("prepareAll")).toEqual([]);
    await node.clock.advance(settleMs * 0.3);
    expect(await node.take("prepareAll")).toHaveLength(2);
  });

  it("skips a key that was recreated, whether that is seen locally or in the prepare phase", async () => {
    node = await startCollectorFixture();
    const [early, late] = [node.keyOfRank(0), node.keyOfRank(0, "late")];
    await node.storeRegister(early, tombstoneAt(9));
    await node.storeRegister(late, tombstoneAt(10));
    await node.storeRegister(early, liveValueAt(11));
    const prepares = await node.nextRequests("prepareAll");
    expect(prepares.map(keysIn)).toEqual([[late], [late]]);
    node.respond(prepares[0], pageResponse(liveValueAt(15)));
    node.respond(prepares[1], pageResponse(tombstoneAt(10)));
    await node.clock.advance(5 * settleMs);
    expect(await node.take("accept", "collect")).toEqual([]);
    expect(node.collectionStatus().waiting).toBe(0);
  });
});

describe("tombstone collection with an unresponsive member (R14)", () => {
  it("keeps the tombstone if only a majority responds to the prepare", async () => {
    node = await startCollectorFixture();
    await node.storeRegister(node.keyOfRank(0), tombstoneAt(9));
    const [toB] = await node.nextRequests("prepareAll");
    node.respond(toB, pageResponse(tombstoneAt(9)));
    await node.clock.advance(timeoutMs);
    expect(await node.take("accept", "collect")).toEqual([]);
    expect(node.collectionStatus()).toEqual({ waiting: 1, blockedBy: [node.c.node], collected: 0 });
  });

  it("keeps the tombstone if a member does not respond to the accept", async () => {
    node = await startCollectorFixture();
    await node.storeRegister(node.keyOfRank(0), tombstoneAt(9));
    await node.respondToNext("prepareAll", pageResponse(tombstoneAt(20)));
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
    expect(keysIn((await node.take("prepareAll"))[0])).toHaveLength(30);
    await node.clock.advance(timeoutMs + 1);
    await node.take("prepareAll");
    const tries: number[] = [];
    for (let second = 0; second < 30; second++) {
      await node.clock.advance(1_000);
      tries.push((await node.take("prepareAll")).length / 2);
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
    await node.take("prepareAll");
    node.request(node.b, node.last, { kind: "read", key: "x" });
    node.request(node.c, node.last, { kind: "read", key: "x" });
    const probe = await node.nextRequests("prepareAll", 2_000);
    expect(probe.map((sent) => keysIn(sent).length)).toEqual([1, 1]);
    for (const sent of probe) node.respond(sent, pageResponse(tombstoneAt(20)));
    await node.respondToNext("accept", accepted);
    expect(node.collectionStatus().blockedBy).toEqual([]);
    expect(keysIn((await node.nextRequests("prepareAll"))[0])).toHaveLength(4);
  });

  it("reports only the member that rejected the prepare as blocking", async () => {
    node = await startCollectorFixture();
    await node.storeRegister(node.keyOfRank(0), tombstoneAt(9));
    const [, toC] = await node.nextRequests("prepareAll");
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
