import { connect } from "@quorate/client";
import { article, order } from "./shop.ts";

// Supplies an article, orders it and pays.

const client = connect({ endpoints: (process.env["QUORATE_ENDPOINTS"] ?? "http://127.0.0.1:4270").split(",") });
const id = crypto.randomUUID().slice(0, 8);

await client.machine(article, "tea").execute("supply", { count: 10, priceCents: 450 });
const purchase = client.machine(order, id);
await purchase.execute("place", { sku: "tea", count: 2, email: "buyer@example.com" });
const placed = await purchase.waitFor(({ status }) => status !== "reserving", { timeoutMs: 60_000 });
console.log(`order ${id} is ${placed.state.status}`);

if (placed.state.status === "open") {
  await purchase.execute("pay", { card: "4242" });
  const { state } = await purchase.waitFor(({ status }) => status !== "paying");
  console.log(`order ${id} is ${state.status}`);
}
client.close();
