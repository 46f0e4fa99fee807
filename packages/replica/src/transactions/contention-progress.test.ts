// Belongs in packages/replica/src/transactions. Virtual time, default limits, and no faults unless stated.
import { expect, it, onTestFinished } from "vitest";
import type { Contents } from "../api/transaction.ts";
import { defaultReplicaLimits } from "../default-limits.ts";
import { encodeText } from "../encoding/text.ts";
import { type TestNode, changeMembersTo, formCluster, toTargets } from "../test-support/cluster.test-support.ts";
import { withOneWayLatency } from "../test-support/latency.test-support.ts";
import { startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";

const writeAll = (contents: Contents) => ({
  writes: new Map([...contents.keys()].map((key) => [key, encodeText("v")])),
  output: undefined,
});

async function start(roundTripMs: (from: string, to: string) => number) {
  const cluster = await startVirtualCluster([], 1, { limits: defaultReplicaLimits });
  let isOver = false;
  onTestFinished(() => ((isOver = true), cluster.close()));
  const add = (name: string) => {
    const plain = cluster.network.transport(`memory://${name}`);
    const transport = withOneWayLatency(plain, cluster.clock, name, (from, to) => roundTripMs(from, to) / 2);
    return cluster.start(name, { transport });
  };
  const [n1, n2, n3] = [await add("n1"), await add("n2"), await add("n3")];
  await formCluster(cluster);
  await cluster.pause(5_000);
  const write = (node: TestNode, timeoutMs: number, keys = ["a", "b"]) =>
    node.replica.transact(keys, writeAll, cluster.now() + timeoutMs).then(
      () => "applied",
      (error: { outcome: string }) => error.outcome,
    );
  const keepWriting = async (node: TestNode, keys?: string[]) => {
    while (!isOver) await write(node, 5_000, keys).then(() => cluster.pause(1));
  };
  return { cluster, n1, n2, n3, add, write, keepWriting };
}

it.each([80, 300])("one caller per node on two keys commits within 50 round trips of %i ms", async (roundTripMs) => {
  const { cluster, write } = await start(() => roundTripMs);
  const untilMs = cluster.now() + 300 * roundTripMs;
  const outcomes: string[] = [];
  await Promise.all(
    cluster.nodes.map(async (node) => {
      while (cluster.now() < untilMs) outcomes.push(await write(node, 50 * roundTripMs));
    }),
  );
  const failed = outcomes.filter((outcome) => outcome !== "applied");
  console.info(`${roundTripMs} ms: ${failed.length} of ${outcomes.length} failed`);
  expect(failed).toEqual([]);
});

it("a node that is 80 ms away commits while one caller at a near node writes the same keys", async () => {
  const { cluster, n1, n3, write, keepWriting } = await start((from, to) => (from === "n3" || to === "n3" ? 80 : 4));
  void keepWriting(n1);
  await cluster.pause(100);
  const startedAtMs = cluster.now();
  const outcome = await write(n3, 30_000);
  console.info(`distant node: ${outcome} after ${cluster.now() - startedAtMs} ms`);
  expect(outcome).toBe("applied");
});

it.each([
  ["80 ms from the others", (from: string, to: string) => (from === "n3" || to === "n3" ? 80 : 4)],
  ["as far away as the others", () => 80],
])(
  "a member is added during transactions on two keys, by a coordinator that is %s",
  async (name, roundTripMs) => {
    const { cluster, n1, n3, add, keepWriting } = await start(roundTripMs);
    await add("n4");
    void keepWriting(n1);
    await cluster.pause(500);
    const startedAtMs = cluster.now();
    const outcome = await changeMembersTo(n3, toTargets(cluster.nodes), {}, startedAtMs + 90_000).then(
      () => "added",
      (error: Error) => error.message,
    );
    console.info(`coordinator ${name}: ${outcome} after ${cluster.now() - startedAtMs} ms`);
    expect(outcome).toBe("added");
  },
  200_000,
);
