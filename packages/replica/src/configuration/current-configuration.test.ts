import { enterJoint, type ConfigurationId, type Member } from "@quorate/membership";
import { describe, expect, it, onTestFinished } from "vitest";
import { ballotOf } from "../test-support/acceptor.test-support.ts";
import { type TestNode, reconfigure, toTargets } from "../test-support/cluster.test-support.ts";
import { startScriptedMember } from "../test-support/scripted.test-support.ts";
import { type VirtualCluster, startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";

const seed = Number(process.env["SEED"]);
console.info(`current configuration tests: SEED=${seed}`);

let cluster: VirtualCluster;

/** Starts three nodes, and keeps the last one down until all other members that it knew have been replaced. */
async function replaceMembersDuringOutage(): Promise<Record<"sleeper" | "e" | "f", TestNode>> {
  cluster = await startVirtualCluster(["a", "b", "c"], seed);
  onTestFinished(() => cluster.close());
  const [a, b, sleeper] = cluster.nodes as [TestNode, TestNode, TestNode];
  await cluster.put(a, "k", "v");
  await cluster.until("the sleeper knows of epoch 3", () => sleeper.replica.status().configuration?.epoch === 3);
  sleeper.crash();
  const d = await cluster.add("d");
  await reconfigure(a, [d, b, sleeper]);
  const e = await cluster.add("e");
  await reconfigure(d, [d, e, sleeper]);
  const f = await cluster.add("f");
  await reconfigure(e, [f, e, sleeper]);
  for (const node of [a, b, d]) node.crash();
  return { sleeper, e, f };
}

describe("configuration history on every node (R3)", () => {
  it("lets newer members update a member that was down when they joined", async () => {
    const { sleeper, e, f } = await replaceMembersDuringOutage();
    await sleeper.restart();
    await cluster.until("the sleeper knows of epoch 9", () => sleeper.replica.status().configuration?.epoch === 9);
    // The returning member's vote is now required for a quorum.
    e.crash();
    expect(await cluster.get(f, "k")).toBe("v");
    await cluster.put(sleeper, "k", "w");
  });
});

describe("configuration history sent to a new member", () => {
  it("omits the oldest entries that do not fit in half a frame", async () => {
    const node = await startScriptedMember({ frameBytesMax: 1_400 });
    void node.replica.read("k", node.clock.now() + 60_000).catch(() => undefined);
    const [toB] = await node.take("read");
    node.respond(toB, { kind: "refused", why: "behind", epoch: 0 });
    const [adoption] = await node.take("adopt");
    expect(adoption?.request.body).toMatchObject({ links: [{ configuration: { epoch: 2 } }, node.last] });
    await node.replica.close();
  });
});

describe("a member whose address is changing", () => {
  it("receives configuration register requests at its new address during the joint configuration (R10)", async () => {
    const node = await startScriptedMember({ watchMs: 10 });
    const moved: Member = { ...node.b, address: "memory://b-moved" };
    const joint = enterJoint(node.last.configuration, [node.self, moved, node.c], "c4" as ConfigurationId);
    const link = { configuration: joint, ballot: ballotOf(4, 3) };
    node.request(node.b, link, { kind: "adopt", links: [link] });
    // The change's coordinator is unresponsive, so this node takes over and first queries the old members.
    await node.clock.advance(1_000);
    const prepares = await node.take("prepare");
    expect(new Set(prepares.map(({ to }) => to))).toEqual(new Set([moved.address, node.c.address]));
    await node.replica.close();
  });
});

describe("progress callback of a membership change", () => {
  it("may throw without failing the change or the node", async () => {
    cluster = await startVirtualCluster(["a", "b"], seed);
    onTestFinished(() => cluster.close());
    const [a] = cluster.nodes as [TestNode, TestNode];
    const request = { target: toTargets([a]), replace: [], expectedEpoch: undefined, dryRun: false };
    const onProgress = () => {
      throw new Error("nobody is there");
    };
    const link = await a.replica.reconfigure(request, onProgress, cluster.now() + 20_000);
    expect(link.configuration).toMatchObject({ kind: "stable", epoch: 5 });
    await cluster.put(a, "k", "v");
    expect(a.events.filter(({ kind }) => kind === "fatal")).toEqual([]);
  });
});
