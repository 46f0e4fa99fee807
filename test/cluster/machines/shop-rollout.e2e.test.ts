import { join } from "node:path";
import { type Client, connect } from "@quorate/client";
import type { Cluster } from "@quorate/harness";
import { eventually, hangMs } from "@quorate/harness/wait";
import type { AnyMachine, EffectContext } from "@quorate/machine";
import { expect, it } from "vitest";
import * as first from "../../../examples/shop/src/shop.ts";
import { withEmptyCluster } from "../support/cluster-fixture.ts";
import * as second from "./shop-2.ts";

const [oldCode, newCode] = ["../../../examples/shop/src/shop.ts", "shop-2.ts"].map((path) => [
  "--machines",
  join(import.meta.dirname, path),
]) as [string[], string[]];
const stock = 100_000;
const prices = { tea: "450 USD", coffee: "900 EUR" };
type Sku = keyof typeof prices;

/** Buyers that place and pay orders, and the workers of each version, which share a payment provider. */
class Shop {
  readonly placed = new Map<string, Sku>();
  /** The charges by order, and then by idempotency key. */
  readonly charges = new Map<string, Map<string, string>>();
  readonly mailed = new Set<string>();
  sellsCoffee = false;
  readonly #client: Client;
  readonly #errors: unknown[] = [];
  #running = 0;
  #isOpen = true;

  constructor(client: Client) {
    this.#client = client;
  }

  /** Version 1 supports only dollars. Version 2 has no default currency, so that an unmigrated input is detected. */
  startWorker(order: AnyMachine) {
    const charge = (input: { cents: number; currency?: string }, { id, effectId }: EffectContext) => {
      const price = `${input.cents} ${order.version === 2 ? input.currency : "USD"}`;
      this.charges.set(id, (this.charges.get(id) ?? new Map<string, string>()).set(effectId, price));
      return { chargeId: effectId, created: new Date() };
    };
    const email = (_: unknown, { id }: EffectContext) => void this.mailed.add(id);
    return this.#client.work(order, { charge, email }, { onError: () => undefined });
  }

  /** Keeps up to 24 purchases in progress until `close`. */
  startBuying(): void {
    for (; this.#isOpen && this.#running < 24; this.#running++) {
      void this.#purchase()
        .catch((error: unknown) => this.#errors.push(error))
        .finally(() => {
          this.#running--;
          if (this.#errors.length === 0) this.startBuying();
        });
    }
  }

  /** Waits until more orders have been paid and mailed. */
  async waitForProgress(): Promise<void> {
    const goal = this.mailed.size + 10;
    await eventually("ten more orders", () => this.#errors.length > 0 || this.mailed.size >= goal);
    expect(this.#errors, String(this.#errors[0])).toEqual([]);
  }

  stop(): void {
    this.#isOpen = false;
  }

  async waitUntilFinished(): Promise<void> {
    await eventually("the last purchases", () => this.#running === 0);
    expect(this.#errors, String(this.#errors[0])).toEqual([]);
    await eventually("the last mail", () => this.mailed.size === this.placed.size);
  }

  async #purchase(): Promise<void> {
    const id = String(this.placed.size);
    const sku = this.sellsCoffee && this.placed.size % 2 === 0 ? "coffee" : "tea";
    this.placed.set(id, sku);
    const order = this.#client.machine(first.order, id);
    await order.execute("place", { sku, count: 1, email: "buyer@example.com" });
    await eventually(`order ${id} to open`, async () => (await order.get()).state.status === "open");
    await order.execute("pay", { card: "4242" });
    // The shop limits its charges, so buyers that never wait would build an unbounded backlog.
    await eventually("a shorter backlog", () => this.placed.size - this.charges.size < 100);
  }
}

it("the shop loses no order while a member is added and a new version is rolled out under load", async () => {
  const rollOut = async (cluster: Cluster): Promise<void> => {
    await cluster.form(...["n1", "n2", "n3"].map((name) => ({ name, flags: oldCode })));
    const client = connect({ endpoints: cluster.endpoints("n1"), timeoutMs: hangMs });
    const shop = new Shop(client);
    const upgrade = async (name: string): Promise<void> => {
      const { grpcUrl } = cluster.node(name).info;
      await cluster.node(name).stop();
      await cluster.start(name, [...newCode, "--listen-url", grpcUrl]);
    };
    try {
      await client.machine(first.article, "tea").execute("supply", { count: stock, priceCents: 450 });
      const oldWorker = shop.startWorker(first.order);
      shop.startBuying();
      await shop.waitForProgress();
      await cluster.start("n4", [...oldCode, "--join", cluster.node("n1").info.grpcUrl]);
      // The node that responds may adopt the new configuration later than n4.
      await eventually(async () => expect((await client.members()).members).toHaveLength(4));
      await shop.waitForProgress();

      await upgrade("n1");
      const upgraded = connect({ endpoints: [cluster.node("n1").info.grpcUrl], discovery: false, timeoutMs: hangMs });
      const coffee = { count: stock, priceCents: 900, currency: "EUR" };
      await upgraded
        .machine(second.article, "coffee")
        .execute("supply", coffee)
        .finally(() => upgraded.close());
      shop.sellsCoffee = true;
      // Both versions of the worker run until the last node is upgraded.
      shop.startWorker(second.order);
      for (const name of ["n2", "n3", "n4"]) {
        await shop.waitForProgress();
        await upgrade(name);
      }
      await oldWorker.close({ graceMs: 5_000 });
      await shop.waitForProgress();
      shop.stop();
      await shop.waitUntilFinished();
      await expectNothingLost(client, shop);
    } finally {
      shop.stop();
      client.close();
    }
  };
  await withEmptyCluster({ flags: [] }, rollOut, 220_000);
});

async function expectNothingLost(client: Client, { placed, charges }: Shop): Promise<void> {
  const orders = new Map<string, unknown>();
  for await (const { id, state } of client.list(second.order)) {
    const price = `${state.totalCents} ${state.currency}`;
    orders.set(id, { status: state.status, price, charges: charges.get(id), chargeId: state.chargeId });
  }
  const expected = [...placed].map(([id, sku]) => {
    const [chargeId] = charges.get(id)?.keys() ?? [];
    return [id, { status: "paid", price: prices[sku], charges: new Map([[chargeId, prices[sku]]]), chargeId }] as const;
  });
  expect(orders).toEqual(new Map(expected));
  for (const sku of Object.keys(prices)) {
    const sold = [...placed.values()].filter((each) => each === sku).length;
    expect(sold).toBeGreaterThan(0);
    expect((await client.machine(second.article, sku).get()).state.stock).toBe(stock - sold);
  }
  const failures = [];
  for await (const failure of client.failures.list()) failures.push(failure);
  expect(failures).toEqual([]);
}
