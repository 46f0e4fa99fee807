import { type Ballot, compareBallots } from "@quorate/synod";
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { hashKeys } from "../acceptor/ticket-table.ts";
import type { ForwardReply } from "../api/frame.ts";
import { type Forwarding, processOf, forwardRepliesOf, startForwardingNode } from "./forwarding.test-support.ts";
import { acceptedReply, append, proposalOf, rivalEnvelope } from "../proposer/proposer.test-support.ts";
import type { Sent } from "../test-support/scripted.test-support.ts";
import { increment, incrementCommand, incrementCommands } from "../test-support/increment.test-support.ts";
import { startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";
import { encodeText } from "../encoding/text.ts";

let node: Forwarding;
beforeEach(async () => {
  node = await startForwardingNode();
});
afterEach(() => node.replica.close());

const appendOperations = (...texts: readonly string[]) =>
  texts.map((text, index) => ({ number: 7 + index, command: encodeText(text) }));

/** Makes this node write "o", and resolves with the ballot that it was promised for the next round. */
async function takeOwnership(): Promise<Ballot> {
  const done = node.replica.change("k", append("o"), node.clock.now() + 10_000);
  await node.promise();
  const accepts = await node.take("accept");
  for (const sent of accepts) node.respondTo(sent, acceptedReply());
  await done;
  await node.takeResponses();
  return proposalOf(accepts[0]).next;
}

async function takeReplies(): Promise<readonly ForwardReply[]> {
  return forwardRepliesOf(await node.takeResponses());
}

async function takeAccept(): Promise<Sent> {
  const [toB] = await node.take("accept");
  if (toB === undefined) throw new Error("nothing was proposed");
  return toB;
}

describe("operations forwarded by another node", () => {
  it("are applied in one round, and their sender is notified of the attempt and then of the result", async () => {
    const next = await takeOwnership();
    await node.forward({ operations: appendOperations("x", "y") });
    const toB = await takeAccept();
    const { envelope, text, ballot } = proposalOf(toB);
    expect(text).toBe("oxy");
    expect(ballot).toEqual(next);
    expect(envelope.entries).toContainEqual({ origin: processOf(node.b), number: 8, ballot });
    const [told] = await takeReplies();
    expect(told).toMatchObject({
      kind: "attempted",
      ballot,
      answers: [
        { output: { output: encodeText("ox") }, version: 3 },
        { output: { output: encodeText("oxy") }, version: 4 },
      ],
    });
    expect(await takeReplies()).toEqual([]);
    node.respondTo(toB, acceptedReply());
    expect(await takeReplies()).toEqual([{ kind: "chosen", ballot, alone: false }]);
  });

  it("share a round with local operations, and are applied after them", async () => {
    await takeOwnership();
    const mine = node.replica.change("k", append("m"), node.clock.now() + 10_000);
    await node.forward();
    const toB = await takeAccept();
    expect(proposalOf(toB).text).toBe("omx");
    node.respondTo(toB, acceptedReply());
    expect(await mine).toMatchObject({ output: "om" });
  });

  it("are recorded for deduplication even if they change nothing", async () => {
    await takeOwnership();
    await node.forward({ operations: appendOperations(".") });
    node.respondTo(await takeAccept(), acceptedReply());
    await node.forward({ operations: [{ number: 9, command: encodeText("z") }] });
    const { text, envelope, ballot } = proposalOf(await takeAccept());
    expect(text).toBe("o.");
    expect(envelope.entries).toContainEqual({ origin: processOf(node.b), number: 9, ballot });
  });

  it("are not applied again for a duplicate request, which receives the original ballot", async () => {
    await takeOwnership();
    await node.forward();
    const first = await takeAccept();
    node.respondTo(first, acceptedReply());
    await takeReplies();
    await node.forward();
    const again = await takeAccept();
    expect(proposalOf(again).text).toBe("ox");
    expect(await takeReplies()).toEqual([]);
    node.respondTo(again, acceptedReply());
    expect(await takeReplies()).toEqual([{ kind: "chosen", ballot: proposalOf(first).ballot, alone: false }]);
  });

  it("are not applied twice in one round", async () => {
    await takeOwnership();
    await node.forward();
    await node.forward();
    const toB = await takeAccept();
    expect(proposalOf(toB).text).toBe("ox");
  });

  it("are all declined if only some of them were already applied", async () => {
    await takeOwnership();
    await node.forward({ operations: appendOperations("x") });
    node.respondTo(await takeAccept(), acceptedReply());
    await takeReplies();
    await node.forward({ operations: appendOperations("x", "y") });
    expect(await takeReplies()).toEqual([{ kind: "declined" }]);
    expect(await node.take("accept")).toEqual([]);
  });

  it("are proposed only at a ballot above the lower bound given in the request", async () => {
    const next = await takeOwnership();
    await node.forward({ birth: next });
    await node.promise();
    const { ballot, text } = proposalOf(await takeAccept());
    expect(compareBallots(ballot, next)).toBeGreaterThan(0);
    expect(text).toBe("ox");
  });

  it("are declined and not retried if their round is not chosen", async () => {
    await takeOwnership();
    await node.forward();
    for (const sent of await node.take("accept"))
      node.respondTo(sent, { kind: "conflict", highest: node.ballotOfB(90) });
    expect((await takeReplies()).map(({ kind }) => kind)).toEqual(["attempted", "declined"]);
    await node.clock.advance(1_000);
    expect(await node.take("prepare", "accept")).toEqual([]);
  });

  it("are declined at once if they would wait for their sender's ticket", async () => {
    await takeOwnership();
    const ticket = node.ballotOfB(1);
    node.request(node.b, node.last, { kind: "ticket", ticket, keyHashes: hashKeys(["k"]), ttlMs: 1_000 });
    await node.clock.settle();
    await node.forward();
    expect(await takeReplies()).toEqual([{ kind: "declined" }]);
    expect(await node.take("prepare", "accept")).toEqual([]);
  });

  it("are not recorded for deduplication if they are reads", async () => {
    await takeOwnership();
    await node.forward({ operations: [{ number: 0, command: undefined }] });
    const toB = await takeAccept();
    expect(proposalOf(toB).envelope.entries.map(({ origin }) => origin)).not.toContain(processOf(node.b));
    expect(await takeReplies()).toMatchObject([{ answers: [{ output: { output: encodeText("o") } }] }]);
  });

  it("are declined without being decoded if the receiver neither holds the key's promise nor is preferred", async () => {
    node.replica.relay.avoid(node.self.store);
    await node.forward();
    expect(await takeReplies()).toEqual([{ kind: "declined" }]);
    expect(node.decodedCount()).toBe(0);
    expect(await node.take("prepare")).toEqual([]);
  });

  it("make the receiver take over their key if it is the preferred proposer for keys with several writers", async () => {
    await node.forward({ key: "theirs", birth: node.ballotOfB(500) });
    await node.promise(rivalEnvelope("x", 500));
    const toB = await takeAccept();
    expect(compareBallots(proposalOf(toB).ballot, node.ballotOfB(500))).toBeGreaterThan(0);
    expect(proposalOf(toB).text).toBe("xx");
    node.respondTo(toB, acceptedReply());
    expect((await takeReplies()).map(({ kind }) => kind)).toEqual(["attempted", "chosen"]);
  });

  it("are declined while the receiver is itself forwarding operations on the key", async () => {
    node.startAppend("a");
    await node.take("forward");
    await node.forward();
    expect(await takeReplies()).toEqual([{ kind: "declined" }]);
    expect(node.decodedCount()).toBe(0);
  });

  it.each([
    ["an unknown command", { operations: appendOperations("") }],
    ["the configuration key", { key: "\u0000configuration" }],
    ["an empty batch", { operations: [] }],
    ["sequence numbers that do not increase", { operations: [...appendOperations("x"), ...appendOperations("y")] }],
    ["a change without a sequence number", { operations: [{ number: 0, command: encodeText("x") }] }],
  ])("are declined immediately if the request has %s", async (_, body) => {
    await takeOwnership();
    await node.forward(body);
    expect(await takeReplies()).toEqual([{ kind: "declined" }]);
  });

  it("are declined if the request's lower-bound ballot is from another epoch or implausibly high", async () => {
    const next = await takeOwnership();
    await node.forward({ birth: { ...next, epoch: 2 } });
    await node.forward({ birth: { ...next, counter: 2 ** 50 } });
    expect(await takeReplies()).toEqual([{ kind: "declined" }, { kind: "declined" }]);
  });

  it("are declined if the frame is for another cluster, configuration or store (R2, R12)", async () => {
    await takeOwnership();
    const body = { kind: "forward", key: "k", birth: node.ballotOfB(1), operations: appendOperations("x") } as const;
    const from = { node: node.b.node, store: node.b.store, process: processOf(node.b) };
    for (const change of [{ epoch: 2 }, { configuration: "other" }, { cluster: "other" }, { to: node.c.store }]) {
      node.request(node.b, node.last, body, { from, ...change });
      expect(await takeReplies(), JSON.stringify(change)).toEqual([{ kind: "declined" }]);
    }
  });

  it("are declined once the receiver is draining", async () => {
    await takeOwnership();
    await node.replica.drain(node.clock.now());
    await node.forward();
    expect(await takeReplies()).toEqual([{ kind: "declined" }]);
    expect(node.decodedCount()).toBe(0);
  });
});

it("a forwarded operation waits for a transaction on its key, without a conflict", async () => {
  const cluster = await startVirtualCluster(["a", "b", "c"], 1, { commands: incrementCommands });
  onTestFinished(() => cluster.close());
  const [owner, sender] = [cluster.node("a"), cluster.node("b")];
  await cluster.change(owner, "k", increment);
  await cluster.get(sender, "k");
  const deadline = cluster.now() + 5_000;
  const transform = async () => {
    await cluster.pause(10);
    return { writes: new Map([["k", encodeText("7")]]), output: undefined };
  };
  const transaction = owner.replica.transact(["k", "l"], transform, deadline);
  await cluster.pause(5);
  sender.events.length = 0;
  await Promise.all([transaction, sender.replica.change("k", increment, deadline, incrementCommand)]);
  expect(sender.events.filter(({ kind }) => kind === "forwarded")).toMatchObject([{ end: "chosen" }]);
  expect(await cluster.get(sender, "k")).toBe("8");
});
