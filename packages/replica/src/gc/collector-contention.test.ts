import { compareBallots } from "@quorate/synod";
import { afterEach, describe, expect, it } from "vitest";
import { ballotOf, buildChangeEntries } from "../test-support/acceptor.test-support.ts";
import {
  type CollectorFixture,
  accepted,
  ballotIn,
  collected,
  tombstoneAt,
  keysIn,
  pageResponse,
  promiseResponse,
  rivalBallot,
  settleMs,
  startCollectorFixture,
} from "./collector.test-support.ts";
import { encodeEnvelope } from "../encoding/envelope.ts";
import type { Sent } from "../test-support/scripted.test-support.ts";

// Tests one member's tombstone collection (R14) while other members use the key, change the membership or keep the
// register.

let node: CollectorFixture;
afterEach(() => node.replica.close());

describe("tombstone collection with concurrent operations on the key (R14)", () => {
  const write = (key: string) =>
    node.replica.change(
      key,
      () => ({ kind: "write", payload: Uint8Array.of(5), output: "written" }),
      node.clock.now() + 9_000,
    );

  it.each(["prepare", "accept"] as const)(
    "yields to a local operation that arrives during its %s phase, without reporting a blocked member (R15)",
    async (phase) => {
      node = await startCollectorFixture();
      const key = node.keyOfRank(0);
      await node.storeRegister(key, tombstoneAt(9));
      const page = await node.nextRequests("prepareAll");
      if (phase === "accept") {
        for (const sent of page) node.respond(sent, pageResponse(tombstoneAt(20)));
        expect(await node.take("accept")).toHaveLength(2);
      }
      const arrivedAt = node.clock.now();
      const written = write(key);
      const prepares = await node.respondToNext("prepare", promiseResponse(tombstoneAt(9)));
      expect(node.clock.now()).toBe(arrivedAt);
      expect(compareBallots(ballotIn(prepares[0]), ballotIn(page[0]))).toBeGreaterThan(0);
      expect(node.collectionStatus()).toMatchObject({ blockedBy: [] });
      await node.respondToNext("accept", accepted);
      expect(await written).toMatchObject({ output: "written", version: 1 });
    },
  );

  it("does not start while an operation on the key is in progress", async () => {
    node = await startCollectorFixture();
    const key = node.keyOfRank(0);
    await node.storeRegister(key, tombstoneAt(9));
    await node.clock.advance(settleMs * 0.99);
    void write(key).catch(() => undefined);
    await node.take("prepare");
    await node.clock.advance(settleMs * 0.15);
    expect(await node.take("prepareAll")).toEqual([]);
  });

  it("collects the rest of a page when a local operation takes one of its keys", async () => {
    node = await startCollectorFixture();
    const [used, unused] = [node.keyOfRank(0, "used"), node.keyOfRank(0, "unused")];
    for (const key of [used, unused]) await node.storeRegister(key, tombstoneAt(9));
    const page = await node.nextRequests("prepareAll");
    expect(keysIn(page[0])).toEqual([used, unused]);
    void write(used).catch(() => undefined);
    expect(await node.take("prepare")).toHaveLength(2);
    for (const sent of page) node.respond(sent, pageResponse(tombstoneAt(9), tombstoneAt(9)));
    const collect = { kind: "collect", key: unused, ballot: ballotIn(page[0]) };
    expect((await node.nextRequests("collect")).map(({ request }) => request.body)).toEqual([collect, collect]);
  });

  it("discards the cached promise from the key's last operation (R15)", async () => {
    node = await startCollectorFixture();
    const key = node.keyOfRank(0);
    const remove = node.replica.change(key, () => ({ kind: "delete", output: "gone" }), node.clock.now() + 9_000);
    await node.respondToNext("prepare", promiseResponse());
    const [accept] = await node.take("accept");
    for (const answer of [accept]) node.respond(answer, { kind: "accepted", nextPromised: true });
    await remove;
    await node.clock.advance(settleMs * 1.2);
    const tombstone = { ...tombstoneAt(0), ballot: ballotIn(accept) };
    expect(await node.respondToNext("prepareAll", pageResponse(tombstone))).toHaveLength(2);
    void write(key).catch(() => undefined);
    // With its cached promise, the node would have skipped the prepare and used a ballot below the one that all members
    // have since promised.
    expect(await node.take("prepare")).toHaveLength(2);
  });

  it("discards the cached promise even if the attempt fails before the local store has promised", async () => {
    node = await startCollectorFixture();
    const key = node.keyOfRank(0);
    const remove = node.replica.change(key, () => ({ kind: "delete", output: "gone" }), node.clock.now() + 9_000);
    await node.respondToNext("prepare", promiseResponse());
    const [accept] = await node.take("accept");
    node.respond(accept, { kind: "accepted", nextPromised: true });
    await remove;
    await node.clock.advance(settleMs * 0.9);
    node.store.block("write");
    const [toB] = await node.nextRequests("prepareAll");
    node.respond(toB, { kind: "conflict", highest: rivalBallot(500) });
    void write(key).catch(() => undefined);
    expect(await node.take("prepare", "accept")).toMatchObject([
      { request: { body: { kind: "prepare" } } },
      { request: { body: { kind: "prepare" } } },
    ]);
  });

  it("yields to a higher ballot and retries later", async () => {
    node = await startCollectorFixture();
    await node.storeRegister(node.keyOfRank(0), tombstoneAt(9));
    const [toB] = await node.nextRequests("prepareAll");
    node.respond(toB, { kind: "conflict", highest: rivalBallot(500) });
    await node.clock.advance(settleMs * 0.5);
    expect(node.collectionStatus()).toEqual({ waiting: 1, blockedBy: [], collected: 0 });
    expect(await node.take("prepareAll", "accept")).toEqual([]);
    await node.clock.advance(settleMs);
    const again = await node.take("prepareAll");
    expect(ballotIn(again[0]).counter).toBeGreaterThan(500);
  });
});

describe("tombstone collection during a configuration change (R14)", () => {
  it("resumes promptly once the unresponsive member is removed", async () => {
    node = await startCollectorFixture();
    await node.storeRegister(node.keyOfRank(0), tombstoneAt(9));
    await node.clock.advance(60_000);
    expect(node.collectionStatus().blockedBy).toEqual([node.b.node, node.c.node]);
    const { joint, last } = buildChangeEntries(node.last, [node.self, node.b]);
    node.request(node.b, last, { kind: "adopt", links: [node.last, joint, last] });
    await node.clock.settle();
    expect(node.collectionStatus().blockedBy).toEqual([]);
    await node.take("prepareAll");
    const sent = await node.nextRequests("prepareAll", settleMs * 0.3);
    expect(sent.map(({ frame }) => frame.to)).toEqual([node.b.store]);
  });

  it("reports no blocking member for an attempt that the change interrupted", async () => {
    node = await startCollectorFixture();
    await node.storeRegister(node.keyOfRank(0), tombstoneAt(9));
    await node.nextRequests("prepareAll");
    const { joint, last } = buildChangeEntries(node.last, [node.self, node.b]);
    node.request(node.b, last, { kind: "adopt", links: [node.last, joint, last] });
    await node.clock.settle();
    expect(node.collectionStatus()).toMatchObject({ waiting: 1, blockedBy: [] });
  });

  it("does not run in a joint configuration", async () => {
    node = await startCollectorFixture();
    const { joint } = buildChangeEntries(node.last, [node.self, node.b]);
    node.request(node.b, joint, { kind: "adopt", links: [node.last, joint] });
    await node.clock.settle();
    const key = node.keyOfRank(0);
    const value = encodeEnvelope({ ...tombstoneAt(9), ballot: ballotOf(9, 4) });
    node.request(node.b, joint, { kind: "accept", key, ballot: ballotOf(9, 4), value, next: undefined });
    await node.clock.advance(10 * settleMs);
    expect(await node.take("prepareAll", "accept", "collect")).toEqual([]);
    expect(node.collectionStatus()).toEqual({ waiting: 1, blockedBy: [], collected: 0 });
  });

  it("does not remove a tombstone that was settled in the previous configuration", async () => {
    node = await startCollectorFixture();
    await node.storeRegister(node.keyOfRank(0), tombstoneAt(9));
    await node.respondToNext("prepareAll", pageResponse(tombstoneAt(9)));
    const { joint } = buildChangeEntries(node.last, [node.self, node.b]);
    node.request(node.b, joint, { kind: "adopt", links: [node.last, joint] });
    await node.clock.advance(5 * settleMs);
    expect(await node.take("collect")).toEqual([]);
    expect(node.collectionStatus().waiting).toBe(1);
  });
});

describe("the collect request that removes a tombstone (R14)", () => {
  /** Runs the collection of one key up to its removal, and resolves with the collect requests. */
  async function runUntilCollectRequests(): Promise<readonly Sent[]> {
    node = await startCollectorFixture();
    await node.storeRegister(node.keyOfRank(0), tombstoneAt(9));
    await node.respondToNext("prepareAll", pageResponse(tombstoneAt(9)));
    return node.nextRequests("collect");
  }

  it("is sent up to three times if responses are missing", async () => {
    expect(await runUntilCollectRequests()).toHaveLength(2);
    let attempts = 1;
    for (let passedMs = 0; passedMs < 5 * settleMs; passedMs += 100) {
      await node.clock.advance(100);
      attempts += (await node.take("collect")).length / 2;
    }
    expect(attempts).toBe(3);
  });

  it("is not retried after a configuration change", async () => {
    await runUntilCollectRequests();
    const { joint } = buildChangeEntries(node.last, [node.self, node.b]);
    node.request(node.b, joint, { kind: "adopt", links: [node.last, joint] });
    await node.clock.settle();
    await node.clock.advance(5 * settleMs);
    expect(await node.take("collect")).toEqual([]);
  });

  it("is not retried if a member responds that it kept the register", async () => {
    const [toB, toC] = await runUntilCollectRequests();
    node.respond(toB, collected);
    node.respond(toC, { kind: "kept" });
    await node.clock.advance(5 * settleMs);
    expect(await node.take("prepareAll", "accept", "collect")).toEqual([]);
    expect(node.collectionStatus()).toEqual({ waiting: 0, blockedBy: [], collected: 1 });
  });
});
