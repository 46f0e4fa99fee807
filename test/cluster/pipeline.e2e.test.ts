import { connect } from "@quorate/client";
import type { Cluster } from "@quorate/harness";
import { withTimeout, hangMs } from "@quorate/harness/wait";
import { mapConcurrently } from "@quorate/primitives";
import { expect, it } from "vitest";
import { withCluster } from "./support/cluster-fixture.ts";
import { longTimeoutFlags } from "./support/flags.ts";

const CONCURRENT = 256;
const PUTS = 4_096;
const SHARED_MIN = 4;

it("256 concurrent puts are batched into shared network frames and fsyncs", async () => {
  await withCluster({ names: ["n1", "n2", "n3"], flags: longTimeoutFlags }, async (cluster) => {
    const client = connect({ endpoints: cluster.endpoints("n1"), timeoutMs: hangMs });
    const keys = Array.from({ length: PUTS }, (_, index) => `key/${index}`);
    const before = await scrapeMetrics(cluster);
    const startedAt = performance.now();
    const puts = mapConcurrently(keys, CONCURRENT, async (key) => void (await client.put(key, "value")));
    await withTimeout(`${PUTS} puts`, hangMs, puts);
    const seconds = (performance.now() - startedAt) / 1_000;
    const after = await scrapeMetrics(cluster);
    client.close();
    for (const [name, metrics] of after) {
      const histogramMean = (histogram: string): number => {
        const metricIncrease = (part: string) =>
          (metrics.get(`${histogram}_${part}`) ?? 0) - (before.get(name)?.get(`${histogram}_${part}`) ?? 0);
        return metricIncrease("sum") / metricIncrease("count");
      };
      const [messages, operations] = [
        histogramMean("quorate_network_frame_messages"),
        histogramMean("quorate_disk_batch_operations"),
      ];
      console.log(`${name}: ${messages.toFixed(1)} messages a frame, ${operations.toFixed(1)} operations a sync`);
      expect(messages).toBeGreaterThan(SHARED_MIN);
      expect(operations).toBeGreaterThan(SHARED_MIN);
    }
    console.log(`${PUTS} puts, ${CONCURRENT} at a time: ${Math.round(PUTS / seconds)} a second`);
  });
});

/** Scrapes the unlabelled samples from each node's /metrics, by node and metric name. */
async function scrapeMetrics(cluster: Cluster): Promise<ReadonlyMap<string, ReadonlyMap<string, number>>> {
  const pages = cluster.runningNodes().map(async ({ name, info }) => {
    const page = await (await fetch(`${info.httpUrl}/metrics`)).text();
    const samples = [...page.matchAll(/^(\w+) (\S+)$/gm)];
    return [name, new Map(samples.map(([, sample = "", value]) => [sample, Number(value)]))] as const;
  });
  return new Map(await Promise.all(pages));
}
