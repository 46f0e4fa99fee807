import { describe, expect, it, onTestFinished } from "vitest";
import type { Current } from "../api/change.ts";
import type { Watch } from "../api/watching.ts";
import { withPrefix } from "../encoding/keys.ts";
import { decodeText, encodeText } from "../encoding/text.ts";
import { type TestClusterOptions, type TestNode, seededRandom } from "../test-support/cluster.test-support.ts";
import { unreliableTransport } from "../test-support/unreliable.test-support.ts";
import { type VirtualCluster, startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";

const seed = Number(process.env["SEED"]);
const total = 1_000;
const amountOf = (current: Current | undefined) => (current === undefined ? 0 : Number(decodeText(current.payload)));

/** Starts a cluster whose nodes all transfer money without a pause, and delete the accounts that they empty. */
async function startBank(accounts: number, options: Omit<TestClusterOptions, "clock">) {
  const cluster = await startVirtualCluster(["a", "b", "c"], seed, options);
  const random = seededRandom(seed);
  const counts = { transfers: 0 };
  let isStopped = false;
  const transfer = async ({ replica }: TestNode): Promise<void> => {
    const first = random.uint32() % accounts;
    const [from, to] = [`bank/${first}`, `bank/${(first + 1 + (random.uint32() % (accounts - 1))) % accounts}`];
    const isClosing = random.uint32() % 8 === 0;
    // The primary key is outside the watched range in half of the transactions.
    const keys = random.uint32() % 2 === 0 ? [from, to] : [`audit/${first}`, from, to];
    await replica.transact(
      keys,
      (contents) => {
        const balance = amountOf(contents.get(from));
        const amount = isClosing ? balance : Math.floor(balance / 2);
        const writes = new Map([
          [from, isClosing ? undefined : encodeText(String(balance - amount))],
          [to, encodeText(String(amountOf(contents.get(to)) + amount))],
        ]);
        return { writes, output: undefined };
      },
      cluster.now() + 5_000,
    );
    counts.transfers++;
  };
  await cluster.put(cluster.node("a"), "bank/0", String(total));
  const tellers = [...cluster.nodes, ...cluster.nodes].map(async (node) => {
    while (!isStopped) await transfer(node).catch(() => cluster.pause(10));
  });
  onTestFinished(async () => {
    isStopped = true;
    await Promise.all(tellers);
    await cluster.close();
  });
  return { cluster, counts };
}

/** Records the total at the end of each group of changes. */
function recordTotals(cluster: VirtualCluster, watch: Watch, pauseMs: number) {
  const seen = { totals: [] as number[] };
  const balances = new Map<string, number>();
  let isSynced = false;
  const read = async (): Promise<void> => {
    for (let events = await watch.next(); events !== undefined; events = await watch.next()) {
      for (const event of events) {
        if (event.kind === "put") balances.set(event.key, amountOf(event.current));
        if (event.kind === "delete") balances.delete(event.key);
        isSynced ||= event.kind === "synced";
        if (!isSynced || "more" in event) continue;
        seen.totals.push([...balances.values()].reduce((sum, each) => sum + each, 0));
      }
      if (pauseMs > 0) await cluster.pause(pauseMs);
    }
  };
  read().catch(() => undefined);
  return seen;
}

describe("a watch on a bank with continuous transfers (R32)", () => {
  it.each([
    { accounts: 4, loss: 0, alwaysLocks: false },
    { accounts: 8, loss: 2, alwaysLocks: false },
    { accounts: 8, loss: 2, alwaysLocks: true },
  ])(
    "keeps advancing and always shows the correct total: $accounts accounts, $loss percent message loss, locks: $alwaysLocks",
    async ({ accounts, loss, alwaysLocks }) => {
      const random = seededRandom(seed + 1);
      const faults = { lossPercent: loss, repeatPercent: 0, delayMsMax: 3, syncMsMax: 0 };
      const { cluster, counts } = await startBank(accounts, {
        limits: { alwaysLocks },
        transport: (transport, clock) => unreliableTransport(transport, { clock, random, faults }),
      });
      await cluster.until("the first transfers", () => counts.transfers >= 30);
      const observers = cluster.nodes.map(({ replica }, index) =>
        recordTotals(cluster, replica.watch(withPrefix("bank/")), index === 0 ? 50 : 0),
      );
      await cluster.until("6 groups on every node", () => observers.every(({ totals }) => totals.length >= 6));
      expect(new Set(observers.flatMap(({ totals }) => totals))).toEqual(new Set([total]));
    },
  );
});
