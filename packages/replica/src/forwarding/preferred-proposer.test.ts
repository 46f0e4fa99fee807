import { afterEach, describe, expect, it } from "vitest";
import { type TestNode, seededRandom } from "../test-support/cluster.test-support.ts";
import { increment, incrementCommand, incrementCommands } from "../test-support/increment.test-support.ts";
import { type VirtualCluster, startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";
import { withOneWayLatency } from "../test-support/latency.test-support.ts";

// Runs real nodes that write the same keys, in virtual time. The node with the lowest store id becomes the preferred
// proposer.

let random = seededRandom(0);
const randomBelow = (below: number): number => random.uint32() % below;

let cluster: VirtualCluster;
/** The nodes, ordered by store id. */
let nodes: readonly TestNode[];
/** The one-way latency between two nodes, by their indexes in `nodes`. */
let oneWayMs: (from: number, to: number) => number;
afterEach(() => cluster.close());

async function start(count: number, seed = 1): Promise<void> {
  random = seededRandom(7);
  const names = Array.from({ length: count }, (_, index) => `n${index}`);
  nodes = [];
  oneWayMs = () => 0.25;
  const indexOf = (name: string): number => nodes.findIndex(({ node }) => node === name);
  let started = 0;
  cluster = await startVirtualCluster(names, seed, {
    commands: incrementCommands,
    limits: { roundMs: 1_000, backoffMaxMs: 50 },
    transport: (transport, clock) =>
      withOneWayLatency(transport, clock, names[started++] ?? "", (from, to) => oneWayMs(indexOf(from), indexOf(to))),
  });
  nodes = cluster.nodes.toSorted((a, b) => (a.replica.status().store < b.replica.status().store ? -1 : 1));
}

/**
 * Runs the given number of clients on each node, which increment keys for `forMs`. Returns each node's median latency.
 */
async function runLoad(
  clients: readonly number[],
  forMs: number,
  keyOf: () => string,
  pauseMs: number,
): Promise<number[]> {
  const endMs = cluster.now() + forMs;
  const counted = new Map<string, number>();
  for (const { events } of nodes) events.length = 0;
  const medians = nodes.map(async ({ replica }, index) => {
    const took: number[] = [];
    const runClient = async (): Promise<void> => {
      while (cluster.now() < endMs) {
        const [key, startedAt] = [keyOf(), cluster.now()];
        await replica.change(key, increment, startedAt + 5_000, incrementCommand);
        took.push(cluster.now() - startedAt);
        counted.set(key, (counted.get(key) ?? 0) + 1);
        await cluster.pause((2 * pauseMs * randomBelow(1_000)) / 1_000);
      }
    };
    await Promise.all(Array.from({ length: clients[index] ?? 0 }, runClient));
    return took.toSorted((a, b) => a - b)[took.length >> 1] ?? 0;
  });
  return Promise.all(medians);
}

const randomSharedKey = (): string => `k${randomBelow(50)}`;

const countEvents = (predicate: (event: TestNode["events"][number]) => boolean): number =>
  nodes.reduce((sum, { events }) => sum + events.filter(predicate).length, 0);

describe("the preferred proposer for keys that several nodes write", () => {
  it("does not delay other nodes' writes if it is reachable but has no quorum", async () => {
    await start(5);
    await runLoad([1, 1, 1, 1, 1], 1_000, randomSharedKey, 4);
    oneWayMs = (from, to) => (Math.min(from, to) === 0 && Math.max(from, to) < 4 ? Number.POSITIVE_INFINITY : 0.25);
    const medians = await runLoad([0, 1, 1, 1, 2], 4_000, randomSharedKey, 10);
    expect(medians[4]).toBeLessThan(10);
  });

  it("is avoided for longer if it repeatedly stops responding", async () => {
    await start(3);
    await runLoad([2, 2, 2], 700, randomSharedKey, 3);
    const beganAt = cluster.now();
    oneWayMs = (from, to) =>
      Math.min(from, to) === 0 && (cluster.now() - beganAt) % 200 < 60 ? Number.POSITIVE_INFINITY : 0.25;
    await runLoad([0, 2, 2], 3_000, randomSharedKey, 3);
    expect(countEvents((event) => event.kind === "forwarded" && event.end === "late")).toBeLessThan(30);
  });

  it("is agreed on without ballot conflicts by nodes in different zones", async () => {
    await start(7, 8);
    const zones = [0, 2, 0, 2, 1, 1, 1];
    const waysMs = [
      [0.15, 0.9, 1.1],
      [0.9, 0.15, 0.95],
      [1.1, 0.95, 0.15],
    ];
    oneWayMs = (from, to) => waysMs[zones[from] ?? 0]?.[zones[to] ?? 0] ?? 0;
    const pickSkewedKey = (): string => (randomBelow(3) === 0 ? `k${randomBelow(300)}` : "hot");
    await runLoad([3, 3, 3, 3, 3, 3, 3], 700, pickSkewedKey, 3);
    await runLoad([3, 3, 3, 3, 3, 3, 3], 1_500, pickSkewedKey, 3);
    expect(countEvents(({ kind }) => kind === "conflict")).toBeLessThan(10);
  });

  it("is abandoned within 20 seconds once it becomes slow", async () => {
    await start(3);
    await runLoad([2, 2, 2], 700, randomSharedKey, 3);
    oneWayMs = (from, to) => (Math.min(from, to) === 0 ? 12 : 0.25);
    await runLoad([0, 2, 2], 20_000, randomSharedKey, 20);
    const medians = await runLoad([0, 2, 2], 2_000, randomSharedKey, 20);
    expect(Math.max(...medians)).toBeLessThan(10);
  });
});
