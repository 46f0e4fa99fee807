import type { ProposerId } from "@quorate/synod";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { buildChangeEntries } from "./test-support/acceptor.test-support.ts";
import { testLimits } from "./test-support/cluster.test-support.ts";
import type { Change } from "./api/change.ts";
import {
  type ScriptedMember,
  startScriptedReplica,
  startScriptedMember,
} from "./test-support/scripted.test-support.ts";

let node: ScriptedMember;
beforeEach(async () => {
  node = await startScriptedMember();
});
afterEach(() => node.replica.close());

const write: Change<string> = () => ({ kind: "write", payload: Uint8Array.of(1), output: "done" });
const farDeadline = () => node.clock.now() + 10_000;
const fatalEvents = () => node.events.filter(({ kind }) => kind === "fatal");
const read = { kind: "read", key: "k" } as const;

/** Makes this node adopt a configuration that removes it. */
async function adoptOwnRemoval(): Promise<void> {
  const { joint, last } = buildChangeEntries(node.last, [node.b, node.c]);
  node.request(node.b, last, { kind: "adopt", links: [joint, last] });
  await node.clock.settle();
  expect(node.replica.status().stage).toEqual({ kind: "retired", removed: true });
}

/** Builds the frame field in which a peer reports a durable batch that it saw from this store. */
const seenBatchField = (process: string, durable: number) => ({ seen: [{ process: process as ProposerId, durable }] });

describe("R19: detecting a disk rollback from the write sequence numbers that peers saw", () => {
  it("stops the node if a peer saw a durable write that was missing at startup, regardless of later writes", async () => {
    // The store was blank when it was opened, and has written more since.
    expect(node.replica.status().durableSequence).toBeGreaterThan(2);
    const sound = node.request(node.b, node.last, read, seenBatchField("an earlier process", 0));
    await node.clock.settle();
    expect(sound).toMatchObject([{ kind: "observed" }]);
    const pending = node.replica.change("k", write, farDeadline()).catch((error: unknown) => error);
    const responses = [
      node.request(node.b, node.last, read, seenBatchField("an earlier process", 1)),
      node.request(node.c, node.last, read),
    ];
    await node.clock.settle();
    expect(responses).toEqual([[], []]);
    expect(fatalEvents()).toMatchObject([{ error: { message: expect.stringContaining("lost durable data") } }]);
    expect(await pending).toMatchObject({ outcome: "not-applied" });
    await expect(node.replica.change("k", write, farDeadline())).rejects.toMatchObject({ reason: "NOT_READY" });
  });

  it("keeps running if the sequence number was reported by the current process", async () => {
    void node.replica.read("k", farDeadline()).catch(() => undefined);
    const [sent] = await node.take("read");
    const own = seenBatchField(sent?.frame.from.process ?? "", node.replica.status().durableSequence);
    const responses = node.request(node.b, node.last, read, own);
    await node.clock.settle();
    expect(responses).toMatchObject([{ kind: "observed" }]);
  });

  it("sends each peer the highest sequence numbers that its processes have reported", async () => {
    const reportDurableBatch = async (process: string, durable: number) => {
      const from = { node: node.b.node, store: node.b.store, process: process as ProposerId };
      node.request(node.b, node.last, read, { from, durable });
      await node.clock.settle();
    };
    await reportDurableBatch("first", 40);
    await reportDurableBatch("first", 41);
    await reportDurableBatch("second", 39);
    await reportDurableBatch("third", 45);
    await reportDurableBatch("first", 40);
    for (let later = 1; later <= 7; later++) await reportDurableBatch(`later ${later}`, 45 + later);
    const result = node.replica.read("k", farDeadline()).catch((error: unknown) => error);
    const sent = await node.take("read");
    const seen = [
      ...[7, 6, 5, 4, 3, 2, 1].map((later) => ({ process: `later ${later}`, durable: 45 + later })),
      { process: "third", durable: 45 },
      { process: "first", durable: 41 },
    ];
    expect(sent.map(({ frame }) => [frame.to, frame.seen])).toEqual([
      [node.b.store, seen],
      [node.c.store, []],
    ]);
    void node.replica.close();
    await result;
  });
});

describe("R18: a storage error", () => {
  it("is reported once, fails all pending operations, and still lets the store be closed", async () => {
    const changing = node.replica.change("k", write, farDeadline()).catch((error: unknown) => error);
    const reading = node.replica.read("other", farDeadline()).catch((error: unknown) => error);
    node.store.fail("write");
    await node.clock.settle();
    expect(fatalEvents()).toHaveLength(1);
    expect(await changing).toMatchObject({ outcome: "not-applied" });
    expect(await reading).toMatchObject({ outcome: "not-applied" });
    const asked = node.request(node.b, node.last, read);
    await node.clock.settle();
    expect(asked).toEqual([]);
    await node.replica.close();
    await expect(node.store.get(["k"])).rejects.toThrow("closed");
  });
});

describe("admission of client operations", () => {
  it("rejects with NOT_READY if the store belongs to no cluster", async () => {
    const { replica } = await startScriptedReplica();
    for (const attempt of [replica.change("k", write, 1), replica.read("k", 1), reconfigure(replica)]) {
      await expect(attempt).rejects.toMatchObject({ reason: "NOT_READY", outcome: "not-applied" });
    }
    await replica.close();
  });

  it("rejects with NOT_READY until the cluster's first configuration is durable", async () => {
    const blank = await startScriptedReplica();
    const release = blank.store.block("write");
    const forming = blank.replica.form();
    await blank.clock.settle();
    await expect(blank.replica.read("k", 1)).rejects.toMatchObject({ reason: "NOT_READY", outcome: "not-applied" });
    release();
    await blank.clock.settle();
    await forming;
    const reading = blank.replica.read("k", 1e9);
    await blank.clock.settle();
    expect(await reading).toBeUndefined();
    await blank.replica.close();
  });

  it("rejects with NOT_A_MEMBER on a removed member, and lists the current members", async () => {
    await adoptOwnRemoval();
    const members = [node.b.address, node.c.address].join(",");
    for (const attempt of [node.replica.change("k", write, farDeadline()), node.replica.read("k", farDeadline())]) {
      await expect(attempt).rejects.toMatchObject({ reason: "NOT_A_MEMBER", metadata: { members } });
    }
  });

  it("rejects with DRAINING during a drain, which ends when pending operations finish", async () => {
    const pending = node.replica.change("k", write, farDeadline());
    await node.clock.settle();
    let drained = false;
    const draining = node.replica.drain(node.clock.now() + 5_000).then(() => (drained = true));
    await expect(node.replica.read("k", farDeadline())).rejects.toMatchObject({ reason: "DRAINING" });
    await node.clock.advance(100);
    expect(drained).toBe(false);
    await acknowledgeWrite();
    await pending;
    // The peers do not answer the last request of a drain.
    await node.clock.advance(testLimits.roundMs);
    await draining;
  });

  it("ends a drain at its deadline even if operations are pending", async () => {
    const pending = node.replica.change("k", write, farDeadline()).catch((error: unknown) => error);
    const draining = node.replica.drain(node.clock.now() + 200);
    await node.clock.advance(220);
    await draining;
    void node.replica.close();
    expect(await pending).toMatchObject({ reason: "NO_QUORUM" });
  });

  /** Responds to the pending write with promises and accepts from both peers. */
  async function acknowledgeWrite(): Promise<void> {
    const zero = { epoch: 0, counter: 0, proposer: "" as never };
    await node.clock.advance(1);
    for (const sent of await node.take("prepare")) {
      node.respond(sent, { kind: "promised", accepted: zero, value: undefined, floor: zero });
    }
    for (const sent of await node.take("accept")) node.respond(sent, { kind: "accepted", nextPromised: false });
    await node.clock.settle();
  }
});

describe("key validation", () => {
  it.each([
    ["an empty key", ""],
    ["a key that is too long", "ü".repeat(513)],
    ["a key with an unpaired surrogate", "broken \ud800 pair"],
    ["a reserved key", "\u0000configuration"],
  ])("rejects %s without stopping the node", async (_, key) => {
    for (const attempt of [node.replica.change(key, write, farDeadline()), node.replica.read(key, farDeadline())]) {
      await expect(attempt).rejects.toMatchObject({ reason: "INVALID_ARGUMENT", outcome: "not-applied" });
    }
    expect(fatalEvents()).toEqual([]);
  });

  it("accepts a key of the maximum length", async () => {
    const reading = node.replica.read("ü".repeat(512), farDeadline());
    const [toB] = await node.take("read");
    const accepted = { epoch: 0, counter: 0, proposer: "" as never };
    node.respond(toB, { kind: "observed", accepted, value: undefined });
    await expect(reading).resolves.toBeUndefined();
  });
});

describe("Replica.close", () => {
  it("rejects a pending bootstrap with an unknown outcome, and a pending read as not applied", async () => {
    const blank = await startScriptedReplica();
    blank.store.block("write");
    const forming = blank.replica.form().catch((error: unknown) => error);
    await blank.clock.settle();
    void blank.replica.close();
    expect(await forming).toMatchObject({ reason: "NOT_READY", outcome: "unknown" });
    const reading = node.replica.read("k", farDeadline()).catch((error: unknown) => error);
    await node.clock.settle();
    void node.replica.close();
    expect(await reading).toMatchObject({ outcome: "not-applied" });
  });

  it("can be called repeatedly and concurrently", async () => {
    await Promise.all([node.replica.close(), node.replica.close()]);
    await node.replica.close();
  });

  it("makes all later calls reject with NOT_READY", async () => {
    await node.replica.close();
    const { replica } = node;
    const attempts = [
      replica.form(),
      replica.abort(farDeadline()),
      replica.reformat(),
      replica.read("k", farDeadline()),
      reconfigure(replica),
    ];
    for (const attempt of attempts) await expect(attempt).rejects.toMatchObject({ reason: "NOT_READY" });
  });
});

describe("R12: Replica.reformat", () => {
  it("rejects on a store that is still a member", async () => {
    await expect(node.replica.reformat()).rejects.toMatchObject({ reason: "STORE_MISMATCH" });
  });

  it("turns a retired store into a blank one with a new id", async () => {
    await adoptOwnRemoval();
    const before = node.replica.status();
    await node.replica.reformat();
    const after = node.replica.status();
    expect(after).toMatchObject({
      stage: { kind: "blank" },
      cluster: undefined,
      configuration: undefined,
      registers: 0,
    });
    expect(after.store).not.toBe(before.store);
    expect(await node.store.get(["\u0000configuration"])).toEqual([undefined]);
  });

  it("rejects the second of two concurrent calls", async () => {
    await adoptOwnRemoval();
    const [first, second] = [node.replica.reformat(), node.replica.reformat()];
    await expect(second).rejects.toMatchObject({ reason: "STORE_MISMATCH" });
    await first;
    const { store } = node.replica.status();
    await node.clock.settle();
    expect(node.replica.status().store).toBe(store);
  });

  it("stops the node if erasing the disk fails", async () => {
    await adoptOwnRemoval();
    node.store.fail("erase");
    await expect(node.replica.reformat()).rejects.toThrow("the disk fails at erase");
    expect(fatalEvents()).toHaveLength(1);
    await expect(node.replica.read("k", farDeadline())).rejects.toMatchObject({ reason: "NOT_READY" });
  });

  it("does not restart the replica if it is closed during the erase", async () => {
    await adoptOwnRemoval();
    const release = node.store.block("erase");
    const reformatting = node.replica.reformat().catch((error: unknown) => error);
    const closing = node.replica.close();
    release();
    await closing;
    expect(await reformatting).toBeInstanceOf(Error);
    await node.clock.advance(10_000);
    expect(fatalEvents()).toEqual([]);
  });
});

function reconfigure(replica: ScriptedMember["replica"]): Promise<unknown> {
  return replica.reconfigure(
    { target: [], replace: [], expectedEpoch: undefined, dryRun: false },
    () => {},
    farDeadline(),
  );
}
