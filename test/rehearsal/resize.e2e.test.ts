import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { type Client, connect } from "@quorate/client";
import type { Cluster } from "@quorate/harness";
import { hangMs } from "@quorate/harness/wait";
import { mapConcurrently } from "@quorate/primitives";
import { expect, it, onTestFinished } from "vitest";
import { withCluster } from "../cluster/support/cluster-fixture.ts";
import { Ledger, createClientReader, readBack, waitForWrites } from "../cluster/support/load.ts";
import { readGauges } from "../cluster/support/resources.ts";
import { startWriters } from "../cluster/support/writers.ts";
import { requireProgram } from "../support/programs.ts";

const keys = Array.from({ length: 200_000 }, (_, index) => `key/${index}`);
/** The keys whose ballots are compared, to detect a rewrite. */
const sample = keys.filter((_, index) => index % 100 === 0);
const first = ["n1", "n2", "n3"];

it("a cluster with 200,000 keys grows and shrinks through grpcurl, and lists stay cheap", async (context) => {
  const grpcurl = requireProgram(context, "grpcurl");
  await withCluster({ names: first, flags: [] }, async (cluster) => {
    const url = cluster.node("n3").info.grpcUrl;
    const client = connect({ endpoints: [url], discovery: false, timeoutMs: hangMs });
    onTestFinished(() => client.close());
    const ledger = new Ledger();
    await mapConcurrently(keys, 256, async (key) => {
      await client.put(key, key);
      ledger.acknowledge(key, key);
    });
    const ballots = await readBallots(client, url);
    // The first list also compiles the code.
    await measureList(cluster, first, client);
    const before = await measureList(cluster, first, client);
    for (const name of ["n4", "n5"]) await cluster.start(name, ["--standby"]);

    for (const [round, names] of [
      [...first, "n4", "n5"],
      ["n3", "n4", "n5"],
    ].entries()) {
      const writers = startWriters(cluster, ledger, round);
      await waitForWrites(writers);
      const members = names.map((name) => ({ name, peer_url: cluster.node(name).info.grpcUrl }));
      const request = JSON.stringify({ members });
      const args = ["-plaintext", "-d", request, new URL(url).host, "quorate.v1.Cluster/Reconfigure"];
      await promisify(execFile)(grpcurl, args, { maxBuffer: 64 * 1024 * 1024 });
      await waitForWrites(writers);
      // The writers' CPU time would hide that of the list.
      await Promise.all(writers.map((writer) => writer.stop()));
      const after = await measureList(cluster, names, client);
      const rewritten = (await readBallots(client, url)).filter((ballot, at) => ballot !== ballots[at]).length;
      console.log(
        `${names.length} voters: ${after.toFixed(2)} s of CPU time, ${before.toFixed(2)} s before; ${rewritten} of ${sample.length} sampled keys rewritten`,
      );
      expect((await client.members()).members.map(({ name }) => name)).toEqual(names);
      expect.soft(after / before).toBeLessThanOrEqual(2);
      expect.soft(rewritten / sample.length).toBeLessThan(0.01);
    }
    expect(await readBack(createClientReader(client), ledger, ledger.keys())).toEqual([]);
  });
});

/** Returns the CPU seconds that all voters together use during a list of all keys. */
async function measureList(cluster: Cluster, names: readonly string[], client: Client): Promise<number> {
  const readCpuSeconds = async () => {
    const gauges = await Promise.all(names.map((name) => readGauges(cluster, name, ["process_cpu_seconds_total"])));
    return gauges.flat().reduce((sum, seconds) => sum + seconds);
  };
  const start = await readCpuSeconds();
  let count = 0;
  for await (const _ of client.listKeys({ prefix: "key/" })) count++;
  expect(count).toBe(keys.length);
  return (await readCpuSeconds()) - start;
}

async function readBallots(client: Client, url: string): Promise<readonly (string | undefined)[]> {
  const ballots: (string | undefined)[] = [];
  for (const key of sample) ballots.push((await client.inspect(url, { key })).register?.accepted);
  expect(ballots).not.toContain(undefined);
  return ballots;
}
