import { type Ballot, type ProposerId, absurdJump, compareBallots, zeroBallot } from "@quorate/synod";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { buildChangeEntries } from "../test-support/acceptor.test-support.ts";
import { testLimits } from "../test-support/cluster.test-support.ts";
import type { ResponseBody } from "../api/frame.ts";
import { type ScriptedMember, type Sent, startScriptedMember } from "../test-support/scripted.test-support.ts";

let node: ScriptedMember;
beforeEach(async () => {
  node = await startScriptedMember();
});
afterEach(() => node.replica.close());

const absent: ResponseBody = { kind: "promised", accepted: zeroBallot, value: undefined, floor: zeroBallot };
const accepted: ResponseBody = { kind: "accepted", nextPromised: true };
const rivalBallot = (counter: number, epoch = 3): Ballot => ({ epoch, counter, proposer: "zz" as ProposerId });
const write = (key = "k") =>
  node.replica
    .change(key, () => ({ kind: "write", payload: Uint8Array.of(1), output: "done" }), node.clock.now() + 60_000)
    .catch((error: unknown) => error);

function ballotOfRequest(sent: Sent | undefined): Ballot {
  if (sent?.request.body.kind !== "prepare" && sent?.request.body.kind !== "accept") throw new Error("no ballot");
  return sent.request.body.ballot;
}

function adoptedEpochsOf(sent: Sent | undefined): readonly number[] {
  if (sent?.request.body.kind !== "adopt") throw new Error("no links");
  return sent.request.body.links.map(({ configuration }) => configuration.epoch);
}

describe("a Paxos phase", () => {
  it("sends one request to every member, in the current configuration", async () => {
    void write();
    const sent = await node.take("prepare");
    expect(sent.map(({ frame }) => frame.to)).toEqual([node.b.store, node.c.store]);
    for (const { frame } of sent) expect(frame).toMatchObject({ epoch: 3, configuration: "c3" });
  });

  it("completes at a quorum without waiting for an unresponsive member", async () => {
    const result = write();
    const [toB] = await node.take("prepare");
    node.respond(toB, absent);
    const [accept] = await node.take("accept");
    node.respond(accept, accepted);
    await node.clock.settle();
    expect(await result).toMatchObject({ output: "done", version: 1 });
    expect(node.clock.now()).toBe(0);
  });

  it("does not count duplicate responses from one member as a quorum", async () => {
    void write();
    node.store.block("write");
    const [toB] = await node.take("prepare");
    for (let copy = 0; copy < 3; copy++) node.respond(toB, absent);
    expect(await node.take("accept")).toEqual([]);
  });

  it("does not count a member twice if it responds to another member's request", async () => {
    void write();
    node.store.block("write");
    const [toB, toC] = await node.take("prepare");
    node.respond(toB, absent);
    node.respond(toC, absent, { from: { node: "b", store: node.b.store, process: "x" as ProposerId } });
    expect(await node.take("accept")).toEqual([]);
    node.respond(toC, absent);
    expect(await node.take("accept")).toHaveLength(2);
  });

  it.each<readonly [string, ResponseBody]>([
    ["a read response", { kind: "observed", accepted: zeroBallot, value: undefined }],
    ["an accept response", accepted],
    ["a reserve response", { kind: "reserved" }],
  ])("treats %s to a prepare as a rejection", async (_, body) => {
    void write();
    const [toB, toC] = await node.take("prepare");
    node.respond(toB, body);
    node.respond(toC, body);
    expect(await node.take("accept")).toEqual([]);
    await node.clock.advance(testLimits.backoffMaxMs);
    expect(await node.take("prepare")).not.toEqual([]);
  });

  it("abandons its ballot after a timeout, and ignores late responses to it (R15)", async () => {
    void write();
    const first = await node.take("prepare");
    await node.clock.advance(testLimits.roundMs + testLimits.backoffMaxMs);
    const second = await node.take("prepare");
    expect(compareBallots(ballotOfRequest(second[0]), ballotOfRequest(first[0]))).toBeGreaterThan(0);
    for (const sent of first) node.respond(sent, absent);
    expect(await node.take("accept")).toEqual([]);
    node.respond(second[0], absent);
    const [accept] = await node.take("accept");
    expect(ballotOfRequest(accept)).toEqual(ballotOfRequest(second[0]));
  });

  it("is retried with a higher ballot after a conflict", async () => {
    void write();
    const [toB, toC] = await node.take("prepare");
    for (const sent of [toB, toC]) node.respond(sent, { kind: "conflict", highest: rivalBallot(500) });
    await node.clock.advance(testLimits.backoffMaxMs);
    const [again] = await node.take("prepare");
    expect(compareBallots(ballotOfRequest(again), rivalBallot(500))).toBeGreaterThan(0);
    expect(node.events).toContainEqual({ kind: "conflict", phase: "prepare", highest: rivalBallot(500) });
  });
});

describe("a phase that one of the two peers rejects immediately", () => {
  /** Runs a write in which b responds immediately and c after `delayMs`. Resolves with its duration. */
  async function timeWrite(ofB: ResponseBody, delayMs: number): Promise<number> {
    const result = write(`k${++written}`);
    let isOver = false;
    void result.then(() => (isOver = true));
    const startedMs = node.clock.now();
    const arriving: (readonly [atMs: number, sent: Sent])[] = [];
    while (!isOver && node.clock.now() - startedMs < 10_000) {
      for (const sent of await node.take("prepare", "accept")) {
        if (sent.frame.to === node.b.store) node.respond(sent, ofB);
        else arriving.push([node.clock.now() + delayMs, sent]);
      }
      await node.clock.advance(1);
      const due = arriving.filter(([atMs]) => atMs <= node.clock.now());
      arriving.splice(0, due.length);
      for (const [, sent] of due) node.respond(sent, sent.request.body.kind === "prepare" ? absent : accepted);
    }
    return node.clock.now() - startedMs;
  }
  let written = 0;
  const rejection: ResponseBody = { kind: "refused", why: "wrong-store", detail: "another store is here" };

  it("completes without delay if the other peer is fast", async () => {
    expect(await timeWrite(rejection, 2)).toBeLessThan(10);
  });

  it("still reaches a quorum if the other peer is slow, and waits long enough for that peer in the next write", async () => {
    const slowMs = testLimits.roundMs / 2;
    expect(await timeWrite(rejection, slowMs)).toBeLessThan(2_000);
    expect(await timeWrite(rejection, slowMs)).toBeLessThan(2 * slowMs + 20);
  });

  it("is retried well before the round timeout if the other peer is down", async () => {
    void write();
    const [toB] = await node.take("prepare");
    node.respond(toB, { kind: "conflict", highest: rivalBallot(500) });
    await node.clock.advance(testLimits.roundMs / 10 + testLimits.backoffMaxMs);
    expect(await node.take("prepare")).not.toEqual([]);
  });

  it("does not wait longer after repeated conflicts if the other peer is down", async () => {
    void write();
    for (let time = 1; time <= 6; time++) {
      const [toB] = await node.take("prepare");
      node.respond(toB, { kind: "conflict", highest: rivalBallot(500 * time) });
      await node.clock.advance(testLimits.roundMs / 10 + testLimits.backoffMaxMs);
    }
    const [toB] = await node.take("prepare");
    expect(compareBallots(ballotOfRequest(toB), rivalBallot(3000))).toBeGreaterThan(0);
  });
});

describe("R2: a phase whose configuration is superseded", () => {
  it("ends immediately and is retried in the new configuration", async () => {
    void write();
    await node.take("prepare");
    const { joint } = buildChangeEntries(node.last, [node.self, node.b]);
    node.request(node.b, joint, { kind: "adopt", links: [joint] });
    await node.clock.settle();
    await node.clock.advance(testLimits.backoffMaxMs);
    const again = await node.take("prepare");
    expect(again.map(({ frame }) => frame.epoch)).toEqual([4, 4]);
  });
});

describe("R20: an implausibly high ballot counter", () => {
  const poison = rivalBallot(absurdJump * 2);

  it.each<readonly [string, ResponseBody]>([
    ["a conflict", { kind: "conflict", highest: poison }],
    [
      "the accepted ballot of a promise",
      { kind: "promised", accepted: poison, value: Uint8Array.of(1), floor: zeroBallot },
    ],
    ["the floor of a promise", { kind: "promised", accepted: zeroBallot, value: undefined, floor: poison }],
  ])("is reported, treated as a rejection and not adopted when it appears in %s", async (_, body) => {
    void write();
    const [toB, toC] = await node.take("prepare");
    for (const sent of [toB, toC]) node.respond(sent, body);
    expect(await node.take("accept")).toEqual([]);
    expect(node.events).toContainEqual(expect.objectContaining({ kind: "absurd-counter", counter: poison.counter }));
    await node.clock.advance(testLimits.backoffMaxMs);
    const [again] = await node.take("prepare");
    expect(ballotOfRequest(again).counter).toBeLessThan(1000);
  });

  it("is rejected and not adopted when it appears in a request", async () => {
    const responses = node.request(node.b, node.last, { kind: "prepare", key: "k", ballot: poison });
    await node.clock.settle();
    expect(responses).toMatchObject([{ kind: "refused", why: "absurd-counter" }]);
    const read = node.request(node.b, node.last, { kind: "prepare", key: "k", ballot: rivalBallot(50) });
    await node.clock.settle();
    expect(read).toMatchObject([{ kind: "promised" }]);
  });
});

describe("R1: a ballot must have the epoch of its message", () => {
  it.each([2, 4])("rejects a request with a ballot of epoch %i in a message of epoch 3", async (epoch) => {
    const prepare = node.request(node.b, node.last, { kind: "prepare", key: "k", ballot: rivalBallot(50, epoch) });
    const value = Uint8Array.of(1);
    const accept = node.request(node.b, node.last, {
      kind: "accept",
      key: "k",
      ballot: rivalBallot(50, epoch),
      value,
      next: undefined,
    });
    const next = node.request(node.b, node.last, {
      kind: "accept",
      key: "k",
      ballot: rivalBallot(50),
      value,
      next: rivalBallot(51, epoch),
    });
    await node.clock.settle();
    for (const responses of [prepare, accept, next]) expect(responses).toMatchObject([{ why: "wrong-epoch" }]);
    expect(node.store.batches.at(-1)?.registers.map(([key]) => key)).not.toContain("k");
  });
});

describe("R2: updating a member that reports an older epoch", () => {
  it("sends the missing configurations once for several simultaneous rejections", async () => {
    void write("x");
    void write("y");
    for (const sent of await node.take("prepare")) {
      if (sent.frame.to === node.b.store) node.respond(sent, { kind: "refused", why: "behind", epoch: 1 });
    }
    const adoptions = await node.take("adopt");
    expect(adoptions.map((sent) => [sent.frame.to, adoptedEpochsOf(sent)])).toEqual([[node.b.store, [1, 2, 3]]]);
  });

  it("sends the missing configurations even if the rejection arrives after a quorum", async () => {
    const reading = node.replica.read("k", node.clock.now() + 60_000);
    const [toB, toC] = await node.take("read");
    const nothing = { kind: "observed", accepted: zeroBallot, value: undefined } as const;
    node.respond(toC, nothing);
    expect(await reading).toBeUndefined();
    node.respond(toB, { kind: "refused", why: "behind", epoch: 1 });
    const adoptions = await node.take("adopt");
    expect(adoptions.map((sent) => [sent.frame.to, adoptedEpochsOf(sent)])).toEqual([[node.b.store, [1, 2, 3]]]);
  });

  it("ignores a rejection from another cluster or addressed to another process", async () => {
    void write();
    const [toB] = await node.take("prepare");
    node.respond(toB, { kind: "refused", why: "behind", epoch: 1 }, { cluster: "another" });
    const process = "before" as ProposerId;
    const answer = { kind: "answer", attempt: 1, process, body: { kind: "refused", why: "behind", epoch: 1 } } as const;
    node.respond(toB, answer.body, { messages: [answer] });
    expect(await node.take("adopt")).toEqual([]);
  });

  it("sends the entire history to a store without a configuration (R3)", async () => {
    void write();
    const [toB] = await node.take("prepare");
    node.respond(toB, { kind: "refused", why: "behind", epoch: 0 });
    const [adoption] = await node.take("adopt");
    expect(adoptedEpochsOf(adoption)).toEqual([1, 2, 3]);
  });
});
