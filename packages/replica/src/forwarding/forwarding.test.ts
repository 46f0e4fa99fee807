import type { Ballot } from "@quorate/synod";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { testLimits } from "../test-support/cluster.test-support.ts";
import {
  type Forwarding,
  attemptedReply,
  chosenReply,
  forwardBodyOf,
  startForwardingNode,
} from "./forwarding.test-support.ts";
import { acceptedReply, promisedReply } from "../proposer/proposer.test-support.ts";
import { decodeText } from "../encoding/text.ts";

let node: Forwarding;
beforeEach(async () => {
  node = await startForwardingNode();
});
afterEach(() => node.replica.close());

/**
 * Responds as b and c, which have only a floor for the key "new". They promise and accept, and b declines forwarded
 * operations.
 */
async function respondForNewKey(floor: Ballot): Promise<void> {
  for (let step = 1; step <= 3; step++) {
    for (const sent of await node.take("forward", "prepare", "accept")) {
      const { kind } = sent.request.body;
      if (kind === "forward") await node.reply(sent, { kind: "declined" });
      else node.respondTo(sent, kind === "prepare" ? promisedReply(undefined, floor) : acceptedReply());
    }
  }
  await node.clock.settle();
}

describe("operations on a key whose promise another node holds", () => {
  it("are forwarded in one batch, with sequence numbers and a lower-bound ballot below that promise", async () => {
    node.startAppend("a");
    node.startAppend("b");
    const sent = await node.take("prepare", "accept", "forward");
    expect(sent.map(({ request, to }) => [request.body.kind, to])).toEqual([["forward", node.b.address]]);
    const { key, birth, operations } = forwardBodyOf(sent[0]);
    expect(key).toBe("k");
    expect(birth).toEqual(node.ballotOfB(19));
    expect(operations.map(({ number, command }) => [number, command && decodeText(command)])).toEqual([
      [1, "a"],
      [2, "b"],
    ]);
  });

  it("resolve with the result that the other node reported only after its ballot is chosen", async () => {
    const change = node.startAppend("a");
    const sent = await node.takeForward();
    await node.reply(sent, attemptedReply(node.ballotOfB(20), "xa"));
    expect(change.result()).toBe("pending");
    await node.reply(sent, chosenReply(node.ballotOfB(20)));
    expect(change.result()).toEqual({ output: "xa", revision: "r", version: 1 });
    expect(await node.take("prepare", "forward")).toEqual([]);
  });

  it("resolve with the result of the chosen attempt, not that of a duplicate", async () => {
    const change = node.startAppend("a");
    const sent = await node.takeForward();
    await node.reply(sent, attemptedReply(node.ballotOfB(20), "first"));
    await node.reply(sent, attemptedReply(node.ballotOfB(30), "second"));
    await node.reply(sent, chosenReply(node.ballotOfB(20)));
    expect(change.result()).toMatchObject({ output: "first" });
  });

  it("block later operations until they resolve, after which those are forwarded", async () => {
    node.startAppend("a");
    const sent = await node.takeForward();
    node.startAppend("b");
    expect(await node.take("prepare", "accept", "forward")).toEqual([]);
    await node.reply(sent, attemptedReply(node.ballotOfB(20), "a"));
    expect(await node.take("prepare", "accept", "forward")).toEqual([]);
    await node.reply(sent, chosenReply(node.ballotOfB(20)));
    expect(forwardBodyOf(await node.takeForward()).operations.map(({ number }) => number)).toEqual([2]);
  });

  it("run locally after three consecutive batches without another writer", async () => {
    for (let time = 1; time <= 3; time++) {
      node.startAppend("a");
      const sent = await node.takeForward();
      await node.reply(sent, attemptedReply(node.ballotOfB(20 + time), "a"));
      await node.reply(sent, chosenReply(node.ballotOfB(20 + time), true));
    }
    node.startAppend("a");
    const kinds = (await node.take("prepare", "forward")).map(({ request }) => request.body.kind);
    expect(kinds).toEqual(["prepare", "prepare"]);
  });

  it("run locally if they have no serializable command", async () => {
    node.replica.change("k", () => ({ kind: "keep", output: 1 }), node.clock.now() + 10_000).catch(() => undefined);
    const kinds = (await node.take("prepare", "forward")).map(({ request }) => request.body.kind);
    expect(kinds).toEqual(["prepare", "prepare"]);
  });

  it("run locally if the key has only a promise, since their outcome could not be determined later", async () => {
    await node.prepare("new", 21);
    await node.prepare("elsewhere", 40);
    const change = node.startAppend("a", 10_000, "new");
    await respondForNewKey(node.ballotOfB(30));
    expect(change.result()).toMatchObject({ output: "a" });
  });

  it("run locally if the competing ballot is only a store's promise floor for absent keys", async () => {
    const change = node.startAppend("a", 10_000, "new");
    for (const sent of await node.take("prepare"))
      node.respondTo(sent, { kind: "conflict", highest: node.ballotOfB(50) });
    await node.clock.advance(testLimits.backoffMaxMs);
    await respondForNewKey(node.ballotOfB(50));
    expect(change.result()).toMatchObject({ output: "a" });
  });

  it("fail with an unknown outcome if their deadline passes after forwarding", async () => {
    const change = node.startAppend("a", 25);
    await node.takeForward();
    await node.clock.advance(50);
    expect(change.result()).toMatchObject({ outcome: "unknown" });
  });
});
