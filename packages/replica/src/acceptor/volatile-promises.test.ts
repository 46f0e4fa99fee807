import { zeroBallot } from "@quorate/synod";
import { describe, expect, it, onTestFinished } from "vitest";
import type { FencedBody } from "../api/frame.ts";
import { createMemoryDisk } from "../memory/index.ts";
import { type TestHost, ballotOf, startAcceptorHost, startMember } from "../test-support/acceptor.test-support.ts";
import type { TestNode } from "../test-support/cluster.test-support.ts";
import { holdLevel } from "../test-support/outdated.test-support.ts";
import { startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";

const prepare = (key: string, counter: number) => ({ kind: "prepare", key, ballot: ballotOf(counter) }) as const;
const accept = (key: string, counter: number) =>
  ({ kind: "accept", key, ballot: ballotOf(counter), value: Uint8Array.of(1), next: undefined }) as const;

const roundMs = 1_000;

async function start(volatilePromisesBytesMax = 1_000_000) {
  const disk = createMemoryDisk();
  const member = await startMember({ volatilePromisesBytesMax, roundMs }, disk);
  let test: TestHost = member;
  const send = async (body: FencedBody) => {
    const responses = test.request(body, member.first);
    await test.clock.settle();
    return responses[0];
  };
  const restart = async () => {
    test.host.stop();
    await test.store.close();
    test = await startAcceptorHost({ volatilePromisesBytesMax }, disk);
  };
  return { member, send, restart };
}

describe("M13: a promise for an absent key", () => {
  it("is not written, and rejects lower ballots", async () => {
    const { member, send } = await start();
    expect(await send(prepare("k", 10))).toMatchObject({ kind: "promised" });
    expect(await send(accept("k", 9))).toEqual({ kind: "conflict", highest: ballotOf(10) });
    expect(await send(prepare("other", 5))).toMatchObject({ kind: "promised" });
    expect(member.store.batches).toEqual([]);
    expect(await send(accept("k", 10))).toMatchObject({ kind: "accepted" });
  });

  it("is reported only after the ceiling that covers it is durable", async () => {
    const { member, send } = await start();
    const release = member.store.block("write");
    const responses = member.request(prepare("k", 100_000), member.first);
    await member.clock.settle();
    expect(responses).toEqual([]);
    release();
    await send(prepare("other", 100_001));
    expect(responses).toMatchObject([{ kind: "promised" }]);
    expect(member.store.batches).toMatchObject([{ registers: [], meta: [["ceiling", expect.anything()]] }]);
  });

  it("still rejects lower ballots after a restart, without claiming that history is missing (R17)", async () => {
    const { send, restart } = await start();
    await send(prepare("k", 10));
    await restart();
    expect(await send(accept("k", 9))).toMatchObject({ kind: "conflict" });
    expect(await send(prepare("k", 10_000))).toMatchObject({ kind: "promised", floor: zeroBallot });
  });

  it("is written if the memory is full of recent promises, whose accepts must not fail", async () => {
    const { member, send } = await start(1_000);
    for (let index = 0; index < 20; index++) await send(prepare(`k${index}`, 10 + index));
    expect(await send(accept("k19", 28))).toMatchObject({ kind: "conflict" });
    expect(member.store.batches).toHaveLength(14);
    for (let index = 0; index < 20; index++)
      expect(await send(accept(`k${index}`, 10 + index))).toMatchObject({ kind: "accepted" });
  });

  it("still rejects lower ballots after it was discarded for lack of memory", async () => {
    const { member, send } = await start(1_000);
    for (let index = 0; index < 20; index++) {
      await send(prepare(`k${index}`, 10 + index));
      await member.clock.advance(roundMs);
    }
    expect(member.store.batches).toEqual([]);
    expect(member.host.floorCounter).toBeGreaterThan(10);
    expect(await send(accept("k0", 9))).toMatchObject({ kind: "conflict" });
    expect(await send(accept("k19", 29))).toMatchObject({ kind: "accepted" });
  });
});

describe("M13: the first write of a key", () => {
  const countSyncs = ({ events }: TestNode) => events.filter(({ kind }) => kind === "batch-synced").length;

  it.each([
    [7, 1],
    [4, 2],
  ])("at format level %i takes %i syncs per node", async (firstLevel, syncs) => {
    const cluster = await startVirtualCluster(["n1", "n2", "n3"], 1, holdLevel(firstLevel).options);
    onTestFinished(() => cluster.close());
    const before = cluster.nodes.map(countSyncs);
    for (let index = 0; index < 300; index++) await cluster.put(cluster.node("n1"), `k${index}`, "v");
    await cluster.pause(10);
    const perPut = cluster.nodes.map((node, at) => (countSyncs(node) - (before[at] ?? 0)) / 300);
    for (const each of perPut) expect(each).toBeCloseTo(syncs, 1);
  });

  it("reaches a member that has just restarted, although the writer's ballots were below its ceiling", async () => {
    const cluster = await startVirtualCluster(["n1", "n2", "n3"], 1);
    onTestFinished(() => cluster.close());
    const [n1, , n3] = cluster.nodes as [TestNode, TestNode, TestNode];
    n3.crash();
    await n3.restart();
    await cluster.pause(50);
    await cluster.put(n1, "k", "v");
    await cluster.pause(10);
    expect(n3.replica.internal.sizeAtHand("k")).toBeGreaterThan(0);
  });
});
