import { rmSync } from "node:fs";
import { join } from "node:path";
import { type Client, type ListOptions, connect } from "@quorate/client";
import type { Cluster } from "@quorate/harness";
import { eventually } from "@quorate/harness/wait";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { withEmptyCluster } from "../cluster/support/cluster-fixture.ts";
import {
  createClientWriter,
  Ledger,
  withDelay,
  createGrpcReader,
  readBack,
  startWriter,
  type Writer,
} from "../cluster/support/load.ts";
import { connectRawNode } from "../cluster/support/raw.ts";
import { createProject, releases } from "./support/release.ts";

/** The nodes are upgraded in this order, and rolled back in reverse order. */
const names = ["n3", "n2", "n1"];
const writesEach = 20;
/** Covers the six restarts, each of which has its own deadlines. */
const rolloutMs = 400_000;

async function waitForWrites(writers: readonly Writer[]): Promise<void> {
  const enough = writers.map((writer) => writer.acknowledged() + writesEach);
  const haveEnoughWrites = () => writers.every((writer, index) => writer.acknowledged() >= (enough[index] ?? 0));
  await eventually("the next writes", () => haveEnoughWrites() || undefined);
}

async function waitUntilReady(url: string): Promise<void> {
  await eventually(url, async () => (await fetch(url)).ok || undefined);
}

describe.each(releases)("a cluster of release %s", (release) => {
  let project = "";
  beforeAll(async () => {
    project = await createProject(release);
  });
  afterAll(() => rmSync(project, { recursive: true, force: true }));

  it("is upgraded and rolled back node by node, waiting for each to be ready, without a failed write", {
    timeout: rolloutMs + 10_000,
  }, async () => {
    const script = join(project, "node_modules/@quorate/node/dist/main.js");
    const rollOut = async (cluster: Cluster): Promise<void> => {
      await cluster.form(...names.map((name) => ({ name, script })));
      for (const next of [undefined, script]) {
        const isRollback = next !== undefined;
        const ledger = new Ledger();
        const clients = names.map((name) => connect({ endpoints: cluster.endpoints(name) }));
        const writers = clients.map((client, index) =>
          startWriter(`w${index}`, (turn) => `w${index}/${turn % 20}`, ledger, withDelay(createClientWriter(client))),
        );
        for (const name of isRollback ? names.toReversed() : names) {
          const { grpcUrl } = cluster.node(name).info;
          await cluster.node(name).stop();
          // Both remaining nodes are needed for a quorum. Halfway through, they run different releases.
          await waitForWrites(writers);
          const { info } = await cluster.start(name, ["--listen-url", grpcUrl], { script: next });
          // A rollout waits for this endpoint, whichever releases the other two nodes run.
          await waitUntilReady(`${info.httpUrl}${isRollback ? "/readyz" : "/healthz"}`);
          // The first node runs the current release, which supports lists, until the last step.
          if (isRollback && name === names[0]) continue;
          const lister = connect({ endpoints: [cluster.node(names[0] ?? "").info.grpcUrl] });
          await expectAllKeysListed(lister, new Set(ledger.keys()));
          lister.close();
        }
        for (const writer of writers) expect(await writer.stop()).toMatchObject({ notApplied: [], unknown: [] });
        for (const client of clients) client.close();
        for (const { info } of cluster.runningNodes()) {
          const node = connectRawNode(info.grpcUrl);
          expect(await readBack(createGrpcReader(node), ledger, ledger.keys())).toEqual([]);
          node.close();
        }
      }
    };
    await withEmptyCluster({ flags: [] }, rollOut, rolloutMs);
  });
});

/**
 * Lists keys in both directions and reads a snapshot. Members of an older release list only in ascending order, and do
 * not support comparisons.
 */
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
