import { createReadStream } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { type Client, connect } from "@quorate/client";
import { type Cluster, quorate } from "@quorate/harness";
import { hangMs } from "@quorate/harness/wait";
import { mapConcurrently } from "@quorate/primitives";
import { expect, it, onTestFinished } from "vitest";
import { countOutcome } from "../chaos/load/clients.ts";
import { keyAt, prefix } from "../chaos/load/lists.ts";
import { withEmptyCluster } from "../cluster/support/cluster-fixture.ts";
import { formWithAccounts, percentileOf, startTransfers } from "./support/lists/accounts.ts";
import { MemoryLimits } from "./support/memory/limits.ts";

/** The number of keys is a power of ten, so that a prefix selects a tenth of them. */
const digits = Number(process.env["LIST_DIGITS"] ?? 6);
const keys = 10 ** digits;
const stalledClients = 100;
const withinMs = 30 * 60_000;

it(`${keys} busy keys are exported from nodes of 128 MiB, beside stalled clients`, { timeout: withinMs }, async () => {
  using limits = new MemoryLimits(128);
  const rehearse = async (cluster: Cluster): Promise<void> => {
    const clientOf = (name: string): Client => {
      const client = connect({ endpoints: [cluster.node(name).info.grpcUrl], discovery: false, timeoutMs: hangMs });
      onTestFinished(() => client.close());
      return client;
    };
    const check = <Result>(what: string, run: () => Promise<Result>) =>
      limits.check(
        () => cluster.runningNodes(),
        run,
        (peaks) => console.log(`${what} (${limits.method}): ${peaks}`),
      );
    await check("restoring the keys and adding two voters", () => formWithAccounts(cluster, keys, undefined, limits));
    await using transfers = startTransfers(["n1", "n2", "n3", "n1"].map(clientOf), keys, keys / 10);

    const outcomes = new Map<string, number>();
    const stall = async () => void (await clientOf("n1").list({ prefix }).next());
    // They take turns, so that their snapshots are of different times.
    await check("starting the stalled lists", () =>
      mapConcurrently(Array.from({ length: stalledClients }), 10, () => countOutcome(outcomes, "list", stall())),
    );
    expect(Object.fromEntries(outcomes)).toEqual({ "list applied": stalledClients });

    const msPerKey: number[] = [];
    for (const size of [digits - 1, digits]) {
      const start = transfers.durationsMs.length;
      const tookMs = await check(`exporting ${10 ** size} keys`, () => exportKeys(cluster, size));
      const writesMs = transfers.durationsMs.slice(start);
      const slow = percentileOf(writesMs, 0.99).toFixed(0);
      console.log(`It took ${(tookMs / 1_000).toFixed(1)} s, beside ${writesMs.length} transfers (p99 ${slow} ms)`);
      msPerKey.push(tookMs / 10 ** size);
    }
    expect((msPerKey[1] ?? 0) / (msPerKey[0] ?? 0), "the growth of the time per key").toBeLessThan(1.5);
    expect(cluster.runningNodes()).toHaveLength(3);
  };
  await withEmptyCluster({ flags: [] }, rehearse, withinMs - hangMs);
});

/** Exports the first keys, whose number has this many zeros, and checks their total. Resolves with the duration. */
async function exportKeys(cluster: Cluster, zeros: number): Promise<number> {
  const [file, startMs] = [join(cluster.directory, `${zeros}.jsonl`), performance.now()];
  const args = ["export", "--prefix", keyAt(0).slice(0, -zeros), file, "--endpoints", cluster.node("n1").info.grpcUrl];
  expect(await quorate(args, { timeoutMs: 10 * hangMs })).toMatchObject({ code: 0 });
  const tookMs = performance.now() - startMs;
  const found = { count: 0, total: 0 };
  for await (const line of createInterface(createReadStream(file))) {
    found.count++;
    found.total += Number((JSON.parse(line) as { value: string }).value);
  }
  expect(found).toEqual({ count: 10 ** zeros, total: 0 });
  return tookMs;
}
