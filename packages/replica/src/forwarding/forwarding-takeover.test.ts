import { zeroBallot } from "@quorate/synod";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { testLimits } from "../test-support/cluster.test-support.ts";
import type { Envelope } from "../content/envelope.ts";
import { type Forwarding, attempted, chosen, forwardedIn, startForwarding } from "./forwarding.test-support.ts";
import { accepted, promised, proposalIn, rival, written } from "../proposer/proposer.test-support.ts";
import type { Sent } from "../test-support/scripted.test-support.ts";
import { encodeText } from "../content/text.ts";

let node: Forwarding;
beforeEach(async () => {
  node = await startForwarding();
});
afterEach(() => node.replica.close());

/** Returns the operation numbers that an accept's value records for the forwarding node. */
function recordedOf(accept: Sent | undefined, { frame }: Sent): readonly number[] {
  const { entries } = proposalIn(accept).envelope;
  return entries.flatMap(({ origin, number }) => (origin === frame.from.process ? [number] : []));
}

/** Returns the deduplication entry of the first forwarded operation, as applied by b at counter 20. */
function entryAt20({ frame }: Sent): Envelope["entries"][number] {
  return { origin: frame.from.process, number: 1, ballot: node.ballotOfB(20) };
}

describe("forwarding: taking a key over from its owner", () => {
  it("starts immediately if the owner declines, and applies the operation exactly once", async () => {
    const change = node.started("a");
    const sent = await node.forwarded();
    await node.reply(sent, { kind: "declined" });
    await node.promise(written("x", 25));
    const [toB] = await node.take("accept");
    expect(proposalIn(toB).text).toBe("xa");
    expect(recordedOf(toB, sent)).toEqual([1]);
    node.say(toB, accepted());
    await node.clock.settle();
    expect(change.result()).toMatchObject({ output: "xa" });
  });

  it("starts after 30 ms if the owner does not respond, and stops further forwarding to that owner", async () => {
    node.started("a");
    await node.forwarded();
    await node.clock.advance(29);
    expect(await node.take("prepare")).toEqual([]);
    await node.clock.advance(2);
    const ofC = (sent: Sent): boolean => sent.to === node.c.address;
    const prepares = await node.take("prepare");
    node.say(prepares.find(ofC), promised());
    const accepts = await node.take("accept");
    node.say(accepts.find(ofC), accepted());
    await node.clock.settle();
    await node.prepare("k", 60);
    node.started("b");
    const kinds = (await node.take("prepare", "forward")).map(({ question }) => question.body.kind);
    expect(kinds).toEqual(["prepare", "prepare"]);
  });

  it("records the number of an operation that changes nothing, so that a delayed duplicate is ignored", async () => {
    const change = node.started("a");
    const sent = await node.forwarded();
    await node.reply(sent, { kind: "declined" });
    await node.promise(written("x.", 25));
    const [toB] = await node.take("accept");
    expect(proposalIn(toB).text).toBe("x.");
    expect(recordedOf(toB, sent)).toEqual([1]);
    node.say(toB, accepted());
    await node.clock.settle();
    expect(change.result()).toMatchObject({ output: "closed" });
  });

  it("records the operation's number even if the register is absent", async () => {
    const close = { encode: () => new Uint8Array([1]), decode: () => "nothing" };
    const change = node.replica.change(
      "k",
      () => ({ kind: "keep", output: "nothing" }),
      node.clock.now() + 10_000,
      close,
    );
    const sent = await node.forwarded();
    // Only the local store accepted a value, which was never chosen, and that store is not in the quorum.
    const letGo = node.store.hold("write");
    await node.reply(sent, { kind: "declined" });
    await node.promise();
    const accepts = await node.take("accept");
    for (const each of accepts) node.say(each, accepted());
    expect(recordedOf(accepts[0], sent)).toEqual([1]);
    expect(await change).toMatchObject({ output: "nothing", revision: undefined });
    letGo();
  });

  it("returns the result that the owner reported before it failed, without applying the operation again", async () => {
    const change = node.started("a");
    const sent = await node.forwarded();
    await node.reply(sent, attempted(node.ballotOfB(20), "told"));
    await node.clock.advance(100);
    await node.promise({ ...written("xa", 25), entries: [entryAt20(sent)] });
    const [toB] = await node.take("accept");
    expect(proposalIn(toB).text).toBe("xa");
    node.say(toB, accepted());
    await node.clock.settle();
    expect(change.result()).toMatchObject({ output: "told" });
  });

  it("uses a result that the owner reports after the timeout", async () => {
    const change = node.started("a");
    const sent = await node.forwarded();
    await node.clock.advance(130);
    await node.reply(sent, attempted(node.ballotOfB(20), "late"));
    await node.promise({ ...written("xa", 25), entries: [entryAt20(sent)] });
    node.say((await node.take("accept"))[0], accepted());
    await node.clock.settle();
    expect(change.result()).toMatchObject({ output: "late" });
  });

  it("waits for the owner's result if a promise first shows that the operation was applied", async () => {
    const change = node.started("a");
    const sent = await node.forwarded();
    await node.clock.advance(130);
    const found = { ...written("xa", 25), entries: [entryAt20(sent)] };
    await node.promise(found);
    expect(change.result()).toBe("pending");
    await node.reply(sent, attempted(node.ballotOfB(20), "late"));
    await node.clock.advance(4 * testLimits.backoffMinMs);
    await node.promise(found);
    node.say((await node.take("accept"))[0], accepted());
    await node.clock.settle();
    expect(change.result()).toMatchObject({ output: "late" });
  });

  it.each([
    ["has no more results to send", (read: Sent | undefined) => node.reply(read, { kind: "declined" })],
    ["does not respond", () => node.clock.advance(4 * 130)],
  ])(
    "reports an unknown outcome for an operation applied by an unreported attempt if the owner %s",
    async (_, awaitedBallot) => {
      const change = node.started("a");
      const sent = await node.forwarded();
      await node.reply(sent, { kind: "declined" });
      const found = { ...written("xa", 25), entries: [entryAt20(sent)] };
      await node.promise(found);
      await node.clock.advance(4 * testLimits.backoffMinMs);
      const asked = await node.take("forward", "prepare");
      expect(asked.map(({ question }) => question.body.kind)).toEqual(["forward"]);
      expect(change.result()).toBe("pending");
      await awaitedBallot(asked[0]);
      await node.clock.advance(4 * testLimits.backoffMinMs);
      await node.promise(found);
      expect(change.result()).toMatchObject({ outcome: "unknown" });
    },
  );

  it("starts if the owner reports a chosen ballot without having reported its attempt", async () => {
    const change = node.started("a");
    await node.reply(await node.forwarded(), chosen(node.ballotOfB(20)));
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
    node.say(asked, { kind: "observed", accepted: zeroBallot, value: undefined });
    const sent = await node.forwarded();
    expect(forwardedIn(sent).operations).toEqual([{ number: 0, command: undefined }]);
    await node.reply(sent, chosen(node.ballotOfB(20)));
    const [again] = await node.take("forward", "prepare");
    expect(again?.question.body.kind).toBe("prepare");
    node.say(again, promised(written("x", 25)));
    for (const each of await node.take("accept")) node.say(each, accepted());
    await node.clock.settle();
    expect(read).toMatchObject({ payload: encodeText("x") });
  });

  it("forwards the operation with the same number and lower bound after losing to a competing proposer", async () => {
    const change = node.started("a");
    const first = await node.forwarded();
    await node.reply(first, { kind: "declined" });
    const before = forwardedIn(first);
    for (const sent of await node.take("prepare")) node.say(sent, { kind: "conflict", highest: node.ballotOfB(50) });
    const again = await node.forwarded();
    expect(forwardedIn(again)).toEqual(before);
    await node.reply(again, attempted(node.ballotOfB(50), "a"));
    await node.reply(again, chosen(node.ballotOfB(50)));
    expect(change.result()).toMatchObject({ output: "a" });
  });
});

describe("forwarding: a key whose owner responds", () => {
  /** Returns how many operations are forwarded before this node takes the key over, or 100 if it never does. */
  async function forwardedWhile(isAlone: (count: number) => boolean): Promise<number> {
    for (let count = 0; count < 100; count++) {
      node.started("a");
      const [sent] = await node.take("forward", "prepare");
      if (sent?.question.body.kind !== "forward") return count;
      await node.reply(sent, attempted(node.ballotOfB(20), "a"));
      await node.reply(sent, chosen(node.ballotOfB(20), isAlone(count)));
    }
    return 100;
  }

  it("is taken over after three consecutive operations without another writer", async () => {
    expect(await forwardedWhile(() => true)).toBe(3);
  });

  it("is taken over by the preferred proposer once both nodes evidently write the same keys", async () => {
    expect(node.replica.status().store < node.b.store).toBe(true);
    expect(await forwardedWhile((count) => count % 2 === 0)).toBe(16);
  });

  it("is not taken over if other nodes write it between all forwarded operations", async () => {
    expect(await forwardedWhile(() => false)).toBe(100);
  });
});

describe("forwarding: a local operation that is in doubt", () => {
  it("is forwarded to the winning proposer, and resolves with its local result if its own round was chosen", async () => {
    const prepare = { kind: "prepare", key: "k", ballot: rival(30) } as const;
    node.ask(node.c, node.last, prepare);
    await node.clock.settle();
    const change = node.started("a");
    await node.promise();
    const accepts = await node.take("accept");
    const own = proposalIn(accepts[0]).ballot;
    for (const sent of accepts) node.say(sent, { kind: "conflict", highest: node.ballotOfB(own.counter + 5) });
    const sent = await node.forwarded();
    expect(forwardedIn(sent).birth).toEqual({ ...own, counter: own.counter - 1 });
    await node.reply(sent, chosen(own));
    expect(change.result()).toMatchObject({ output: "a" });
  });
});
