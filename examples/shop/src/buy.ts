import { connect } from "@quorate/client";
import { article, order } from "./shop.ts";

// Supplies an article, orders it and pays. Prints each status of the order.

const client = connect({ endpoints: (process.env["QUORATE_ENDPOINTS"] ?? "http://127.0.0.1:4270").split(",") });
const id = crypto.randomUUID().slice(0, 8);

await client.machine(article, "tea").execute("supply", { count: 10, priceCents: 450 });
await client.machine(order, id).execute("place", { sku: "tea", count: 2, email: "buyer@example.com" });

let last = "";
for await (const event of client.watch(order, { id })) {
  if (event.type !== "put" || event.state.status === last) continue;
  last = event.state.status;
  console.log(`order ${id} is ${last}`);
  if (last === "open") await client.machine(order, id).execute("pay", { card: "4242" });
  if (last === "paid" || last === "sold-out") break;
}
client.close();
