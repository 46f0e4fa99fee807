import { connect } from "@quorate/client";
import { withTimeout, hangMs } from "@quorate/harness/wait";
import { services } from "@quorate/protos";
import { expect, it } from "vitest";
import { sameUrlFlags, withEmptyCluster } from "./support/cluster-fixture.ts";
import { failpointEnv } from "./support/failpoints.ts";
import { longTimeoutFlags } from "./support/flags.ts";
import { connectRawNode } from "./support/raw.ts";
import { readGauges } from "./support/resources.ts";

/**
 * The number of concurrent transactions on the same keys. Those that arrive before the first is evaluated are committed
 * with it as one group.
 */
const groupSize = 8;

const step = "txn-decided";

// @quorate/replica has a test that crashes the coordinator of a group at every step, in virtual time.
it("locks are released and keys stay consistent when the coordinator of a transaction group is killed after its decision", async () => {
  await withEmptyCluster({ flags: longTimeoutFlags }, async (cluster) => {
    await cluster.form({ name: "n1" }, { name: "n2" }, { name: "n3" });
    // After a single lost ballot, any other node would forward its transactions to the voter with the lowest store id.
    const { name } = cluster.runningNodes().reduce((a, b) => (a.info.storeId < b.info.storeId ? a : b));
    await cluster.node(name).stop();
    const client = connect({ endpoints: cluster.endpoints(), discovery: false, timeoutMs: hangMs });
    try {
      // A new address would start a membership change, which competes with the transactions.
      const coordinator = await cluster.start(name, sameUrlFlags(cluster, name), { env: failpointEnv(step, "exit") });
      // Transactions follow the owner of their keys, so the coordinator gets fresh keys and writes them first.
      const shared = [`a/${step}`, `b/${step}`] as const;
      const direct = connect({ endpoints: [coordinator.info.grpcUrl], discovery: false, timeoutMs: hangMs });
      const before = await Promise.all(shared.map((key) => direct.put(key, "old"))).finally(() => direct.close());
      const node = connectRawNode(coordinator.info.grpcUrl);
      const ownKeys = Array.from({ length: groupSize }, (_, member) => `own/${step}/${member}`);
      const responses = ownKeys.map((own) => {
        const puts = [...shared, own].map((key) => ({ put: { key, value: Buffer.from("new") } }));
        return node.call(services.KV.Txn, { success: puts });
      });
      const { signal } = await withTimeout(`the coordinator to reach ${step}`, hangMs, coordinator.exited).catch(
        async (cause: unknown) => {
          const [forwarded] = await readGauges(cluster, coordinator.name, ["quorate_transactions_forwarded_total"]);
          const results = JSON.stringify(await Promise.all(responses));
          throw new Error(`the coordinator forwarded ${forwarded} transactions and responded ${results}`, { cause });
        },
      );
      expect(signal).toBe("SIGKILL");
      const found = await Promise.all(shared.map((key) => client.get(key)));
      await client.put(shared[1], "free");
      const own = await Promise.all(ownKeys.map((key) => client.get(key)));
      const committed = own.filter((entry) => entry !== undefined).length;
      expect(found.map((entry) => entry?.version)).toEqual(before.map(({ version }) => version + committed));
      expect(found.map((entry) => Buffer.from(entry?.value ?? "").toString())).toEqual(["new", "new"]);
      node.close();
    } finally {
      client.close();
    }
  });
});
