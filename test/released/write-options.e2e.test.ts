import type { Client } from "@quorate/client";
import { eventually } from "@quorate/harness/wait";
import { expect, it } from "vitest";
import { withEmptyCluster, restartNode } from "../cluster/support/cluster-fixture.ts";
import { install, openClient } from "./support/fixture.ts";
import { timeoutFlags } from "./support/release.ts";

const ttlMs = 600_000;

/** Writes whose options release 0.2.0 cannot express. Each creates its key. */
const newWrites: Readonly<Record<string, (client: Client, key: string, lease: string) => Promise<unknown>>> = {
  conditionAndTtl: (client, key) => client.put(key, "v", { ifAbsent: true, ttlMs }),
  conditionAndLease: (client, key, lease) => client.compareAndSet(key, { absent: true }, "v", { lease }),
  allThree: (client, key, lease) => client.put(key, "v", { ifAbsent: true, lease, idempotencyKey: key }),
  txn: (client, key, lease) =>
    client.txn({ else: [{ put: { key, value: "v", lease } }], compare: [{ key, version: 1 }] }),
  txnOnce: (client, key) =>
    client.txn(
      { else: [{ put: { key, value: "v", ttlMs } }], compare: [{ key, version: 1 }] },
      { idempotencyKey: key },
    ),
  transaction: (client, key, lease) => client.transaction((tx) => tx.put(key, "v", { lease })),
  update: (client, key, lease) => client.update(key, () => ({}), { lease }),
};

it("a node of release 0.2.0 rejects write options that it does not support, but expires keys that a current node wrote with them", async () => {
  const { script } = await install("0.2.0");
  await withEmptyCluster({ flags: timeoutFlags }, async (cluster) => {
    await cluster.form(...["n1", "n2", "n3"].map((name) => ({ name, script })));
    await restartNode(cluster, "n3");
    const clients = ["n1", "n3"].map((name) => openClient({ endpoints: cluster.endpoints(name), discovery: false }));
    const [old, current] = clients as [Client, Client];
    const { id: lease } = await old.leases.grant(ttlMs);
    for (const [key, write] of Object.entries(newWrites)) {
      await expect(write(old, key, lease), key).rejects.toMatchObject({
        reason: "UNIMPLEMENTED",
        outcome: "not-applied",
      });
      expect(await old.get(key), key).toBeUndefined();
      await write(current, key, lease);
      expect(await old.get(key), key).toMatchObject({ version: 1 });
    }
    // The option combinations that release 0.2.0 supports still work.
    await old.put("plain", "v", { ifAbsent: true, idempotencyKey: "plain" });
    await old.put("ttl", "v", { ttlMs });

    await current.put("short", "v", { ifAbsent: true, ttlMs: 1_000, idempotencyKey: "short" });
    await cluster.node("n3").stop();
    await eventually("the expiry", async () => (await old.get("short")) === undefined);
    await old.leases.revoke(lease);
    const keys: string[] = [];
    for await (const key of old.listKeys()) keys.push(key);
    expect(keys).toEqual(["conditionAndTtl", "plain", "ttl", "txnOnce"]);
  });
});
