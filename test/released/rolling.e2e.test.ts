import type { Client, ListOptions } from "@quorate/client";
import { eventually } from "@quorate/harness/wait";
import { expect, it, onTestFinished } from "vitest";
import { withEmptyCluster } from "../cluster/support/cluster-fixture.ts";
import {
  createClientWriter,
  Ledger,
  withDelay,
  readBackThrough,
  startWriter,
  waitForWrites,
} from "../cluster/support/load.ts";
import { install, openClient } from "./support/fixture.ts";
import { previousRelease, timeoutFlags } from "./support/release.ts";

/** The nodes are upgraded in this order, and rolled back in reverse order. */
const names = ["n3", "n2", "n1"];

it("a cluster of the previous release is upgraded and rolled back node by node without a failed write", async () => {
  const { script } = await install(previousRelease);
  await withEmptyCluster({ flags: timeoutFlags }, async (cluster) => {
    await cluster.form(...names.map((name) => ({ name, script })));
    for (const next of [undefined, script]) {
      const isRollback = next !== undefined;
      const ledger = new Ledger();
      const clients = names.map((name) => openClient({ endpoints: cluster.endpoints(name) }));
      const writers = clients.map((client, index) =>
        startWriter(`w${index}`, (turn) => `w${index}/${turn % 20}`, ledger, withDelay(createClientWriter(client))),
      );
      onTestFinished(async () => void (await Promise.allSettled(writers.map((writer) => writer.stop()))));
      for (const name of isRollback ? names.toReversed() : names) {
        const { grpcUrl } = cluster.node(name).info;
        await cluster.node(name).stop();
        // Both remaining nodes are needed for a quorum. Halfway through, they run different releases.
        await waitForWrites(writers);
        const { info } = await cluster.start(name, ["--listen-url", grpcUrl], { script: next, settle: false });
        // A rollout waits only for this endpoint, whichever releases the other two nodes run.
        const probe = `${info.httpUrl}/healthz`;
        await eventually(probe, async () => (await fetch(probe)).ok);
        const lister = openClient({ endpoints: [cluster.node(names[0] ?? "").info.grpcUrl] });
        await expectAllKeysListed(lister, new Set(ledger.keys()));
        lister.close();
      }
      for (const writer of writers) expect(await writer.stop()).toMatchObject({ notApplied: [], unknown: [] });
      for (const client of clients) client.close();
      expect(await readBackThrough(cluster.endpoints(), ledger)).toEqual([]);
    }
  });
});

/** Lists keys in both directions and reads a snapshot. */
async function expectAllKeysListed(client: Client, keys: ReadonlySet<string>): Promise<void> {
  const listKeys = async (options: ListOptions): Promise<readonly string[]> => {
    const all: string[] = [];
    for await (const key of client.listKeys(options)) all.push(key);
    return all;
  };
  const inOrder = await listKeys({});
  expect(new Set(inOrder)).toEqual(keys);
  expect(await listKeys({ reverse: true })).toEqual(inOrder.toReversed());
  // The writers of these keys are still running.
  const [first = "", second = ""] = inOrder;
  expect(await client.snapshot([first, second])).toMatchObject([{ version: expect.any(Number) }, {}]);
}
