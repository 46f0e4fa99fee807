import type { ConfigurationId } from "@quorate/membership";
import { type ProposerId, type Register, zeroBallot } from "@quorate/synod";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { testLimits } from "../test-support/cluster.test-support.ts";
import { startForwardingNode } from "../forwarding/forwarding.test-support.ts";
import { PromiseCache } from "./promise-cache.ts";
import {
  type ScriptedProposer,
  acceptedReply,
  conflictReply,
  promisedReply,
  proposalOf,
  rivalBallot,
  startScriptedProposer,
  rivalEnvelope,
} from "./proposer.test-support.ts";

// Tests how a key's next round starts if its promise was evicted from the cache (R15).

let node: ScriptedProposer;
beforeEach(async () => {
  node = await startScriptedProposer({ cachedPromisesBytesMax: 0 });
});
afterEach(() => node.replica.close());

/** Returns the kinds of the requests with which the next round starts. */
async function takeFirstRequestKinds(): Promise<readonly string[]> {
  return (await node.take("prepare", "accept")).map(({ request }) => request.body.kind);
}

describe("a promise that was evicted from the cache", () => {
  it("is recovered from the local store, which skips the prepare phase", async () => {
    const first = await node.write("a");
    const change = node.startAppend("b");
    const accepts = await node.take("prepare", "accept");
    expect(accepts.map(({ request }) => request.body.kind)).toEqual(["accept", "accept"]);
    expect(proposalOf(accepts[0])).toMatchObject({ ballot: first.next, text: "ab" });
    for (const sent of accepts) node.respond(sent, acceptedReply());
    await node.clock.settle();
    expect(change.result()).toMatchObject({ output: "ab", version: 2 });
  });

  it("is recovered from disk if the register was also evicted", async () => {
    await node.replica.close();
    node = await startScriptedProposer({ cachedPromisesBytesMax: 0, cachedRegistersBytesMax: 4096 });
    const first = await node.write("a");
    for (let count = 0; count < 4_000; count++)
      node.request(node.b, node.last, { kind: "prepare", key: `other${count}`, ballot: rivalBallot(10) });
    await node.clock.settle();
    const release = node.store.block("get");
    void node.startAppend("b");
    expect(await takeFirstRequestKinds()).toEqual([]);
    release();
    const accepts = await node.take("prepare", "accept");
    expect(proposalOf(accepts[0])).toMatchObject({ ballot: first.next, text: "ab" });
  });

  it("is recovered only once, so an operation whose lower-bound ballot is above it needs a new prepare", async () => {
    const other = await startForwardingNode({ cachedPromisesBytesMax: 0 });
    void other.startAppend("a", 10_000, "mine");
    await other.promise();
    const accepts = await other.take("accept");
    const birth = other.ballotOfB(proposalOf(accepts[0]).next.counter + 100);
    await other.forward({ key: "mine", birth });
    for (const sent of accepts) other.respondTo(sent, acceptedReply());
    const next = await other.take("accept", "prepare");
    expect(next.map(({ request }) => request.body.kind)).toEqual(["prepare", "prepare"]);
    await other.replica.close();
  });

  it("is not recovered after the local store has promised a competing proposer", async () => {
    const { next } = await node.write("a");
    node.request(node.b, node.last, { kind: "prepare", key: "k", ballot: rivalBallot(next.counter + 1) });
    await node.clock.settle();
    void node.startAppend("b");
    expect(await takeFirstRequestKinds()).toEqual(["prepare", "prepare"]);
  });

  it("is not recovered after a lost round, although the local store accepted that round's value", async () => {
    await node.write("a");
    const change = node.startAppend("b");
    for (const sent of await node.take("accept")) node.respond(sent, conflictReply(50));
    await node.clock.advance(testLimits.backoffMaxMs);
    const prepares = await node.take("prepare", "accept");
    expect(prepares.map(({ request }) => request.body.kind)).toEqual(["prepare", "prepare"]);
    // Only the local store has the lost value, and a competing proposer has continued without it.
    for (const sent of prepares) node.respond(sent, promisedReply(rivalEnvelope("x", 90)));
    const again = await node.take("accept");
    for (const sent of again) node.respond(sent, acceptedReply());
    await node.clock.settle();
    expect(proposalOf(again[0]).text).toBe("xb");
    expect(change.result()).toMatchObject({ output: "xb" });
  });

  it("is not recovered if the local store has not yet written the last chosen value", async () => {
    await node.write("a");
    const release = node.store.block("write");
    const change = node.startAppend("b");
    for (const sent of await node.take("accept")) node.respond(sent, acceptedReply());
    await node.clock.settle();
    expect(change.result()).toMatchObject({ output: "ab" });
    void node.startAppend("c");
    expect(await takeFirstRequestKinds()).toEqual(["prepare", "prepare"]);
    release();
  });
});

describe("PromiseCache.recover", () => {
  const self = "self" as ProposerId;
  const ballot = (counter: number) => ({ epoch: 3, counter, proposer: self });
  const registerAt = (counter: number): Register => ({
    promised: ballot(counter),
    accepted: ballot(counter - 1),
    value: new Uint8Array([1]),
  });

  it("recovers only promises made after the set of unrecoverable keys overflowed", () => {
    const ballots = { proposer: self, counter: 20 };
    // The cache can track one unsettled key.
    const promises = new PromiseCache(128, ballots);
    promises.drop("a");
    promises.drop("b");
    expect(promises.recover("a", registerAt(20), 3)).toBeUndefined();
    expect(promises.recover("c", registerAt(20), 3)).toBeUndefined();
    expect(promises.recover("b", registerAt(21), 3)).toBeUndefined();
    expect(promises.recover("a", registerAt(21), 3)).toMatchObject({ ballot: ballot(21) });
  });

  it("returns each promise only once", () => {
    const promises = new PromiseCache(2048, { proposer: self, counter: 10 });
    expect(promises.recover("a", registerAt(10), 3)).toMatchObject({ ballot: ballot(10) });
    expect(promises.recover("a", registerAt(10), 3)).toBeUndefined();
    promises.put("a", { configuration: "c" as ConfigurationId, ballot: ballot(12), value: new Uint8Array([1]) }, true);
    expect(promises.recover("a", registerAt(12), 3)).toMatchObject({ ballot: ballot(12) });
  });

  it("recovers an evicted promise once the local store has written it, even after the quorum", () => {
    const promises = new PromiseCache(2048, { proposer: self, counter: 10 });
    const value = new Uint8Array(2000);
    promises.put("a", { configuration: "c" as ConfigurationId, ballot: ballot(12), value }, false);
    expect(promises.recover("a", registerAt(12), 3)).toBeUndefined();
    promises.put("a", { configuration: "c" as ConfigurationId, ballot: ballot(12), value }, false);
    promises.onLocalPromise("a", ballot(11));
    expect(promises.recover("a", registerAt(12), 3)).toBeUndefined();
    promises.put("a", { configuration: "c" as ConfigurationId, ballot: ballot(12), value }, false);
    promises.onLocalPromise("a", ballot(12));
    expect(promises.recover("a", registerAt(12), 3)).toMatchObject({ ballot: ballot(12) });
  });

  it("returns undefined unless the value and the promise are from this process and this epoch", () => {
    const promises = new PromiseCache(0, { proposer: self, counter: 10 });
    expect(promises.recover("a", undefined, 3)).toBeUndefined();
    expect(promises.recover("a", { ...registerAt(10), value: undefined, accepted: zeroBallot }, 3)).toBeUndefined();
    expect(promises.recover("a", { ...registerAt(10), accepted: rivalBallot(9) }, 3)).toBeUndefined();
    expect(promises.recover("a", { ...registerAt(10), promised: rivalBallot(11) }, 3)).toBeUndefined();
    expect(promises.recover("a", registerAt(10), 4)).toBeUndefined();
  });
});
