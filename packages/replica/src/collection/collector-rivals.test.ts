import { compareBallots } from "@quorate/synod";
import { afterEach, describe, expect, it } from "vitest";
import { ballotOf, changeTo } from "../test-support/acceptor.test-support.ts";
import {
  type Collecting,
  accepted,
  ballotIn,
  collected,
  deleted,
  promised,
  rival,
  settleMs,
  startCollecting,
} from "./collector.test-support.ts";
import { encodeEnvelope } from "../content/envelope.ts";
import type { Sent } from "../test-support/scripted.test-support.ts";

// Tests one member's tombstone collection (R14) while other members use the key, change the membership or keep the
// register.

let node: Collecting;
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
      node = await startCollecting();
      const key = node.keyOfRank(0);
      await node.stored(key, deleted(9));
      const [first] = await node.next("prepare");
      if (phase === "accept") await node.answered("prepare", promised(deleted(9)));
      if (phase === "accept") await node.take("accept");
      const arrivedAt = node.clock.now();
      const written = write(key);
      const prepares = await node.answered("prepare", promised(deleted(9)));
      expect(node.clock.now()).toBe(arrivedAt);
      expect(compareBallots(ballotIn(prepares[0]), ballotIn(first))).toBeGreaterThan(0);
      expect(node.collection()).toMatchObject({ blockedBy: [] });
      await node.answered("accept", accepted);
      expect(await written).toMatchObject({ output: "written", version: 1 });
    },
  );

  it("does not start while an operation on the key is in progress", async () => {
    node = await startCollecting();
    const key = node.keyOfRank(0);
    await node.stored(key, deleted(9));
    await node.clock.advance(settleMs * 0.99);
    void write(key).catch(() => undefined);
    await node.take("prepare");
    await node.clock.advance(settleMs * 0.15);
    expect(await node.take("prepare")).toEqual([]);
  });

  it("discards the cached promise from the key's last operation (R15)", async () => {
    node = await startCollecting();
    const key = node.keyOfRank(0);
    const remove = node.replica.change(key, () => ({ kind: "delete", output: "gone" }), node.clock.now() + 9_000);
    await node.answered("prepare", promised());
    const [accept] = await node.take("accept");
    for (const answer of [accept]) node.respond(answer, { kind: "accepted", nextPromised: true });
    await remove;
    await node.clock.advance(settleMs * 1.2);
    const tombstone = { ...deleted(0), ballot: ballotIn(accept) };
    await node.answered("prepare", promised(tombstone));
    await node.answered("accept", accepted);
    void write(key).catch(() => undefined);
    // With its cached promise, the node would have skipped the prepare and used a ballot below the one that all members
    // have since accepted.
    expect(await node.take("prepare")).toHaveLength(2);
  });

  it("discards the cached promise even if the attempt fails before the local store has promised", async () => {
    node = await startCollecting();
    const key = node.keyOfRank(0);
    const remove = node.replica.change(key, () => ({ kind: "delete", output: "gone" }), node.clock.now() + 9_000);
    await node.answered("prepare", promised());
    const [accept] = await node.take("accept");
    node.respond(accept, { kind: "accepted", nextPromised: true });
    await remove;
    await node.clock.advance(settleMs * 0.9);
    node.store.block("write");
    const [toB] = await node.next("prepare");
    node.respond(toB, { kind: "conflict", highest: rival(500) });
    void write(key).catch(() => undefined);
    expect(await node.take("prepare", "accept")).toMatchObject([
      { question: { body: { kind: "prepare" } } },
      { question: { body: { kind: "prepare" } } },
    ]);
  });

  it("yields to a higher ballot and retries later", async () => {
    node = await startCollecting();
    await node.stored(node.keyOfRank(0), deleted(9));
    const [toB] = await node.next("prepare");
    node.respond(toB, { kind: "conflict", highest: rival(500) });
    await node.clock.advance(settleMs * 0.5);
    expect(node.collection()).toEqual({ waiting: 1, blockedBy: [], collected: 0 });
    expect(await node.take("prepare", "accept")).toEqual([]);
    await node.clock.advance(settleMs);
    const again = await node.take("prepare");
    expect(ballotIn(again[0]).counter).toBeGreaterThan(500);
  });
});

describe("tombstone collection during a configuration change (R14)", () => {
  it("resumes promptly once the unresponsive member is removed", async () => {
    node = await startCollecting();
    await node.stored(node.keyOfRank(0), deleted(9));
    await node.clock.advance(60_000);
    expect(node.collection().blockedBy).toEqual([node.b.node, node.c.node]);
    const { joint, last } = changeTo(node.last, [node.self, node.b]);
    node.request(node.b, last, { kind: "adopt", links: [node.last, joint, last] });
    await node.clock.settle();
    expect(node.collection().blockedBy).toEqual([]);
    await node.take("prepare");
    const sent = await node.next("prepare", settleMs * 0.3);
    expect(sent.map(({ frame }) => frame.to)).toEqual([node.b.store]);
  });

  it("reports no blocking member for an attempt that the change interrupted", async () => {
    node = await startCollecting();
    await node.stored(node.keyOfRank(0), deleted(9));
    await node.next("prepare");
    const { joint, last } = changeTo(node.last, [node.self, node.b]);
    node.request(node.b, last, { kind: "adopt", links: [node.last, joint, last] });
    await node.clock.settle();
    expect(node.collection()).toMatchObject({ waiting: 1, blockedBy: [] });
  });

  it("does not run in a joint configuration", async () => {
    node = await startCollecting();
    const { joint } = changeTo(node.last, [node.self, node.b]);
    node.request(node.b, joint, { kind: "adopt", links: [node.last, joint] });
    await node.clock.settle();
    const key = node.keyOfRank(0);
    const value = encodeEnvelope({ ...deleted(9), ballot: ballotOf(9, 4) });
    node.request(node.b, joint, { kind: "accept", key, ballot: ballotOf(9, 4), value, next: undefined });
    await node.clock.advance(10 * settleMs);
    expect(await node.take("prepare", "accept", "collect")).toEqual([]);
    expect(node.collection()).toEqual({ waiting: 1, blockedBy: [], collected: 0 });
  });

  it("does not remove a tombstone that was accepted in the previous configuration", async () => {
    node = await startCollecting();
    await node.stored(node.keyOfRank(0), deleted(9));
    await node.answered("prepare", promised(deleted(9)));
    await node.answered("accept", accepted);
    const { joint } = changeTo(node.last, [node.self, node.b]);
    node.request(node.b, joint, { kind: "adopt", links: [node.last, joint] });
    await node.clock.advance(5 * settleMs);
    expect(await node.take("collect")).toEqual([]);
    expect(node.collection().waiting).toBe(1);
  });
});

describe("the collect request that removes a tombstone (R14)", () => {
  /** Runs the collection of one key up to its removal, and resolves with the collect requests. */
  async function ripe(): Promise<readonly Sent[]> {
    node = await startCollecting();
    await node.stored(node.keyOfRank(0), deleted(9));
    await node.answered("prepare", promised(deleted(9)));
    await node.answered("accept", accepted);
    return node.next("collect");
  }

  it("is sent up to three times if responses are missing", async () => {
    expect(await ripe()).toHaveLength(2);
    let asked = 1;
    for (let passedMs = 0; passedMs < 5 * settleMs; passedMs += 100) {
      await node.clock.advance(100);
      asked += (await node.take("collect")).length / 2;
    }
    expect(asked).toBe(3);
  });

  it("is not retried after a configuration change", async () => {
    await ripe();
    const { joint } = changeTo(node.last, [node.self, node.b]);
    node.request(node.b, joint, { kind: "adopt", links: [node.last, joint] });
    await node.clock.settle();
    await node.clock.advance(5 * settleMs);
    expect(await node.take("collect")).toEqual([]);
  });

  it("is not retried if a member responds that it kept the register", async () => {
    const [toB, toC] = await ripe();
    node.respond(toB, collected);
    node.respond(toC, { kind: "kept" });
    await node.clock.advance(5 * settleMs);
    expect(await node.take("prepare", "accept", "collect")).toEqual([]);
    expect(node.collection()).toEqual({ waiting: 0, blockedBy: [], collected: 1 });
  });
});
