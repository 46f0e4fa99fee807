import { randomBytes } from "node:crypto";
import { type Cluster, startGateway } from "@quorate/harness";
import { mapConcurrently } from "@quorate/primitives";
import { expect, it } from "vitest";
import { withClient, withCluster } from "../cluster/support/cluster-fixture.ts";
import { allKeys } from "../etcd/support/checked-load.ts";
import { connectTo } from "../etcd/support/connection.ts";

const timeout = 1_800_000;
const voters = { names: ["n1", "n2", "n3"], flags: [] };
const mebibyte = 2 ** 20;

it("memory and the number of registers stay level during a million writes to 10,000 keys", { timeout }, () =>
  withCluster(voters, checkLevel, timeout),
);

it.for([1_024, 16_384])("a new gateway serves 1 GiB of %i-byte values within a minute", { timeout }, (valueBytes) =>
  withCluster(voters, (cluster) => checkStart(cluster, valueBytes), timeout),
);

async function checkLevel(cluster: Cluster): Promise<void> {
  const { url } = await startGateway(cluster);
  const connection = connectTo(url);
  const samples = [];
  for (let writes = 20_000; writes <= 1_000_000; writes += 20_000) {
    await mapConcurrently(numbersBelow(20_000), 256, (index) =>
      connection.call("put", { key: keyOf(index % 10_000), value: randomBytes(256) }),
    );
    samples.push({
      writes,
      gatewayMiB: await residentMebibytes(url),
      nodeMiB: await residentMebibytes(cluster.node("n1").info.httpUrl),
      registers: await countRegisters(cluster),
    });
  }
  console.table(samples);
  // Compaction makes each series a sawtooth, so compare the peaks.
  for (const name of ["gatewayMiB", "nodeMiB", "registers"] as const) {
    const series = samples.map((sample) => sample[name]);
    expect.soft(Math.max(...series), name).toBeLessThan(1.15 * Math.max(...series.slice(0, series.length / 2)));
  }
}

/** Each pass writes 1 GiB to the same keys. Overwriting adds history and obsolete records, which a new gateway must also read. */
async function checkStart(cluster: Cluster, valueBytes: number): Promise<void> {
  const writer = connectTo((await startGateway(cluster)).url);
  const [count, putsPerTxn] = [2 ** 30 / valueBytes, 2 ** 17 / valueBytes];
  for (const pass of [1, 2]) {
    await mapConcurrently(numbersBelow(count / putsPerTxn), 8, async (txn) => {
      const keys = numbersBelow(putsPerTxn).map((index) => keyOf(txn * putsPerTxn + index));
      await writer.call("txn", {
        success: keys.map((key) => ({ requestPut: { key, value: randomBytes(valueBytes) } })),
      });
    });
    const request = { ...allKeys, limit: 10 };
    const startedAt = performance.now();
    const gateway = await startGateway(cluster, { node: "n2", startTimeoutMs: timeout });
    const response = await connectTo(gateway.url).call("range", request);
    const seconds = (performance.now() - startedAt) / 1_000;
    console.log({ valueBytes, pass, seconds, gatewayMiB: await residentMebibytes(gateway.url) });
    expect(response).toMatchObject({ count, kvs: (await writer.call("range", request)).kvs });
    expect(seconds).toBeLessThan(60);
    await gateway.kill();
  }
}

function countRegisters(cluster: Cluster): Promise<number> {
  return withClient({ endpoints: cluster.endpoints(), allowEtcdKeys: true }, async (client) => {
    let count = 0;
    for await (const _ of client.listKeys({ prefix: "etcd/" })) count++;
    return count;
  });
}

async function residentMebibytes(url: string): Promise<number> {
  const metrics = await (await fetch(`${url}/metrics`)).text();
  return Math.round(Number(/^process_resident_memory_bytes\S* (\d+)/m.exec(metrics)?.[1]) / mebibyte);
}

function numbersBelow(length: number): number[] {
  return Array.from({ length }, (_, index) => index);
}

function keyOf(index: number): Buffer {
  return Buffer.from(`/keys/${index}`);
}
