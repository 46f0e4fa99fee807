import { connect } from "@quorate/client";
import { expect, it, onTestFinished } from "vitest";
import { testNodes } from "../../../embedded/cluster.test-support.ts";

it("lists the remaining TTL of keys that have a TTL or a lease, and of no others", async () => {
  const node = await testNodes().start("n1");
  const client = connect({ endpoints: [node.url] });
  onTestFinished(() => client.close());
  const hour = 3_600_000;
  const lease = await client.leases.grant(2 * hour);
  await client.put("leased", "x", { lease });
  await client.put("overwritten", "x", { lease });
  await client.put("overwritten", "y");
  await client.put("plain", "x");
  await client.put("timed", "x", { ttlMs: hour });
  for (const snapshot of [false, true]) {
    const entries = await Array.fromAsync(client.list({ withTtl: true, snapshot }));
    const hours = entries.map(({ key, ttlMs }) => [key, ttlMs && Math.round(ttlMs / hour)]);
    expect(Object.fromEntries(hours)).toEqual({ leased: 2, overwritten: undefined, plain: undefined, timed: 1 });
  }
  for await (const entry of client.list()) expect(entry).not.toHaveProperty("ttlMs");
});
