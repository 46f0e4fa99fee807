import type { Client } from "@quorate/client";
import { type SimulatedCluster, type TestCluster, simulate, testCluster } from "@quorate/testing";
import { describe, expect, it } from "vitest";
import { type Payments, RateLimitError, orderHandlers } from "./handlers.ts";
import { article, order } from "./shop.ts";

const machines = [article, order];

/** Supplies 5 packs of tea, and starts a worker whose charges and mail are recorded. */
async function openShop({ client }: TestCluster, adapt = (payments: Payments) => payments) {
  const charges = new Map<string, number>();
  const mail: string[] = [];
  const payments: Payments = {
    async charge(card, cents, idempotencyKey) {
      if (card === "declined") return undefined;
      charges.set(idempotencyKey, cents);
      return `charge-${idempotencyKey}`;
    },
  };
  const worker = client.work(
    order,
    orderHandlers(adapt(payments), { send: async (_, subject) => void mail.push(subject) }),
  );
  await client.machine(article, "tea").execute("supply", { count: 5, priceCents: 450 });
  return { charges, mail, worker };
}

const placeOrder = (client: Client, id: string, count: number) =>
  client.machine(order, id).execute("place", { sku: "tea", count, email: "buyer@example.com" });
const payOrder = (client: Client, id: string, card = "4242") => client.machine(order, id).execute("pay", { card });
const statusOf = async (client: Client, id: string) => (await client.machine(order, id).get()).state.status;
const stockOf = async (client: Client) => (await client.machine(article, "tea").get()).state.stock;

describe("an order", () => {
  it("expires after 30 minutes, returns its stock and sends mail", async () => {
    await using cluster = await testCluster({ machines });
    const { client } = cluster;
    const { mail } = await openShop(cluster);
    await placeOrder(client, "1", 2);
    await cluster.settle();

    await cluster.advance("29m");
    expect([await statusOf(client, "1"), await stockOf(client)]).toEqual(["open", 3]);
    await cluster.advance("1m");
    expect([await statusOf(client, "1"), await stockOf(client)]).toEqual(["expired", 5]);
    expect(mail).toEqual(["Order 1 has expired"]);
  });

  it("keeps its stock once it is paid, even if a node and the worker were down", async () => {
    await using cluster = await testCluster({ machines });
    const { client } = cluster;
    const { charges, mail, worker } = await openShop(cluster);
    await placeOrder(client, "1", 2);
    await cluster.settle();

    cluster.crash("n1");
    cluster.crash(worker);
    await payOrder(client, "1");
    await cluster.advance("9m");
    expect(await statusOf(client, "1")).toBe("paying");
    cluster.restart(worker);
    await cluster.settle();
    expect([await statusOf(client, "1"), await stockOf(client)]).toEqual(["paid", 3]);
    expect([...charges.values()]).toEqual([900]);
    expect(mail).toEqual(["Order 1 is paid"]);
  });

  it("stays open until it expires if its card is declined", async () => {
    await using cluster = await testCluster({ machines });
    const { client } = cluster;
    await openShop(cluster);
    await placeOrder(client, "1", 2);
    await cluster.settle();

    await payOrder(client, "1", "declined");
    await cluster.settle();
    expect((await client.machine(order, "1").get()).state).toMatchObject({
      status: "open",
      problem: "the card was declined",
    });
    await cluster.advance("30m");
    await expect(payOrder(client, "1")).rejects.toMatchObject({ refusal: { code: "WRONG_STATUS" } });
  });

  it("is deleted with a final result if it exceeds the stock", async () => {
    await using cluster = await testCluster({ machines });
    await openShop(cluster);
    await placeOrder(cluster.client, "1", 6);
    await cluster.settle();
    const { state, isFinal } = await cluster.client.machine(order, "1").waitFor(({ status }) => status !== "reserving");
    expect([state.status, isFinal, await stockOf(cluster.client)]).toEqual(["sold-out", true, 5]);
  });
});

describe("a charge", () => {
  it("reopens its order if no worker starts it within 10 minutes", async () => {
    await using cluster = await testCluster({ machines });
    const { worker } = await openShop(cluster);
    await placeOrder(cluster.client, "1", 2);
    await cluster.settle();

    await worker.close();
    await payOrder(cluster.client, "1");
    await cluster.advance("11m");
    expect(await statusOf(cluster.client, "1")).toBe("open");
  });

  it("is retried after the delay that the provider asks for", async () => {
    await using cluster = await testCluster({ machines });
    let requests = 0;
    await openShop(cluster, (payments) => ({
      charge: (...request) =>
        ++requests === 1 ? Promise.reject(new RateLimitError(120)) : payments.charge(...request),
    }));
    await placeOrder(cluster.client, "1", 2);
    await cluster.settle();

    await payOrder(cluster.client, "1");
    await cluster.advance("110s");
    expect(requests).toBe(1);
    await cluster.advance("20s");
    expect(await statusOf(cluster.client, "1")).toBe("paid");
  });

  it("waits while 10 others are running", async () => {
    await using cluster = await testCluster({ machines });
    let [running, peak] = [0, 0];
    const { charges } = await openShop(cluster, (payments) => ({
      async charge(...request) {
        peak = Math.max(peak, ++running);
        await cluster.sleep("2s");
        running--;
        return payments.charge(...request);
      },
    }));
    await cluster.client.machine(article, "tea").execute("supply", { count: 10, priceCents: 450 });
    const ids = Array.from({ length: 15 }, (_, index) => String(index));
    await Promise.all(ids.map((id) => placeOrder(cluster.client, id, 1)));
    await cluster.settle();

    await Promise.all(ids.map((id) => payOrder(cluster.client, id)));
    await cluster.settle();
    expect([peak, charges.size]).toEqual([10, 15]);
  });
});

// A simulation runs many seeds, which can exceed the default timeout of 5 seconds.
describe("the shop under simulated faults", { timeout: 120_000 }, () => {
  const ids = ["1", "2", "3"];

  /** Three orders compete for the stock. Some of the successful ones are paid, and the others expire. */
  async function runScenario(cluster: SimulatedCluster, adapt?: (payments: Payments) => Payments) {
    const { client } = cluster;
    const { charges } = await openShop(cluster, adapt);
    await Promise.all(ids.map((id) => placeOrder(client, id, 2)));
    await cluster.settle();
    for (const id of ids) {
      if ((await statusOf(client, id)) === "open" && cluster.random() < 0.7) await payOrder(client, id);
    }
    await cluster.advance("31m");
    return charges;
  }

  async function checkInvariant({ client }: SimulatedCluster, charges: ReadonlyMap<string, number>) {
    const statuses = await Promise.all(ids.map((id) => statusOf(client, id)));
    const paid = statuses.filter((status) => status === "paid").length;
    expect(await stockOf(client), "stock").toBe(5 - 2 * paid);
    expect(charges.size, "charges").toBe(paid);
  }

  it("conserves stock and charges each paid order once", async () => {
    await simulate({ machines, seeds: 10, scenario: runScenario, invariant: checkInvariant });
  });

  it("charges a card twice if the effect ID is not used as the idempotency key", async () => {
    const withoutIdempotency = (payments: Payments): Payments => {
      let requests = 0;
      return { charge: (card, cents, _key, signal) => payments.charge(card, cents, `request-${++requests}`, signal) };
    };
    const simulation = simulate({
      machines,
      scenario: (cluster) => runScenario(cluster, withoutIdempotency),
      invariant: checkInvariant,
    });
    await expect(simulation).rejects.toThrow(/^seed \d+ failed in the invariant: charges: expected/);
  });
});
