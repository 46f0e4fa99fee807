import { type Ballot, compareBallots, zeroBallot } from "@quorate/synod";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { buildChangeEntries } from "../test-support/acceptor.test-support.ts";
import type { Applied, Change } from "../api/change.ts";
import { testLimits } from "../test-support/cluster.test-support.ts";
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

let node: ScriptedProposer;
beforeEach(async () => {
  node = await startScriptedProposer();
});
afterEach(() => node.replica.close());

describe("a proposer that competes with a busy one", () => {
  it("wins by skipping ballot counters, although it sees the competitor's ballots late", async () => {
    const change = node.startAppend("a");
    let highest = 100;
    for (let attempt = 0; attempt < 6 && change.result() === "pending"; attempt++) {
      await node.clock.advance(testLimits.backoffMaxMs);
      const prepares = await node.take("prepare");
      const { body } = prepares[0]?.request ?? {};
      if (body?.kind !== "prepare") throw new Error(`attempt ${attempt} prepared nothing`);
      // The competitor generates forty more ballots between two attempts.
      highest += 40;
      for (const sent of prepares)
        node.respond(sent, body.ballot.counter > highest ? promisedReply() : conflictReply(highest));
      for (const sent of await node.take("accept")) node.respond(sent, acceptedReply());
      await node.clock.settle();
    }
    expect(change.result()).toMatchObject({ output: "a" });
  });
});

describe("a proposer that piggybacks its next prepare on an accept", () => {
  it("skips the prepare phase if a quorum promised the next ballot with the last accept", async () => {
    const first = await node.write("a");
    const change = node.startAppend("b");
    const sent = await node.take("prepare", "accept");
    expect(sent.map(({ request }) => request.body.kind)).toEqual(["accept", "accept"]);
    expect(proposalOf(sent[0])).toMatchObject({ ballot: first.next, text: "ab" });
    node.respond(sent[0], acceptedReply());
    await node.clock.settle();
    expect(change.result()).toMatchObject({ output: "ab", version: 2 });
  });

  it("prepares again if a quorum accepted but did not promise the next ballot", async () => {
    void node.startAppend("a");
    await node.promise(promisedReply());
    for (const sent of await node.take("accept")) node.respond(sent, acceptedReply(false));
    void node.startAppend("b");
    expect((await node.take("prepare", "accept")).map(({ request }) => request.body.kind)).toContain("prepare");
  });

  it("prepares again after a configuration change (R1)", async () => {
    await node.write("a");
    const { joint, last } = buildChangeEntries(node.last, [node.self, node.b]);
    node.request(node.b, last, { kind: "adopt", links: [joint, last] });
    await node.clock.settle();
    void node.startAppend("b");
    const sent = await node.take("prepare", "accept");
    expect(sent.map(({ request, frame }) => [request.body.kind, frame.epoch])).toEqual([["prepare", 5]]);
  });

  it("prepares a higher ballot after a round that used the promise timed out (R15)", async () => {
    await node.write("a");
    void node.startAppend("b");
    const [lost] = await node.take("accept");
    await node.clock.advance(testLimits.roundMs + testLimits.backoffMaxMs);
    const [prepare] = await node.take("prepare");
    const { body } = prepare?.request ?? {};
    expect(body?.kind).toBe("prepare");
    expect(compareBallots((body as { readonly ballot: Ballot }).ballot, proposalOf(lost).next)).toBeGreaterThan(0);
  });
});

describe("batching operations on one key", () => {
  it("applies all queued operations in one round, in order", async () => {
    const changes = ["a", "b", "c", "d", "e", "f"].map((letter) => node.startAppend(letter));
    await node.promise(promisedReply());
    const [toB] = await node.take("accept");
    expect(proposalOf(toB).text).toBe("abcdef");
    node.respond(toB, acceptedReply());
    await node.clock.settle();
    expect(changes.map((change) => (change.result() as Applied<string>).version)).toEqual([1, 2, 3, 4, 5, 6]);
  });

  it("defers operations that arrive during a round to the next one, and resolves none early", async () => {
    const first = node.startAppend("a");
    await node.promise(promisedReply());
    const [round] = await node.take("accept");
    const [second, third] = [node.startAppend("b"), node.startAppend("c")];
    await node.clock.settle();
    expect([first, second, third].map((change) => change.result())).toEqual(["pending", "pending", "pending"]);
    node.respond(round, acceptedReply());
    const [next] = await node.take("accept");
    expect(proposalOf(next).text).toBe("abc");
    expect(first.result()).toMatchObject({ output: "a" });
    expect([second, third].map((change) => change.result())).toEqual(["pending", "pending"]);
  });
});

describe("R16: operation outcomes", () => {
  it("reports not-applied if no accept was sent before the deadline", async () => {
    const change = node.startAppend("a", 2_000);
    await node.clock.advance(2_100);
    expect(change.result()).toMatchObject({ outcome: "not-applied", reason: "NO_QUORUM" });
    expect(await node.take("accept")).toEqual([]);
  });

  it("reports not-applied and sends no accept if the promises arrive after the deadline", async () => {
    const change = node.startAppend("a", 200);
    const [toB] = await node.take("prepare");
    await node.clock.advance(250);
    expect(change.result()).toMatchObject({ outcome: "not-applied" });
    node.respond(toB, promisedReply());
    expect(await node.take("accept")).toEqual([]);
  });

  it("reports unknown even if every member rejected the accept, because a duplicate may arrive later", async () => {
    const change = node.startAppend("a", 400);
    await node.promise(promisedReply());
    for (const sent of await node.take("accept")) node.respond(sent, conflictReply(50));
    await node.clock.advance(500);
    expect(change.result()).toMatchObject({ outcome: "unknown", reason: "OUTCOME_UNKNOWN" });
  });

  it("never retries an operation after reporting its outcome as unknown", async () => {
    const given = node.startAppend("a", 100);
    await node.promise(promisedReply());
    await node.take("accept");
    await node.clock.advance(200);
    expect(given.result()).toMatchObject({ outcome: "unknown" });
    const later = node.startAppend("b");
    await node.clock.advance(testLimits.roundMs + testLimits.backoffMaxMs);
    await node.promise(promisedReply(rivalEnvelope("x", 60)));
    const [toB] = await node.take("accept");
    expect(proposalOf(toB).text).toBe("xb");
    node.respond(toB, acceptedReply());
    await node.clock.settle();
    expect(later.result()).toMatchObject({ output: "xb" });
  });

  it("resolves a failed comparison only after a quorum has accepted its round", async () => {
    const kept = node.replica.change("k", () => ({ kind: "keep", output: "no" }), node.clock.now() + 10_000);
    let answered = false;
    void kept.then(() => (answered = true));
    await node.promise(promisedReply(rivalEnvelope("x", 7)));
    const [toB] = await node.take("accept");
    expect(proposalOf(toB).text).toBe("x");
    expect(answered).toBe(false);
    node.respond(toB, acceptedReply());
    expect(await kept).toMatchObject({ output: "no", version: 1 });
  });

  it("does not report a key as absent from promises that were requested before the operation arrived", async () => {
    const checkPresence: Change<string> = (current) => ({
      kind: "keep",
      output: current === undefined ? "nothing" : "there",
    });
    const early = node.replica.change("k", checkPresence, node.clock.now() + 10_000);
    const [toB] = await node.take("prepare");
    let lateAnswered = false;
    const late = node.replica.change("k", checkPresence, node.clock.now() + 10_000);
    void late.then(() => (lateAnswered = true));
    node.respond(toB, promisedReply());
    expect(await early).toMatchObject({ output: "nothing" });
    const again = await node.take("prepare", "accept");
    expect(again.map(({ request }) => request.body.kind)).toEqual(["prepare", "prepare"]);
    expect(lateAnswered).toBe(false);
    node.respond(again[0], promisedReply());
    expect(await late).toMatchObject({ output: "nothing" });
  });

  it("reports not-applied and sends no accept if the node stops after the promises", async () => {
    const change = node.startAppend("a");
    const [toB] = await node.take("prepare");
    node.respond(toB, promisedReply());
    // Close the replica in the same tick, before the proposer runs again.
    void node.replica.close();
    await node.clock.settle();
    expect(change.result()).toMatchObject({ outcome: "not-applied", reason: "NO_QUORUM" });
    expect(await node.take("accept")).toEqual([]);
  });

  it("reports unknown if the node stops after sending the accept", async () => {
    const change = node.startAppend("a");
    await node.promise(promisedReply());
    await node.take("accept");
    void node.replica.close();
    await node.clock.settle();
    expect(change.result()).toMatchObject({ outcome: "unknown" });
  });
});

describe("proposer limits and failures", () => {
  it("rejects operations beyond the limit with OVERLOADED, and admits more once the queue drains", async () => {
    const changes = Array.from({ length: 300 }, () => node.startAppend("a"));
    const refused = node.startAppend("b");
    await node.clock.settle();
    expect(refused.result()).toMatchObject({ outcome: "not-applied", reason: "OVERLOADED" });
    await node.promise(promisedReply());
    const [toB] = await node.take("accept");
    expect(proposalOf(toB).text).toBe("a".repeat(300));
    node.respond(toB, acceptedReply());
    await node.clock.settle();
    expect(changes.every((change) => change.result() !== "pending")).toBe(true);
    const later = node.startAppend("c");
    await node.clock.settle();
    expect(later.result()).toBe("pending");
  });

  it("does not fail other operations on the key if a change throws", async () => {
    const broken = node.replica
      .change(
        "k",
        () => {
          throw new Error("broken");
        },
        node.clock.now() + 10_000,
      )
      .catch((error: unknown) => error);
    const change = node.startAppend("a");
    await node.promise(promisedReply());
    const [toB] = await node.take("accept");
    node.respond(toB, acceptedReply());
    expect(await broken).toMatchObject({ reason: "INTERNAL", outcome: "not-applied" });
    expect(change.result()).toMatchObject({ output: "a" });
  });

  it("fails with INTERNAL on an undecodable register, and serves later operations", async () => {
    const change = node.startAppend("a");
    const [toB] = await node.take("prepare");
    node.respond(toB, { kind: "promised", accepted: rivalBallot(9), value: Uint8Array.of(255), floor: zeroBallot });
    await node.clock.settle();
    expect(change.result()).toMatchObject({ reason: "INTERNAL", outcome: "not-applied" });
    const next = node.startAppend("b");
    await node.promise(promisedReply());
    const [accept] = await node.take("accept");
    node.respond(accept, acceptedReply());
    await node.clock.settle();
    expect(next.result()).toMatchObject({ output: "b" });
  });
});
