import { expect, it } from "vitest";
import { startStoreCluster } from "../../testing/store-nodes.test-support.ts";
import { deadlineOf, expectExpiry, read, write } from "./keys.test-support.ts";
import { grantLease, renewLease } from "./lease.ts";

const names = ["n1", "n2", "n3"] as const;
const ttlMs = 3_000;

it("R24: on full disks, renewals keep keys alive, new data is rejected, and other keys expire", async () => {
  const cluster = await startStoreCluster(names);
  const first = cluster.node("n1");
  await grantLease(first, { id: "a", ttlMs }, deadlineOf(first));
  await write(first, "leased", { expiry: { lease: "a" } });
  for (const key of ["heartbeat", "abandoned"]) await write(first, key, { expiry: { ttlMs } });
  await write(first, "permanent");
  for (const name of names) cluster.host(name).room = "low";
  let renewedAtMs = 0;
  for (const name of [...names, ...names, ...names]) {
    await cluster.sleep(1_000);
    const node = cluster.node(name);
    renewedAtMs = cluster.now();
    await renewLease(node, "a", deadlineOf(node));
    await write(node, "heartbeat", { expiry: { ttlMs } });
  }
  const noSpace = { reason: "NOSPACE", outcome: "not-applied" };
  await expect(write(first, "heartbeat", { expiry: { ttlMs }, value: Buffer.from("w") })).rejects.toMatchObject(
    noSpace,
  );
  for (const key of ["new", "permanent"])
    await expect(write(first, key, { expiry: { ttlMs } })).rejects.toMatchObject(noSpace);
  expect(await read(first, "abandoned")).toBeUndefined();
  await Promise.all(["leased", "heartbeat"].map((key) => expectExpiry(cluster, "n1", key, renewedAtMs + ttlMs)));
});
