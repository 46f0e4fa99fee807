import { type Ballot, type ProposerId, zeroBallot } from "@quorate/synod";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { type Envelope, emptyEnvelope, encodeEnvelope } from "../encoding/envelope.ts";
import { OperationError } from "../api/error.ts";
import type { ResponseBody } from "../api/frame.ts";
import { buildChangeEntries, memberOf } from "../test-support/acceptor.test-support.ts";
import { type ScriptedMember, startScriptedMember } from "../test-support/scripted.test-support.ts";

let node: ScriptedMember;
beforeEach(async () => {
  node = await startScriptedMember({ pendingOperationsMax: 3 });
});
afterEach(() => node.replica.close());

const ballotAt = (counter: number, epoch = 3): Ballot => ({ epoch, counter, proposer: "writer" as ProposerId });
const envelopeWith = (byte: number, ballot: Ballot): Envelope => ({
  ...emptyEnvelope,
  ballot,
  version: 1,
  payload: Uint8Array.of(byte),
});
const observedReply = (envelope?: Envelope): ResponseBody => ({
  kind: "observed",
  accepted: envelope?.ballot ?? zeroBallot,
  value: envelope && encodeEnvelope(envelope),
});
const promisedReply = (envelope: Envelope): ResponseBody => ({
  kind: "promised",
  accepted: envelope.ballot,
  value: encodeEnvelope(envelope),
  floor: zeroBallot,
});
const read = (timeoutMs = 10_000) => node.replica.read("k", node.clock.now() + timeoutMs);

/** Puts a value into this node's own store. */
async function store(envelope: Envelope, link = node.last, key = "k"): Promise<void> {
  node.request(node.b, link, {
    kind: "accept",
    key,
    ballot: envelope.ballot,
    value: encodeEnvelope(envelope),
    next: undefined,
  });
  await node.clock.settle();
}

/** Responds to the prepares and accepts of the expected identity round. */
async function completeIdentityRound(envelope: Envelope): Promise<void> {
  for (const sent of await node.take("prepare")) {
    if ("key" in sent.request.body && sent.request.body.key === "k") node.respond(sent, promisedReply(envelope));
  }
  const accepts = await node.take("accept");
  expect(accepts).toHaveLength(2);
  for (const sent of accepts) node.respond(sent, { kind: "accepted", nextPromised: true });
}

describe("R8: a quorum read without a write", () => {
  it("returns the value if a quorum reports the same accepted ballot from the current epoch", async () => {
    const value = envelopeWith(7, ballotAt(20));
    await store(value);
    const result = read();
    const [toB] = await node.take("confirm");
    expect(toB?.request.body).toEqual({ kind: "confirm", key: "k", ballot: ballotAt(20) });
    node.respond(toB, { kind: "confirmed" });
    expect(await result).toEqual({ payload: Uint8Array.of(7), revision: "3.20.writer.0", version: 1 });
    expect(await node.take("prepare", "accept")).toEqual([]);
  });

  it("returns undefined if a quorum reports the key as absent", async () => {
    const result = read();
    const [toB] = await node.take("read");
    node.respond(toB, observedReply());
    expect(await result).toBeUndefined();
    expect(await node.take("prepare", "accept")).toEqual([]);
    expect(node.replica.status().registers).toBe(1);
  });

  it("returns undefined if a quorum confirms a tombstone", async () => {
    const tombstone: Envelope = { ...envelopeWith(7, ballotAt(20)), payload: undefined, version: 0 };
    await store(tombstone);
    const result = read();
    const [toB] = await node.take("confirm");
    node.respond(toB, { kind: "confirmed" });
    expect(await result).toBeUndefined();
  });
});

describe("R8: a read that falls back to a full Paxos round", () => {
  it("runs the round for a value from an older epoch, which may have been copied but never chosen", async () => {
    const older = envelopeWith(7, ballotAt(20, 1));
    const result = read();
    for (const sent of await node.take("read")) node.respond(sent, observedReply(older));
    await completeIdentityRound(older);
    expect(await result).toMatchObject({ payload: Uint8Array.of(7), version: 1 });
  });

  it("runs the round if the stores report different ballots", async () => {
    const [newer, older] = [envelopeWith(8, ballotAt(30)), envelopeWith(7, ballotAt(20))];
    await store(older);
    const result = read();
    const [toB] = await node.take("confirm");
    node.respond(toB, observedReply(newer));
    await completeIdentityRound(newer);
    expect(await result).toMatchObject({ payload: Uint8Array.of(8) });
  });

  it("runs the round if one store has a value and the other has none", async () => {
    const value = envelopeWith(8, ballotAt(30));
    const result = read();
    const [toB] = await node.take("read");
    node.respond(toB, observedReply(value));
    await completeIdentityRound(value);
    expect(await result).toMatchObject({ payload: Uint8Array.of(8) });
  });

  it("returns a copy of the payload, so that modifying it does not affect later rounds", async () => {
    const value = envelopeWith(7, ballotAt(20, 1));
    const result = read();
    for (const sent of await node.take("read")) node.respond(sent, observedReply(value));
    await completeIdentityRound(value);
    (await result)?.payload.fill(99);
    const seen = node.replica.change("k", (current) => ({ kind: "keep", output: current?.payload[0] }), 1e9);
    const [toB] = await node.take("accept");
    node.respond(toB, { kind: "accepted", nextPromised: true });
    expect((await seen).output).toBe(7);
  });
});

describe("R49: a read that counts a late vote of the local store", () => {
  const [older, newer, newest] = [20, 30, 40].map((counter) => envelopeWith(counter, ballotAt(counter))) as [
    Envelope,
    Envelope,
    Envelope,
  ];
  const roundTripMs = 100;
  const hasStartedRound = async () => (await node.take("prepare")).length > 0;

  /** Starts a read that the local store answers with the older value. `reply` delivers a distant store's response. */
  async function startRead() {
    await store(older);
    const result = read().catch((error: unknown) => error);
    const [toB] = await node.take("confirm");
    await node.clock.advance(roundTripMs);
    const reply = async (envelope: Envelope) => {
      node.respond(toB, observedReply(envelope));
      await node.clock.settle();
    };
    return { result, reply };
  }

  it("returns the newer value if the vote precedes the reply, even if it has been overwritten", async () => {
    const { result, reply } = await startRead();
    await store(newer);
    await store(newest);
    await reply(newer);
    expect(await hasStartedRound()).toBe(false);
    expect(await result).toMatchObject({ payload: Uint8Array.of(30) });
  });

  it("waits for a vote that follows the reply, until it is durable", async () => {
    const { result, reply } = await startRead();
    let isAnswered = false;
    void result.then(() => (isAnswered = true));
    await reply(newer);
    const release = node.store.block("write");
    await store(newer);
    expect(isAnswered).toBe(false);
    release();
    expect(await hasStartedRound()).toBe(false);
    expect(await result).toMatchObject({ payload: Uint8Array.of(30) });
  });

  it("runs a round if no vote arrives within half a round trip", async () => {
    const { reply } = await startRead();
    await reply(newer);
    expect(await hasStartedRound()).toBe(false);
    await node.clock.advance(roundTripMs / 2);
    expect(await hasStartedRound()).toBe(true);
  });

  it("does not count a higher ballot", async () => {
    const { reply } = await startRead();
    await store(newest);
    await reply(newer);
    expect(await hasStartedRound()).toBe(true);
  });

  it("does not count the same ballot of another key", async () => {
    const { reply } = await startRead();
    for (const envelope of [newer, newest]) await store(envelope, node.last, "other");
    await store(newest);
    await reply(newer);
    expect(await hasStartedRound()).toBe(true);
  });

  it("does not count the local store twice", async () => {
    await store(newer);
    void read().catch(() => {});
    const [toB] = await node.take("confirm");
    node.respond(toB, observedReply(older));
    expect(await hasStartedRound()).toBe(true);
  });

  it("does not count a ballot from before the last change of members", async () => {
    const copied = envelopeWith(7, ballotAt(20, 1));
    void read().catch(() => {});
    const [toB] = await node.take("read");
    await node.clock.advance(roundTripMs);
    node.respond(toB, observedReply(copied));
    expect(await hasStartedRound()).toBe(true);
  });

  it("does not count a value that arrives after another change has begun", async () => {
    const { reply } = await startRead();
    await reply(newer);
    const { joint } = buildChangeEntries(node.last, [node.self, node.b, memberOf("d")]);
    node.request(node.b, joint, { kind: "adopt", links: [joint] });
    const copies = { keys: ["k"], ballots: [newer.ballot], values: [encodeEnvelope(newer)] };
    const responses = node.request(node.b, joint, { kind: "fill", copies });
    expect(await hasStartedRound()).toBe(true);
    expect(responses).toEqual([{ kind: "filled", refused: [] }]);
  });
});

describe("the limit on pending operations", () => {
  it("does not block the fallback round of a read when changes have reached the limit", async () => {
    const waiting = Array.from({ length: 3 }, () =>
      node.replica.change("other", () => ({ kind: "keep", output: 1 }), 100).catch((error: unknown) => error),
    );
    const older = envelopeWith(7, ballotAt(20, 1));
    const result = read();
    for (const sent of await node.take("read")) node.respond(sent, observedReply(older));
    await completeIdentityRound(older);
    expect(await result).toMatchObject({ payload: Uint8Array.of(7) });
    await node.clock.advance(200);
    await Promise.all(waiting);
  });
});

describe("a read that cannot complete", () => {
  it("fails at its deadline, even if that is shorter than the round timeout", async () => {
    const failed = read(50).catch((error: unknown) => error);
    await node.clock.advance(80);
    expect(await failed).toMatchObject({ reason: "NO_QUORUM", outcome: "not-applied" });
  });

  it("fails as not applied when the node is closed", async () => {
    const asking = read().catch((error: unknown) => error);
    await node.take("read");
    void node.replica.close();
    await node.clock.settle();
    expect(await asking).toMatchObject({ outcome: "not-applied" });
  });

  it("fails with INTERNAL if the quorum's value cannot be decoded", async () => {
    const [accepted, value] = [ballotAt(20), Uint8Array.of(255)];
    node.request(node.b, node.last, { kind: "accept", key: "k", ballot: accepted, value, next: undefined });
    const failed = read().catch((error: unknown) => error);
    const [toB] = await node.take("read");
    node.respond(toB, { kind: "observed", accepted, value });
    const error = await failed;
    expect(error).toBeInstanceOf(OperationError);
    expect(error).toMatchObject({ reason: "INTERNAL", outcome: "not-applied" });
  });

  it("fails immediately with OVERLOADED if too many reads are pending", async () => {
    const waiting = Array.from({ length: 3 }, () => read(100).catch((error: unknown) => error));
    await expect(read()).rejects.toMatchObject({ reason: "OVERLOADED", outcome: "not-applied" });
    expect(node.replica.status().pendingOperations).toBe(3);
    await node.clock.advance(200);
    await Promise.all(waiting);
    expect(node.replica.status().pendingOperations).toBe(0);
  });
});
