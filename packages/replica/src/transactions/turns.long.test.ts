import { describe, expect, it, onTestFinished } from "vitest";
import type { Clock, PeerConnection, Transport } from "../api/ports.ts";
import type { Transform } from "../api/transaction.ts";
import { decodeText, encodeText } from "../encoding/text.ts";
import { type TestNode, seededRandom } from "../test-support/cluster.test-support.ts";
import { startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";

const seed = Number(process.env["SEED"]);
console.info(`hot key tests: SEED=${seed}`);

const keys = ["a", "b", "c", "d"];

/** Delays every frame by 1 ms, so that a round takes 2 ms. */
function withLatency(transport: Transport, clock: Clock): Transport {
  const withDelay = (link: PeerConnection): PeerConnection => ({
    send: (frame) => void clock.after(1, () => link.send(frame)),
  });
  return {
    connect: (to) => withDelay(transport.connect(to)),
    listen: (receive) => transport.listen((frame, from) => receive(frame, withDelay(from))),
    close: () => transport.close(),
  };
}

const increment: Transform<void> = (contents) => {
  const nextValue = (payload?: Uint8Array) => encodeText(String(Number(payload ? decodeText(payload) : 0) + 1));
  return {
    writes: new Map([...contents].map(([key, current]) => [key, nextValue(current?.payload)])),
    output: undefined,
  };
};

async function start(runMs: number) {
  const cluster = await startVirtualCluster(["n1", "n2", "n3"], seed, { transport: withLatency });
  onTestFinished(() => cluster.close());
  const random = seededRandom(seed);
  const endMs = cluster.now() + runMs;
  /** Repeats an operation until the test run ends, and returns its latencies. */
  const repeat = async (operate: () => Promise<unknown>): Promise<number[]> => {
    const latencies: number[] = [];
    while (cluster.now() < endMs) {
      const startedAt = cluster.now();
      await operate();
      latencies.push(cluster.now() - startedAt);
    }
    return latencies;
  };
  const transact = ({ replica }: TestNode) => {
    const from = random.uint32() % 4;
    const pair = [keys[from], keys[(from + 1 + (random.uint32() % 3)) % 4]] as string[];
    return replica.transact(pair, increment, cluster.now() + 5_000);
  };
  return { cluster, repeat, transact };
}

describe("transactions on hot keys", () => {
  it("are served fairly for 64 clients on three nodes, with few lost ballots", async () => {
    const { cluster, repeat, transact } = await start(5_000);
    const { nodes } = cluster;
    const clients = await Promise.all(
      Array.from({ length: 64 }, (_, client) => repeat(() => transact(cluster.node(`n${1 + (client % 3)}`)))),
    );
    const counts = clients.map(({ length }) => length);
    const total = counts.reduce((sum, count) => sum + count);
    const values = await Promise.all(keys.map((key) => cluster.get(cluster.node("n1"), key)));
    expect(values.reduce((sum, value) => sum + Number(value), 0)).toBe(2 * total);
    const lostBallots = nodes.flatMap(({ events }) => events).filter(({ kind }) => kind === "conflict").length;
    expect(Math.max(...clients.flat())).toBeLessThan(300);
    expect(Math.min(...counts)).toBeGreaterThan(Math.max(...counts) / 2);
    expect(lostBallots / total).toBeLessThan(0.02);
  });

  it.each(["transaction", "put", "read"] as const)(
    "do not starve a %s from another node while one node commits groups back to back",
    async (kind) => {
      const { cluster, repeat, transact } = await start(3_000);
      const [n1, n2] = cluster.nodes as [TestNode, TestNode];
      const operations = {
        transaction: (key: string) => n2.replica.transact([key, "d"], increment, cluster.now() + 5_000),
        put: (key: string) => cluster.put(n2, key, "0"),
        read: (key: string) => cluster.get(n2, key),
      };
      let turn = 0;
      const [latencies] = await Promise.all([
        repeat(() => cluster.pause(7).then((): Promise<unknown> => operations[kind]("abc".charAt(turn++ % 3)))),
        ...Array.from({ length: 24 }, () => repeat(() => transact(n1))),
      ]);
      expect(Math.max(...latencies)).toBeLessThan(300);
    },
  );
});
