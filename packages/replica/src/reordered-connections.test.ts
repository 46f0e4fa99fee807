import { describe, expect, it, onTestFinished } from "vitest";
import { type TestCluster, formCluster, seededRandom, startTestCluster } from "./test-support/cluster.test-support.ts";
import { ManualClock } from "./test-support/manual-clock.test-support.ts";
import { increment, incrementCommand, incrementCommands } from "./test-support/increment.test-support.ts";
import { withOneWayLatency } from "./test-support/latency.test-support.ts";
import type { Random } from "./api/ports.ts";
import { decodeText } from "./encoding/text.ts";

const [clients, turns, keys] = [48, 20, 8];

/**
 * Returns a frame's delay. The network is lossless and ordered per connection, but occasional long delays let one
 * connection overtake another.
 */
const delayMs = (random: Random): number => random.uint32() % (random.uint32() % 10 === 0 ? 120 : 3);

async function startCluster(clock: ManualClock, random: Random): Promise<TestCluster> {
  const cluster = await startTestCluster([], 0, { clock, limits: { roundMs: 1_000 }, commands: incrementCommands });
  onTestFinished(() => cluster.close());
  for (const name of ["n1", "n2", "n3"]) {
    const direct = cluster.network.transport(`memory://${name}`);
    await cluster.start(name, { random, transport: withOneWayLatency(direct, clock, name, () => delayMs(random)) });
  }
  await formCluster(cluster);
  return cluster;
}

/** Runs clients that change the same few keys through every node in turn, and resolves with the failures. */
async function runLoad({ nodes }: TestCluster, clock: ManualClock, random: Random): Promise<readonly string[]> {
  const failures: string[] = [];
  const runClient = async (index: number): Promise<void> => {
    for (let turn = 0; turn < turns; turn++) {
      const node = nodes[(index + turn) % nodes.length]?.replica;
      const change = node?.change(`k${random.uint32() % keys}`, increment, clock.now() + 5_000, incrementCommand);
      await change?.catch((error: unknown) => failures.push(String(error)));
    }
  };
  await Promise.all(Array.from({ length: clients }, (_, index) => runClient(index)));
  return failures;
}

describe("a healthy cluster whose frames are reordered across connections", () => {
  it.each([1, 2])("completes every operation exactly once, without unknown outcomes (seed %i)", async (seed) => {
    const [clock, random] = [new ManualClock(), seededRandom(seed)];
    const cluster = await clock.run(startCluster(clock, random));
    expect(await clock.run(runLoad(cluster, clock, random))).toEqual([]);
    expect(clock.now()).toBeLessThan(60_000);
    const reads = Promise.all(
      Array.from({ length: keys }, (_, key) => cluster.node("n1").replica.read(`k${key}`, Number.POSITIVE_INFINITY)),
    );
    await clock.advance(2_000);
    const counted = (await reads).map((current) => Number(current && decodeText(current.payload)));
    expect(counted.reduce((sum, count) => sum + count, 0)).toBe(clients * turns);
  });
});
