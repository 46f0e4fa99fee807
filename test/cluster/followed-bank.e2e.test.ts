import { type Client, type Entry, QuorateError, connect } from "@quorate/client";
import { eventually, hangMs } from "@quorate/harness/wait";
import { describe, expect, it, onTestFinished } from "vitest";
import { withCluster } from "./support/cluster-fixture.ts";

const names = ["n1", "n2", "n3"];
const accounts = Array.from({ length: 10 }, (_, index) => `bank/${index}`);
const total = 1_000;

const amountOf = (entry: Pick<Entry, "value"> | undefined) => Number(Buffer.from(entry?.value ?? []).toString());
const sumOf = (entries: Iterable<Entry | undefined>) => [...entries].reduce((sum, each) => sum + amountOf(each), 0);

/** Moves half of a balance, or all of it and deletes the account. Every other primary key is outside the bank. */
function transfer(client: Client, turn: number): Promise<void> {
  const [from = "", to = ""] = [accounts.at(turn % 10), accounts.at((turn + 1 + (turn % 9)) % 10)];
  return client.transaction(async (tx) => {
    const [source, target] = await Promise.all([tx.get(from), tx.get(to)]);
    const amount = turn % 7 === 0 ? amountOf(source) : Math.floor(amountOf(source) / 2);
    await (turn % 7 === 0 ? tx.delete(from) : tx.put(from, String(amountOf(source) - amount)));
    await tx.put(to, String(amountOf(target) + amount));
    if (turn % 2 === 0) await tx.put("audit", String(turn));
  });
}

describe("a bank with transfers from every node", () => {
  it("always shows the correct total through client.follow and snapshots, even while nodes are killed", async () => {
    await withCluster({ names, flags: [] }, async (cluster) => {
      const clients = names.map((name) => connect({ endpoints: cluster.endpoints(name), timeoutMs: hangMs }));
      const [first] = clients as [Client];
      let [isOver, turn] = [false, 0];
      onTestFinished(() => {
        isOver = true;
        for (const client of clients) client.close();
      });
      await first.put("bank/0", String(total));
      const tellers = [...clients, ...clients].map(async (client) => {
        while (!isOver) {
          await transfer(client, turn++).catch((error: unknown) => expect(error).toBeInstanceOf(QuorateError));
        }
      });
      const observers = clients.map((client) => {
        const [bank, totals] = [client.follow({ prefix: "bank/" }, { timeoutMs: hangMs }), [] as number[]];
        bank.on("change", () => totals.push(sumOf(bank.values())));
        return { bank, totals };
      });
      const waitForChanges = (): Promise<unknown> => {
        const goals = observers.map(({ totals }) => totals.length + 100);
        const haveEnoughChanges = () =>
          observers.every(({ totals }, index) => totals.length >= (goals.at(index) as number));
        return eventually("100 changes in every map", () => haveEnoughChanges());
      };

      await waitForChanges();
      for (let left = 20; left > 0; left--)
        expect(sumOf(await first.snapshot(accounts, { timeoutMs: hangMs }))).toBe(total);
      for (const name of names) {
        const { grpcUrl } = cluster.node(name).info;
        await cluster.node(name).kill();
        await waitForChanges();
        await cluster.start(name, ["--listen-url", grpcUrl]);
        await waitForChanges();
      }
      isOver = true;
      await Promise.all(tellers);

      const stored = (await first.snapshot(accounts, { timeoutMs: hangMs })).map((entry) => entry?.revision).join();
      for (const { bank, totals } of observers) {
        const followedRevisions = () => accounts.map((key) => bank.get(key)?.revision).join();
        await eventually("the last transfer", () => followedRevisions() === stored);
        expect(new Set(totals)).toEqual(new Set([total]));
      }
    });
  });
});
