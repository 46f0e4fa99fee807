import { connect } from "@quorate/client";
import { withTimeout } from "@quorate/harness/wait";
import { services } from "@quorate/protos";
import { transactionFailpoints } from "@quorate/replica";
import { expect, it } from "vitest";
import { sameUrlFlags, withEmptyCluster } from "./support/cluster-fixture.ts";
import { connectRawNode } from "./support/raw.ts";
import { readGauges } from "./support/resources.ts";

const STEP_MS = 20_000;
const REACHED_MS = 10_000;

/**
 * The number of concurrent transactions on the same keys. Those that arrive before the first is evaluated are committed
 * with it as one group.
 */
const groupSize = 8;

const decidedAt: readonly string[] = ["txn-decided", "txn-finished"];

it("locks are released and keys stay consistent when the coordinator of a transaction group is killed at any step", async () => {
  await withEmptyCluster({ flags: [] }, async (cluster) => {
    await cluster.form({ name: "n1" }, { name: "n2" }, { name: "n3" });
    // After a single lost ballot, any other node would forward its transactions to the voter with the lowest store id.
    const { name } = cluster.runningNodes().reduce((a, b) => (a.info.storeId < b.info.storeId ? a : b));
    await cluster.node(name).stop();
    const client = connect({ endpoints: cluster.endpoints(), discovery: false });
    try {
      // Test the last step first, because a node that resolves the locks left by an earlier step would also reach it.
      for (const step of transactionFailpoints.toReversed()) {
        // A new address would start a membership change, which competes with the transactions.
        const coordinator = await cluster.start(name, sameUrlFlags(cluster, name), { env: exitAtFailpoint(step) });
        // Transactions follow the owner of their keys, so the coordinator gets fresh keys and writes them first.
        const shared = [`a/${step}`, `b/${step}`] as const;
        const direct = connect({ endpoints: [coordinator.info.grpcUrl], discovery: false });
        const before = await Promise.all(shared.map((key) => direct.put(key, "old"))).finally(() => direct.close());
        const node = connectRawNode(coordinator.info.grpcUrl);
        const ownKeys = Array.from({ length: groupSize }, (_, member) => `own/${step}/${member}`);
        const responses = ownKeys.map((own) => {
          const puts = [...shared, own].map((key) => ({ put: { key, value: Buffer.from("new") } }));
          return node.call(services.KV.Txn, { success: puts });
        });
        const { signal } = await withTimeout(`the coordinator to reach ${step}`, STEP_MS, coordinator.exited).catch(
          async (cause: unknown) => {
            const [forwarded] = await readGauges(cluster, coordinator.name, ["quorate_transactions_forwarded_total"]);
            const results = JSON.stringify(await Promise.all(responses));
            throw new Error(`the coordinator forwarded ${forwarded} transactions and responded ${results}`, { cause });
          },
        );
        expect(signal).toBe("SIGKILL");
        const diedAtMs = performance.now();
        const found = await Promise.all(shared.map((key) => client.get(key, { timeoutMs: REACHED_MS })));
        await client.put(shared[1], "free", { timeoutMs: REACHED_MS });
        const freeMs = Math.round(performance.now() - diedAtMs);
        const own = await Promise.all(ownKeys.map((key) => client.get(key, { timeoutMs: REACHED_MS })));
        const committed = own.filter((entry) => entry !== undefined).length;
        console.log(`${step}: free again after ${freeMs} ms, ${committed} of ${groupSize} transactions committed`);
        expect(found.map((entry) => entry?.version)).toEqual(before.map(({ version }) => version + committed));
        const text = decidedAt.includes(step) ? "new" : "old";
        expect(found.map((entry) => Buffer.from(entry?.value ?? "").toString())).toEqual([text, text]);
        node.close();
      }
    } finally {
      client.close();
    }
  });
});

function exitAtFailpoint(step: string): Readonly<Record<string, string>> {
  return { QUORATE_UNSAFE_FAILPOINTS: "1", QUORATE_FAILPOINT: `${step}=exit` };
}
