import { type ProposerId, zeroBallot } from "@quorate/synod";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { testLimits } from "./test-support/cluster.test-support.ts";
import type { Sighting } from "./api/frame.ts";
import { type MemoryDisk, createMemoryDisk } from "./memory/index.ts";
import {
  type Scripted,
  type ScriptedMember,
  startScriptedReplica,
  startScriptedMember,
} from "./test-support/scripted.test-support.ts";

/** The member before its last batches were lost, and a copy of its disk that lacks them. */
let first: ScriptedMember;
let rolledBack: MemoryDisk;
/** The batch numbers that b has seen from the first process. */
let seen: readonly Sighting[];
let node: Scripted;

beforeEach(async () => {
  const disk = createMemoryDisk();
  first = await startScriptedMember({}, disk);
  await first.replica.close();
  node = await startScriptedReplica({}, disk);
  await completeRestartCheck();
  rolledBack = disk.clone();
  await writeBatches(5);
  seen = [{ process: await processOf(node), durable: node.replica.status().durableSequence }];
  await node.replica.close();
});
afterEach(() => node.replica.close());

const observed = { kind: "observed", accepted: zeroBallot, value: undefined } as const;
const fatalEvents = () => node.events.filter(({ kind }) => kind === "fatal");

async function reopenRolledBack(): Promise<void> {
  await node.replica.close();
  node = await startScriptedReplica({}, rolledBack);
}

/** Responds from both peers to the restart check of a member that was just opened. */
async function completeRestartCheck(): Promise<void> {
  for (const sent of await node.take("read")) node.respond(sent, observed);
  await node.clock.settle();
}

/** Advances the clock until the restart check times out. */
function timeOutRestartCheck(): Promise<void> {
  return node.clock.advance(3 * testLimits.roundMs);
}

/** Makes the store write `batches` batches by sending it prepares. */
async function writeBatches(batches: number): Promise<void> {
  const { c, last } = first;
  for (let batch = 0; batch < batches; batch++) {
    const counter = 100 + node.replica.status().durableSequence;
    const ballot = { epoch: last.configuration.epoch, counter, proposer: "p" as ProposerId };
    const responses = node.request(c, last, { kind: "prepare", key: "k", ballot });
    await node.clock.settle();
    expect(responses).toMatchObject([{ kind: "promised" }]);
  }
}

async function processOf({ replica, clock, take }: Scripted): Promise<ProposerId> {
  void replica.read("k", clock.now() + 1_000).catch(() => undefined);
  const [sent] = await take("read");
  if (sent === undefined) throw new Error("nobody was asked");
  return sent.frame.from.process;
}

/** Sends a request from b that reports the batches it has seen, and returns the responses. */
async function receiveFromB() {
  const responses = node.request(first.b, first.last, { kind: "read", key: "k" }, { seen });
  await node.clock.settle();
  return responses;
}

describe("R19: a store that lost durable writes which only an unreachable member knows about", () => {
  it("stops its node when that member returns, even after restarts and further writes", async () => {
    await reopenRolledBack();
    await timeOutRestartCheck();
    await writeBatches(10);
    expect(node.replica.status().durableSequence).toBeGreaterThan(seen[0]?.durable ?? 0);
    expect(fatalEvents()).toEqual([]);
    for (let start = 0; start < 2; start++) {
      await reopenRolledBack();
      await timeOutRestartCheck();
      await writeBatches(1);
    }
    expect(await receiveFromB()).toEqual([]);
    expect(fatalEvents()).toMatchObject([{ error: { message: expect.stringContaining("lost durable data") } }]);
  });

  it("stops its node again after every restart", async () => {
    await reopenRolledBack();
    await timeOutRestartCheck();
    await writeBatches(10);
    for (let start = 0; start < 3; start++) {
      expect(await receiveFromB()).toEqual([]);
      expect(fatalEvents()).toHaveLength(1);
      await reopenRolledBack();
      await timeOutRestartCheck();
    }
  });

  it("does not mistake the writes made after a restart for lost data", async () => {
    seen = [];
    for (let start = 0; start < 12; start++) {
      await reopenRolledBack();
      await timeOutRestartCheck();
      await writeBatches(1);
      const process = await processOf(node);
      const { durableSequence: durable } = node.replica.status();
      seen = [...seen, { process, durable }];
    }
    expect(await receiveFromB()).toMatchObject([{ kind: "observed" }]);
    await reopenRolledBack();
    await timeOutRestartCheck();
    expect(await receiveFromB()).toMatchObject([{ kind: "observed" }]);
    expect(fatalEvents()).toEqual([]);
  });
});

describe("R19: the stored record of a process start, used to detect data loss", () => {
  const listStartRecords = () => node.store.batches.flatMap(({ meta }) => meta.filter(([name]) => name === "opening"));

  it("is durable before any frame is sent, and deleted once all other members have responded", async () => {
    await reopenRolledBack();
    await node.take("read");
    expect(listStartRecords()).toMatchObject([["opening", expect.any(Uint8Array)]]);
    await reopenRolledBack();
    await completeRestartCheck();
    await writeBatches(2);
    expect(listStartRecords().slice(1)).toEqual([["opening", undefined]]);
  });

  it("is kept if one member does not respond to the data-loss check after a restart", async () => {
    await reopenRolledBack();
    const [toB] = await node.take("read");
    node.respond(toB, observed);
    await timeOutRestartCheck();
    await writeBatches(2);
    expect(listStartRecords()).toHaveLength(1);
  });
});
