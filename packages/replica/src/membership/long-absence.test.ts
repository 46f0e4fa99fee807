import { newestLevel } from "@quorate/membership";
import { defaultRetainedEntries } from "@quorate/membership/internal";
import { afterEach, describe, expect, it } from "vitest";
import type { AcceptorStore } from "../api/ports.ts";
import {
  type TestClusterOptions,
  type TestNode,
  reconfigure,
  toTargets,
} from "../test-support/cluster.test-support.ts";
import { holdLevel } from "../test-support/outdated.test-support.ts";
import { type VirtualCluster, startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";

const seed = Number(process.env["SEED"] ?? 1);
console.info(`long absence tests: SEED=${seed}`);

let cluster: VirtualCluster;
afterEach(() => cluster.close());

/** The names of the history records on each node's disk, in the order in which the nodes were first started. */
let storedEntries: Set<string>[] = [];

async function start(options: TestClusterOptions = {}): Promise<Record<"n1" | "n2" | "n3", TestNode>> {
  storedEntries = [];
  const store = (inner: AcceptorStore): AcceptorStore => {
    const names = new Set<string>();
    const write = inner.write.bind(inner);
    storedEntries.push(names);
    inner.write = (batch) => {
      for (const [name, value] of batch.meta) {
        if (value === undefined) names.delete(name);
        else if (name.startsWith("link/")) names.add(name);
      }
      return write(batch);
    };
    return inner;
  };
  cluster = await startVirtualCluster(["n1", "n2", "n3"], seed, { ...options, store });
  return { n1: cluster.node("n1"), n2: cluster.node("n2"), n3: cluster.node("n3") };
}

async function backUp(node: TestNode, times: number): Promise<void> {
  for (let count = 0; count < times; count++) await (await node.replica.cut(cluster.now() + 5_000)).close();
}

async function upgrade(by: TestNode, members: readonly TestNode[]): Promise<void> {
  const request = { target: toTargets(members), replace: [], expectedEpoch: undefined, dryRun: false, upgrade: true };
  await by.replica.reconfigure(request, () => {}, Number.POSITIVE_INFINITY);
}

const epochOf = ({ replica }: TestNode) => replica.status().configuration?.epoch;

async function waitForSameEpoch(node: TestNode, other: TestNode): Promise<void> {
  await cluster.until(`${node.node} reaches the epoch of ${other.node}`, () => epochOf(node) === epochOf(other));
}

/** Replaces n2 with n4, crashes n1, and restarts n3. Only the new member can then update n3, whose vote is required. */
async function rejoinThroughNewMember({ n1, n2, n3 }: Record<"n1" | "n2" | "n3", TestNode>): Promise<void> {
  await cluster.put(n1, "key", "written without n3");
  const n4 = await cluster.add("n4");
  await reconfigure(n1, [n1, n3, n4]);
  n1.crash();
  n2.crash();
  await n3.restart();
  await waitForSameEpoch(n3, n4);
  expect(await cluster.get(n3, "key")).toBe("written without n3");
  await cluster.put(n3, "key", "written by n3");
  n3.crash();
  await n3.restart();
  expect(await cluster.get(n4, "key")).toBe("written by n3");
}

describe("T3: a member that was down for many epochs", () => {
  it("forms a majority with a new member after 300 backups, while no history exceeds 256 entries", async () => {
    const nodes = await start();
    nodes.n3.crash();
    await backUp(nodes.n1, 300);
    await rejoinThroughNewMember(nodes);
    expect(Math.max(...storedEntries.map(({ size }) => size))).toBe(defaultRetainedEntries);
  });

  it("forms a majority with a new member at format level 3, where the history is not truncated", async () => {
    const nodes = await start(holdLevel(3).options);
    nodes.n3.crash();
    await backUp(nodes.n1, 300);
    await rejoinThroughNewMember(nodes);
    expect(storedEntries[0]?.size).toBeGreaterThan(300);
  });

  it("learns that it was removed, and stays retired after a restart", async () => {
    const { n1, n2, n3 } = await start({ limits: { retainedLinks: 2 } });
    n3.crash();
    await reconfigure(n1, [n1, n2]);
    await backUp(n1, 5);
    await n3.restart();
    await waitForSameEpoch(n3, n1);
    expect(n3.events).toContainEqual({ kind: "retired", reason: "removed" });
    n3.crash();
    await n3.restart();
    expect(n3.replica.status().stage).toEqual({ kind: "retired", removed: true });
  });

  it("reads a key without rewriting it, even after the history was truncated (T1)", async () => {
    const { n1, n2, n3 } = await start({ limits: { retainedLinks: 2 } });
    await cluster.put(n1, "key", "1");
    await cluster.pause(100);
    n3.crash();
    await backUp(n1, 5);
    await n3.restart();
    await waitForSameEpoch(n3, n1);
    await cluster.pause(1_000);
    const durableSequences = () => [n1, n2, n3].map(({ replica }) => replica.status().durableSequence);
    const before = durableSequences();
    expect(await cluster.get(n3, "key")).toBe("1");
    expect(durableSequences()).toEqual(before);
  });
});

describe("T5: raising a cluster from format level 3", () => {
  it("truncates a long history without rewriting keys", async () => {
    const level = holdLevel(3);
    const { n1, n2, n3 } = await start(level.options);
    await cluster.put(n1, "key", "1");
    await backUp(n1, 300);
    expect(storedEntries[0]?.size).toBe(epochOf(n1));
    level.release();
    for (const node of [n1, n2, n3]) await cluster.put(node, "raised", "1");
    expect(storedEntries.map(({ size }) => size)).toEqual(storedEntries.map(() => defaultRetainedEntries));
    await cluster.pause(1_000);
    const durableSequences = () => [n1, n2, n3].map(({ replica }) => replica.status().durableSequence);
    const before = durableSequences();
    expect(await cluster.get(n3, "key")).toBe("1");
    expect(durableSequences()).toEqual(before);
  });

  it.each([
    ["that has missed only the raise skips 300 later epochs", 0, 300],
    ["that is 100 epochs behind catches up", 100, 0],
  ])("a member %s", async (_, before, after) => {
    const level = holdLevel(3);
    const nodes = await start(level.options);
    await cluster.pause(100);
    nodes.n3.crash();
    await backUp(nodes.n1, before);
    level.release();
    await backUp(nodes.n1, after);
    await rejoinThroughNewMember(nodes);
  });

  it("a member that is 300 epochs behind retires, and can be replaced", async () => {
    const level = holdLevel(3);
    const { n1, n2, n3 } = await start(level.options);
    n3.crash();
    await backUp(n1, 300);
    level.release();
    for (const node of [n1, n2]) await cluster.put(node, "key", "1");
    await n3.restart();
    await cluster.until("n3 is retired", () => n3.replica.status().stage.kind === "retired");
    await n3.replica.reformat();
    await reconfigure(n1, [n1, n2, n3], [n3.node]);
    n1.crash();
    expect(await cluster.get(n3, "key")).toBe("1");
  });
});

it("T3: a member catches up that recorded a new level but crashed before adopting its epoch", async () => {
  const { n1: bootstrap, n2, n3 } = await start({ firstLevel: 7, limits: { retainedLinks: 2 } });
  const n1 = await cluster.add("coordinator", (step) => {
    if (step === "upgrade-decide") n3.crash();
    return Promise.resolve();
  });
  await reconfigure(bootstrap, [n1, n2, n3]);
  await upgrade(n1, [n1, n2, n3]);
  expect(n3.replica.status()).toMatchObject({ level: newestLevel, configuration: { level: 7 } });
  await backUp(n1, 5);
  await rejoinThroughNewMember({ n1, n2, n3 });
});

describe("the retainedLinks option, which limits the configuration history (T4)", () => {
  it.each([0, 1.5, Number.NaN])("rejects the value %s", async (retainedLinks) => {
    cluster = await startVirtualCluster([], seed, { limits: { retainedLinks } });
    await expect(cluster.add("n1")).rejects.toThrow(`retainedLinks must be a positive integer, got ${retainedLinks}`);
  });
});
