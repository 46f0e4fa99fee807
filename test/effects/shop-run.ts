import { type InstanceHistory, reject } from "@quorate/machine";
import { testCluster } from "@quorate/testing";
import { article, order } from "../../examples/shop/src/shop.ts";

/** Runs every transition of the shop, and exports the histories. `shop-run-without-digests.json` is a stored result. */
export async function recordShopRun(): Promise<readonly InstanceHistory[]> {
  await using cluster = await testCluster({ machines: [{ ...article, history: true }, order] });
  const { client } = cluster;
  client.work(
    order,
    { charge: ({ card }) => (card === "4000000000000002" ? reject("DECLINED") : { chargeId: "c1" }), email: () => {} },
    { onError: () => {} },
  );
  await client.machine(article, "tea").execute("supply", { count: 5, priceCents: 450 });
  const ids = ["paid", "expired", "sold-out"];
  for (const id of ids) {
    await client.machine(order, id).execute("place", { sku: "tea", count: 2, email: "buyer@example.com" });
    await cluster.settle();
  }
  for (const card of ["4000000000000002", "4242424242424242"]) {
    await client.machine(order, "paid").execute("pay", { card });
    await cluster.settle();
  }
  await cluster.advance("31m");
  return await Promise.all([
    client.instances.history(article, "tea"),
    ...ids.map((id) => client.instances.history(order, id)),
  ]);
}
