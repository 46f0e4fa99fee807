import { connect } from "@quorate/client";
import { withTimeout } from "@quorate/demo";
import { services } from "@quorate/protos";
import { transactionFailpoints } from "@quorate/replica";
import { expect, it } from "vitest";
import { withEmptyCluster } from "./support/cluster-fixture.ts";
import { connectRawNode } from "./support/raw.ts";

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
    // Test the last step first, because a node that resolves the locks left by an earlier step would also reach it.
    const steps = transactionFailpoints.toReversed();
    const [first = ""] = steps;
    await cluster.form({ name: "n1" }, { name: "n2" }, { name: "n3", env: exitAtFailpoint(first) });
    const client = connect({
      endpoints: cluster.endpoints("n1").filter((url) => url !== cluster.node("n3").info.grpcUrl),
    });
    try {
      for (const step of steps) {
        if (step !== first) await cluster.start("n3", [], { env: exitAtFailpoint(step) });
        const coordinator = cluster.node("n3");
        // The coordinator would forward transactions on contended keys, so it gets fresh keys and writes them first.
        const shared = [`a/${step}`, `b/${step}`] as const;
        const direct = connect({ endpoints: [coordinator.info.grpcUrl], discovery: false });
        const before = await Promise.all(shared.map((key) => direct.put(key, "old"))).finally(() => direct.close());
        const node = connectRawNode(coordinator.info.grpcUrl);
        const ownKeys = Array.from({ length: groupSize }, (_, member) => `own/${step}/${member}`);
        for (const own of ownKeys) {
          const puts = [...shared, own].map((key) => ({ put: { key, value: Buffer.from("new") } }));
          void node.call(services.KV.Txn, { success: puts });
        }
        const { signal } = await withTimeout(`the coordinator to reach ${step}`, STEP_MS, coordinator.exited);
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
