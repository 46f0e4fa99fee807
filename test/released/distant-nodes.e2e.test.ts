import { randomUUID } from "node:crypto";
import type { Client } from "@quorate/client";
import { Network } from "@quorate/harness/network";
import { freePort } from "@quorate/harness/ports";
import { eventually } from "@quorate/harness/wait";
import { expect, it, onTestFinished } from "vitest";
import { withEmptyCluster } from "../cluster/support/cluster-fixture.ts";
import { Ledger, type Writer, readBackThrough, startWriter, waitForWrites } from "../cluster/support/load.ts";
import { install, openClient } from "./support/fixture.ts";
import { timeoutFlags } from "./support/release.ts";

const names = ["n1", "n2", "n3"];
const roundTripMs = 40;

/** Starts one writer for each kind of write that a conditional accept shortens. Any failure ends the writer. */
function startWriters(client: Client, prefix: string, ledger: Ledger): Writer[] {
  let version = 0;
  const start = (kind: string, keys: number, write: (key: string, value: string) => Promise<unknown>): Writer =>
    startWriter(
      `${prefix}/${kind}`,
      (turn) => `${prefix}/${kind}/${turn % keys}`,
      ledger,
      (key, value) => write(key, value).then(() => ({ kind: "acknowledged" })),
    );
  return [
    start("put", Number.POSITIVE_INFINITY, (key, value) => client.put(key, value)),
    start("txn", Number.POSITIVE_INFINITY, async (key, value) => {
      const latest = `${prefix}/latest`;
      // oxlint-disable-next-line unicorn/no-thenable -- the success branch of a transaction
      await client.txn({ then: [{ put: { key, value } }, { put: { key: latest, value } }] });
      ledger.acknowledge(latest, value);
    }),
    start("idempotent", 1, async (key, value) => {
      // The version shows a write that was lost or applied twice, although the next one overwrites it.
      expect((await client.put(key, value, { idempotencyKey: randomUUID() })).version).toBe(++version);
    }),
  ];
}

/** Counts the messages that a node sends for each put of a new key: two for each phase, plus background traffic. */
async function countMessagesPerPut(url: string, httpUrl: string | undefined): Promise<number> {
  const puts = 100;
  const client = openClient({ endpoints: [url], discovery: false });
  const countSent = async (): Promise<number> => {
    const metrics = await (await fetch(`${httpUrl}/metrics`)).text();
    return Number(/^quorate_network_frame_messages_sum (\d+)/m.exec(metrics)?.[1]);
  };
  const before = await countSent();
  await Promise.all(Array.from({ length: puts }, () => client.put(randomUUID(), "v")));
  return ((await countSent()) - before) / puts;
}

it("a rolling upgrade of distant nodes from release 0.5.0 loses no write, and enables conditional accepts", async () => {
  const { script: released } = await install("0.5.0");
  const network = new Network();
  onTestFinished(() => network.close());
  await withEmptyCluster({ flags: timeoutFlags }, async (cluster) => {
    const nodes = await Promise.all(
      names.map(async (name) => {
        const port = await freePort();
        const [url, peerUrl] = [`http://127.0.0.1:${port}`, await network.openProxy(name, port)];
        // No process is registered, so all connections to a proxy share one link. The writers do not use the proxies.
        network.delay(Network.clients, name, roundTripMs / 2);
        return { name, url, peerUrl, flags: ["--listen-url", url, "--advertise-url", peerUrl] };
      }),
    );
    const urls = nodes.map(({ url }) => url);
    const founder = openClient({ endpoints: urls.slice(0, 1), discovery: false });
    for (const [index, { name, peerUrl, flags }] of nodes.entries()) {
      await cluster.start(name, [...flags, index === 0 ? "--form" : "--standby"], { script: released });
      if (index > 0) await founder.addMember(name, peerUrl);
    }
    await cluster.settle("n1");

    const ledger = new Ledger();
    const writers: Writer[] = [];
    onTestFinished(async () => void (await Promise.allSettled(writers.map((writer) => writer.stop()))));
    for (const { name, url } of nodes) {
      expect(await countMessagesPerPut(url, cluster.node(name).info.httpUrl)).toBeGreaterThanOrEqual(4);
    }
    for (const { name, url } of nodes) {
      const endpoints = [url, ...urls.filter((other) => other !== url)];
      writers.push(...startWriters(openClient({ endpoints, discovery: false }), name, ledger));
    }
    for (const { name, flags } of nodes) {
      await waitForWrites(writers);
      await cluster.node(name).stop();
      await cluster.start(name, flags);
    }
    await waitForWrites(writers);
    await Promise.all(writers.map((writer) => writer.stop()));
    expect(await readBackThrough(urls, ledger)).toEqual([]);
    for (const { name, url } of nodes) {
      await eventually(async () =>
        expect(await countMessagesPerPut(url, cluster.node(name).info.httpUrl)).toBeLessThan(3),
      );
    }
  });
});
