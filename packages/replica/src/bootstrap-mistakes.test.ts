import type { NodeId } from "@quorate/membership";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { InitialCluster } from "./api/replica.ts";
import { createMemoryDisk } from "./memory/index.ts";
import { type TestNode, agreedMembers, reconfigure } from "./test-support/cluster.test-support.ts";
import { type VirtualCluster, startVirtualCluster } from "./test-support/virtual-cluster.test-support.ts";

let cluster: VirtualCluster;
let [a, b, c] = [] as unknown as [TestNode, TestNode, TestNode];
beforeEach(async () => {
  cluster = await startVirtualCluster([], Number(process.env["SEED"]));
  [a, b, c] = [await cluster.add("a"), await cluster.add("b"), await cluster.add("c")];
});
afterEach(() => cluster.close());

/** Parses entries of the form NAME or NAME=HOST. */
function listOf(text: string): InitialCluster {
  const entries = text.split(" ").map((entry) => entry.split("="));
  const members = entries.map(([node, host = node]) => ({ node: node as NodeId, address: `memory://${host}` }));
  return { members, token: "token" };
}

const stageOf = ({ replica }: TestNode) => replica.status().stage.kind;
const problemOf = ({ replica }: TestNode) => replica.status().bootstrapProblem ?? "";
const hasFormed = (nodes: readonly TestNode[]) =>
  agreedMembers(nodes).length === nodes.length && nodes.every((node) => stageOf(node) === "member");

/** Restarts a node with a list. It bootstraps until it is a member or stops. */
async function start(node: TestNode, list = "a b c", { wipe = false } = {}): Promise<void> {
  node.crash();
  if (wipe) node.disk = createMemoryDisk();
  await node.restart();
  const { replica } = node;
  const { pause } = cluster;
  const run = async () => {
    for (; replica.status().stage.kind !== "member"; await pause(100)) {
      if (replica.status().stage.kind === "retired") await replica.reformat();
      await replica.tryBootstrap(listOf(list));
    }
  };
  run().catch((error: unknown) => expect(error).toMatchObject({ reason: "NOT_READY" }));
}

async function expectOneCluster(nodes: readonly TestNode[] = [a, b, c]): Promise<void> {
  await cluster.until("the cluster has formed", () => hasFormed(nodes));
  await cluster.put(b, "k", "v");
  for (const node of nodes) expect([await cluster.get(node, "k"), problemOf(node)]).toEqual(["v", ""]);
}

/** Starts the nodes, and drops all frames from the moment that the condition holds. */
async function startUntil(nodes: readonly TestNode[], condition: (kinds: readonly string[]) => boolean) {
  let isCut = false;
  cluster.network.filter(({ messages }) => {
    isCut ||= condition(messages.map(({ body }) => body.kind));
    return isCut ? "drop" : "deliver";
  });
  for (const node of nodes) await start(node, nodes.map((each) => each.node).join(" "));
  await cluster.until("the bootstrap is interrupted", () => isCut);
}

describe("a mistyped initial member list", () => {
  it.each([
    ["a b c=x", "c does not respond at memory://x"],
    ["a b x=c", "is named c, not x"],
    ["a b C=c", "is named c, not C"],
    ["a b=c c=b", "is named c, not b"],
    ["a b c d", "d does not respond"],
  ])("is reported, and forms once the founder's copy is corrected: %s", async (list, problem) => {
    await Promise.all([start(a, list), start(b), start(c)]);
    await cluster.until("the problem is reported", () => problemOf(a).includes(problem));
    await expect(cluster.get(a, "k")).rejects.toThrow(problem);
    expect([a, b, c].map(stageOf)).toEqual(["blank", "blank", "blank"]);
    await start(a);
    await expectOneCluster();
  });

  it("does not make a second founder of a node that has the founder's name wrong", async () => {
    await start(b, "x=a b c");
    await cluster.until("the problem is reported", () => problemOf(b).includes("is named a, not x"));
    await start(a);
    await expectOneCluster();
  });

  it("can drop a founder that has reserved the others, which never serves if it returns", async () => {
    await startUntil([a, b, c], () => stageOf(a) === "forming");
    a.crash();
    cluster.network.filter(undefined);
    await start(b, "b c");
    await expectOneCluster([b, c]);
    await start(a);
    await cluster.until("the problem is reported", () => problemOf(a).includes("already belongs to cluster"));
    await expect(cluster.put(a, "k", "w")).rejects.toMatchObject({ reason: "NOT_READY" });
  });

  it("can gain a lower name after the cluster was created", async () => {
    await startUntil([b, c], () => stageOf(b) === "forming");
    await Promise.all([start(a), start(b)]);
    cluster.network.filter(undefined);
    await expectOneCluster();
  });
});

describe("a node that is wiped during the bootstrap", () => {
  const moments = {
    reserved: (kinds: readonly string[]) => kinds.includes("reserved"),
    created: () => stageOf(a) === "forming",
    joining: () => stageOf(b) === "joining",
    committing: (kinds: readonly string[]) => kinds.includes("install"),
  };
  async function wipeAt(names: string, moment: keyof typeof moments): Promise<void> {
    await startUntil([a, b, c], moments[moment]);
    for (const name of names.split(" ")) await start(cluster.node(name), "a b c", { wipe: true });
    cluster.network.filter(undefined);
  }

  it.each([
    ["a", "reserved"],
    ["a", "created"],
    ["b", "reserved"],
    ["b", "created"],
    ["b", "joining"],
    ["b c", "joining"],
  ] as const)("does not prevent it: %s, %s", async (names, moment) => {
    await wipeAt(names, moment);
    await expectOneCluster();
  });

  it.each([
    ["a", "joining"],
    ["a c", "committing"],
    ["b c", "committing"],
  ] as const)("gets a remedy that works if the cluster may have been committed: %s, %s", async (names, moment) => {
    await wipeAt(names, moment);
    await cluster.until("the remedy is reported", () => problemOf(a).includes("empty their data directories"));
    expect(new Set([a, b, c].flatMap(({ replica }) => replica.status().cluster ?? [])).size).toBe(1);
    await Promise.all([a, b, c].map((node) => start(node, "a b c", { wipe: true })));
    await expectOneCluster();
  });
});

it("the founder serves alone if the cluster shrinks to it right after the commit", async () => {
  void a.replica.formWith(listOf("a b c")).catch(() => undefined);
  await cluster.until("b is a member", () => stageOf(b) === "member");
  await reconfigure(b, [a]);
  await cluster.put(a, "k", "v");
  expect(a.replica.status()).toMatchObject({ stage: { kind: "member" }, configuration: { epoch: 5 } });
});

it("two nodes that act as the founder of one list do not both create a cluster", async () => {
  await Promise.allSettled(
    [a, b]
      .map(({ replica }) => replica.formWith(listOf("a b c")))
      .map((forming) => Promise.race([forming, cluster.pause(5_000)])),
  );
  expect(new Set([a, b, c].flatMap(({ replica }) => replica.status().cluster ?? [])).size).toBeLessThan(2);
});
