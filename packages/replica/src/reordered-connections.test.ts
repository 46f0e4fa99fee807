import type { NodeId } from "@quorate/membership";
import { afterEach, describe, expect, it } from "vitest";
import { seededRandom, targets, testLimits } from "./test-support/cluster.test-support.ts";
import { type ManualClock, createManualClock } from "./test-support/manual-clock.test-support.ts";
import { createMemoryDisk, createMemoryNetwork, createMemoryStore } from "./memory/index.ts";
import { increment, incrementCommand, incrementCommands } from "./test-support/increment.test-support.ts";
import { withOneWayLatency } from "./test-support/latency.test-support.ts";
import { openReplica } from "./open-replica.ts";
import type { Random } from "./api/ports.ts";
import type { Replica } from "./api/replica.ts";
import { decodeText } from "./encoding/text.ts";

const [clients, turns, keys] = [48, 20, 8];
const members = ["n1", "n2", "n3"].map((name) => ({ node: name as NodeId, address: `memory://${name}` }));

/**
 * Returns a frame's delay. The network is lossless and ordered per connection, but occasional long delays let one
 * connection overtake another.
 */
const delayMs = (random: Random): number => random.uint32() % (random.uint32() % 10 === 0 ? 120 : 3);

let nodes: Replica[] = [];
afterEach(() => Promise.all(nodes.map((node) => node.close())));

async function open(clock: ManualClock, random: Random): Promise<void> {
  const network = createMemoryNetwork({ clock });
  nodes = [];
  for (const { node, address } of members) {
    const transport = withOneWayLatency(network.transport(address), clock, node, () => delayMs(random));
    const store = createMemoryStore(createMemoryDisk());
    const limits = { ...testLimits, roundMs: 1_000 };
    const [observe, failpoint] = [() => {}, () => Promise.resolve()];
    nodes.push(
      await openReplica({
        node,
        address,
        store,
        transport,
        clock,
        random,
        limits,
        observe,
        failpoint,
        commands: incrementCommands,
      }),
    );
  }
  await nodes[0]?.form();
  const request = { target: targets(members), replace: [], expectedEpoch: undefined, dryRun: false };
  await nodes[0]?.reconfigure(request, () => {}, Number.POSITIVE_INFINITY);
}

/** Runs clients that change the same few keys through every node in turn, and resolves with the failures. */
async function runLoad(clock: ManualClock, random: Random): Promise<readonly string[]> {
  const failures: string[] = [];
  const client = async (index: number): Promise<void> => {
    for (let turn = 0; turn < turns; turn++) {
      const node = nodes[(index + turn) % nodes.length];
      const change = node?.change(`k${random.uint32() % keys}`, increment, clock.now() + 5_000, incrementCommand);
      await change?.catch((error: unknown) => failures.push(String(error)));
    }
  };
  await Promise.all(Array.from({ length: clients }, (_, index) => client(index)));
  return failures;
}

describe("a healthy cluster whose connections overtake each other", () => {
  it.each([1, 2])(
    "completes every operation exactly once, without unknown outcomes (seed %i)",
    { timeout: 60_000 },
    async (seed) => {
      const [clock, random] = [createManualClock(), seededRandom(seed)];
      let failures: readonly string[] | undefined;
      const run = open(clock, random)
        .then(() => runLoad(clock, random))
        .then((ended) => (failures = ended));
      while (failures === undefined && clock.now() < 60_000) await clock.advance(5);
      expect(failures).toEqual([]);
      await run;
      const reads = Promise.all(
        Array.from({ length: keys }, (_, key) => nodes[0]?.read(`k${key}`, Number.POSITIVE_INFINITY)),
      );
      await clock.advance(2_000);
      const counted = (await reads).map((current) => Number(current && decodeText(current.payload)));
      expect(counted.reduce((sum, count) => sum + count, 0)).toBe(clients * turns);
    },
  );
});
