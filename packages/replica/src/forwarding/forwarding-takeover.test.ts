import { zeroBallot } from "@quorate/synod";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { testLimits } from "../test-support/cluster.test-support.ts";
import { type Envelope, encodeEnvelope } from "../encoding/envelope.ts";
import {
  type Forwarding,
  attemptedReply,
  chosenReply,
  forwardBodyOf,
  startForwardingNode,
} from "./forwarding.test-support.ts";
import {
  acceptedReply,
  promisedReply,
  proposalOf,
  rivalBallot,
  rivalEnvelope,
} from "../proposer/proposer.test-support.ts";
import type { Sent } from "../test-support/scripted.test-support.ts";
import { encodeText } from "../encoding/text.ts";

let node: Forwarding;
beforeEach(async () => {
  node = await startForwardingNode();
});
afterEach(() => node.replica.close());

/** Returns the operation numbers that an accept's value records for the forwarding node. */
function recordedNumbers(accept: Sent | undefined, { frame }: Sent): readonly number[] {
  const { entries } = proposalOf(accept).envelope;
  return entries.flatMap(({ origin, number }) => (origin === frame.from.process ? [number] : []));
}

/** Returns the deduplication entry of the first forwarded operation, as applied by b at counter 20. */
function appliedEntryOf({ frame }: Sent): Envelope["entries"][number] {
  return { origin: frame.from.process, number: 1, ballot: node.ballotOfB(20) };
}

describe("taking over a key from its owner, the node that operations are forwarded to", () => {
  it("starts immediately if the owner declines the operation, which is then applied exactly once", async () => {
    const change = node.startAppend("a");
    const sent = await node.takeForward();
    await node.reply(sent, { kind: "declined" });
    await node.promise(rivalEnvelope("x", 25));
    const [toB] = await node.take("accept");
    expect(proposalOf(toB).text).toBe("xa");
    expect(recordedNumbers(toB, sent)).toEqual([1]);
    node.respondTo(toB, acceptedReply());
    await node.clock.settle();
    expect(change.result()).toMatchObject({ output: "xa" });
  });

  it("starts after 30 ms if the owner does not respond, and stops further forwarding to it", async () => {
    node.startAppend("a");
    await node.takeForward();
    await node.clock.advance(29);
    expect(await node.take("prepare")).toEqual([]);
    await node.clock.advance(2);
    const isToC = (sent: Sent): boolean => sent.to === node.c.address;
    const prepares = await node.take("prepare");
    node.respondTo(prepares.find(isToC), promisedReply());
    const accepts = await node.take("accept");
    node.respondTo(accepts.find(isToC), acceptedReply());
    await node.clock.settle();
    await node.prepare("k", 60);
    node.startAppend("b");
    const kinds = (await node.take("prepare", "forward")).map(({ request }) => request.body.kind);
    expect(kinds).toEqual(["prepare", "prepare"]);
  });

  it("starts within two round timeouts, even if a process pause inflated the measured latency", async () => {
    const first = node.startAppend("a", 100_000);
    const sent = await node.takeForward();
    const sentAtMs = node.clock.now();
    node.clock.stall(20_000);
    await node.clock.advance(30);
    expect(node.clock.now() - sentAtMs).toBeGreaterThan(20_000);
    await node.reply(sent, attemptedReply(node.ballotOfB(20), "a"));
    await node.reply(sent, chosenReply(node.ballotOfB(20)));
    expect(first.result()).toMatchObject({ output: "a" });
    node.startAppend("b", 100_000);
    await node.takeForward();
    await node.clock.advance(2 * testLimits.roundMs + 1);
    expect(await node.take("prepare")).toHaveLength(2);
  });

  it("records the number of an operation that changes nothing, so that a delayed duplicate is ignored", async () => {
    const change = node.startAppend("a");
    const sent = await node.takeForward();
    await node.reply(sent, { kind: "declined" });
    await node.promise(rivalEnvelope("x.", 25));
    const [toB] = await node.take("accept");
    expect(proposalOf(toB).text).toBe("x.");
    expect(recordedNumbers(toB, sent)).toEqual([1]);
    node.respondTo(toB, acceptedReply());
    await node.clock.settle();
    expect(change.result()).toMatchObject({ output: "closed" });
  });

  it("records the operation's sequence number even if the register is absent", async () => {
    const close = { encode: () => new Uint8Array([1]), decode: () => "nothing" };
    const change = node.replica.change(
      "k",
      () => ({ kind: "keep", output: "nothing" }),
      node.clock.now() + 10_000,
      close,
    );
    const sent = await node.takeForward();
    // Only the local store accepted a value, which was never chosen, and that store is not in the quorum.
    const release = node.store.block("write");
    await node.reply(sent, { kind: "declined" });
    await node.promise();
    const accepts = await node.take("accept");
    for (const each of accepts) node.respondTo(each, acceptedReply());
    expect(recordedNumbers(accepts[0], sent)).toEqual([1]);
    expect(await change).toMatchObject({ output: "nothing", revision: undefined });
    release();
  });

  it("returns the result that the owner reported before it failed, without applying the operation again", async () => {
    const change = node.startAppend("a");
    const sent = await node.takeForward();
    await node.reply(sent, attemptedReply(node.ballotOfB(20), "told"));
    await node.clock.advance(100);
    await node.promise({ ...rivalEnvelope("xa", 25), entries: [appliedEntryOf(sent)] });
    const [toB] = await node.take("accept");
    expect(proposalOf(toB).text).toBe("xa");
    node.respondTo(toB, acceptedReply());
    await node.clock.settle();
    expect(change.result()).toMatchObject({ output: "told" });
  });

  it("uses a result that the owner reports after the timeout", async () => {
    const change = node.startAppend("a");
    const sent = await node.takeForward();
    await node.clock.advance(130);
    await node.reply(sent, attemptedReply(node.ballotOfB(20), "late"));
    await node.promise({ ...rivalEnvelope("xa", 25), entries: [appliedEntryOf(sent)] });
    node.respondTo((await node.take("accept"))[0], acceptedReply());
    await node.clock.settle();
    expect(change.result()).toMatchObject({ output: "late" });
  });

  it("waits for the owner's result if a prepare response already shows that the operation was applied", async () => {
    const change = node.startAppend("a");
    const sent = await node.takeForward();
    await node.clock.advance(130);
    const found = { ...rivalEnvelope("xa", 25), entries: [appliedEntryOf(sent)] };
    await node.promise(found);
    expect(change.result()).toBe("pending");
    await node.reply(sent, attemptedReply(node.ballotOfB(20), "late"));
    await node.clock.advance(4 * testLimits.backoffMinMs);
    await node.promise(found);
    node.respondTo((await node.take("accept"))[0], acceptedReply());
    await node.clock.settle();
    expect(change.result()).toMatchObject({ output: "late" });
  });

  it.each([
    ["has no more results to send", (read: Sent | undefined) => node.reply(read, { kind: "declined" })],
    ["does not respond", () => node.clock.advance(4 * 130)],
  ])(
    "reports an unknown outcome for an operation applied by an unreported attempt if the owner %s",
    async (_, awaitedBallot) => {
      const change = node.startAppend("a");
      const sent = await node.takeForward();
      await node.reply(sent, { kind: "declined" });
      const found = { ...rivalEnvelope("xa", 25), entries: [appliedEntryOf(sent)] };
      await node.promise(found);
      await node.clock.advance(4 * testLimits.backoffMinMs);
      const asked = await node.take("forward", "prepare");
      expect(asked.map(({ request }) => request.body.kind)).toEqual(["forward"]);
      expect(change.result()).toBe("pending");
      await awaitedBallot(asked[0]);
      await node.clock.advance(4 * testLimits.backoffMinMs);
      await node.promise(found);
      expect(change.result()).toMatchObject({ outcome: "unknown" });
    },
  );

  it("starts if the owner reports a chosen ballot without having reported its attempt", async () => {
    const change = node.startAppend("a");
    await node.reply(await node.takeForward(), chosenReply(node.ballotOfB(20)));
    expect(change.result()).toBe("pending");
    expect(await node.take("prepare")).toHaveLength(2);
  });

  it("repeats a read locally if the owner did not report its result", async () => {
    let read: unknown = "pending";
    node.replica.read("k", node.clock.now() + 10_000).then(
      (current) => (read = current),
      (error: unknown) => (read = error),
    );
    const [asked] = await node.take("confirm");
    node.respondTo(asked, { kind: "observed", accepted: zeroBallot, value: undefined });
    const sent = await node.takeForward();
    expect(forwardBodyOf(sent).operations).toEqual([{ number: 0, command: undefined }]);
    await node.reply(sent, chosenReply(node.ballotOfB(20)));
    const [again] = await node.take("forward", "prepare");
    expect(again?.request.body.kind).toBe("prepare");
    node.respondTo(again, promisedReply(rivalEnvelope("x", 25)));
    for (const each of await node.take("accept")) node.respondTo(each, acceptedReply());
    await node.clock.settle();
    expect(read).toMatchObject({ payload: encodeText("x") });
  });

  it("forwards the operation again with the same sequence number and lower-bound ballot after losing to a competing proposer", async () => {
    const change = node.startAppend("a");
    const first = await node.takeForward();
    await node.reply(first, { kind: "declined" });
    const before = forwardBodyOf(first);
    for (const sent of await node.take("prepare"))
      node.respondTo(sent, { kind: "conflict", highest: node.ballotOfB(50) });
    const again = await node.takeForward();
    expect(forwardBodyOf(again)).toEqual(before);
    await node.reply(again, attemptedReply(node.ballotOfB(50), "a"));
    await node.reply(again, chosenReply(node.ballotOfB(50)));
    expect(change.result()).toMatchObject({ output: "a" });
  });
});

describe("a key whose operations are forwarded to a responsive node", () => {
  /** Returns how many operations are forwarded before this node takes the key over, or 100 if it never does. */
  async function countForwardsUntilTakeover(isAlone: (count: number) => boolean): Promise<number> {
    for (let count = 0; count < 100; count++) {
      node.startAppend("a");
      const [sent] = await node.take("forward", "prepare");
      if (sent?.request.body.kind !== "forward") return count;
      await node.reply(sent, attemptedReply(node.ballotOfB(20), "a"));
      await node.reply(sent, chosenReply(node.ballotOfB(20), isAlone(count)));
    }
    return 100;
  }

  it("is taken over locally after three consecutive operations without another writer", async () => {
    expect(await countForwardsUntilTakeover(() => true)).toBe(3);
  });

  it("is taken over by the preferred proposer once another node writes it between this node's writes", async () => {
    expect(node.replica.status().store < node.b.store).toBe(true);
    expect(await countForwardsUntilTakeover((count) => count % 2 === 0)).toBe(2);
  });

  it.each([
    ["is taken over by the preferred proposer at its first write while that competes for other keys", 0, "prepare"],
    ["stays with its owner once the competition for other keys has ended", 1_001, "forward"],
  ])("%s", async (_, idleMs, expected) => {
    const [ballot, next, value] = [node.ballotOfB(19), node.ballotOfB(20), encodeEnvelope(rivalEnvelope("x", 19))];
    node.request(node.b, node.last, { kind: "accept", key: "other", ballot, value, next });
    for (const isAlone of [true, false]) {
      node.startAppend("a");
      const sent = await node.takeForward();
      await node.reply(sent, attemptedReply(next, "a"));
      await node.reply(sent, chosenReply(next, isAlone));
    }
    await node.clock.advance(idleMs);
    node.startAppend("a", 10_000, "other");
    const [sent] = await node.take("forward", "prepare");
    expect(sent?.request.body).toMatchObject({ kind: expected, key: "other" });
  });

  it("is taken over after twelve operations without another writer once it has been contended", async () => {
    node.replica.relay.avoid(node.self.store);
    expect(await countForwardsUntilTakeover((count) => count !== 1)).toBe(2 + 12);
  });

  it("is not taken over if other nodes write it between all forwarded operations", async () => {
    expect(await countForwardsUntilTakeover(() => false)).toBe(100);
  });
});

describe("forwarding: a local operation that is in doubt", () => {
  it("is forwarded to the winning proposer, and resolves with its local result if its own round was chosen", async () => {
    const prepare = { kind: "prepare", key: "k", ballot: rivalBallot(30) } as const;
    node.request(node.c, node.last, prepare);
    await node.clock.settle();
    const change = node.startAppend("a");
    await node.promise();
    const accepts = await node.take("accept");
    const own = proposalOf(accepts[0]).ballot;
    for (const sent of accepts) node.respondTo(sent, { kind: "conflict", highest: node.ballotOfB(own.counter + 5) });
    const sent = await node.takeForward();
    expect(forwardBodyOf(sent).birth).toEqual({ ...own, counter: own.counter - 1 });
    await node.reply(sent, chosenReply(own));
    expect(change.result()).toMatchObject({ output: "a" });
  });
});
