import { expect, it } from "vitest";
import { defaultReplicaLimits } from "../default-limits.ts";
import { Links } from "../test-support/links.test-support.ts";
import { epochOf, describeRoles, startWitnessCluster } from "../test-support/witness.test-support.ts";

const healthy = "a b w:witness";
const dataKibibytes = 8 * 1024;

/** Restores a voter behind a slow link while a client writes. Returns the epochs used and the longest write latency. */
async function restoreOverSlowLink(megabytesPerSecond: number, valueKibibytes: number) {
  const links = new Links();
  const cluster = await startWitnessCluster(1, { limits: defaultReplicaLimits, transport: links.transport });
  const { a, b } = cluster;
  b.crash();
  await cluster.untilLayout("a b:suspended w:witness", a);
  const payload = new Uint8Array(valueKibibytes * 1024);
  const keys = Array.from({ length: dataKibibytes / valueKibibytes }, (_, index) => `k${index}`);
  await Promise.all(keys.map((key) => cluster.change(a, key, () => ({ kind: "write", payload, output: undefined }))));
  const epoch = epochOf(a);
  links.bytesPerMs = megabytesPerSecond * 1_000;
  await b.restart();
  let latencyMs = 0;
  while (epochOf(a) < epoch + 2) {
    const startedAtMs = cluster.now();
    await cluster.change(a, "client", () => ({ kind: "write", payload: new Uint8Array(1), output: undefined }), 60_000);
    latencyMs = Math.max(latencyMs, cluster.now() - startedAtMs);
    await cluster.pause(100);
  }
  return { layout: describeRoles(a), latencyMs };
}

it.each([
  [3, 256],
  [1, 16],
])("restores a suspended voter over a %d MB/s link with %d KiB values without stalling writes", async (rate, size) => {
  const { layout, latencyMs } = await restoreOverSlowLink(rate, size);
  expect(layout).toBe(healthy);
  expect(latencyMs).toBeLessThan(defaultReplicaLimits.roundMs);
});

it("restores a suspended voter even if one value takes longer than the failover timeout to transfer", async () => {
  expect(await restoreOverSlowLink(1, 1024)).toMatchObject({ layout: healthy });
});
