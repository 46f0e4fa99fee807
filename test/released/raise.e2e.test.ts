import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { type Cluster, resolveCliScript } from "@quorate/harness";
import { eventually, hangMs } from "@quorate/harness/wait";
import { describe, expect, it, onTestFinished } from "vitest";
import { run } from "../../tools/run.ts";
import { withEmptyCluster } from "../cluster/support/cluster-fixture.ts";
import {
  Ledger,
  createClientReader,
  createClientWriter,
  readBack,
  startWriter,
  waitForWrites,
  withDelay,
} from "../cluster/support/load.ts";
import { exchangeBytes } from "../cluster/support/peer-stream.ts";
import { unpack } from "./support/archive.ts";
import { type Stored, readContents } from "./support/contents.ts";
import { authHeaders } from "./support/features.ts";
import { install, openClient, planNodes, waitUntilHealthy } from "./support/fixture.ts";
import { dataArchivePath, previousRelease, redirectionEnv, releases, timeoutFlags } from "./support/release.ts";

/** The level to which nodes raise a cluster by themselves. */
const servedLevel = 7;

/** Unpacks the stored cluster of a release, without starting it. */
async function unpackCluster(cluster: Cluster, release: string) {
  const { directory } = cluster;
  await unpack(dataArchivePath(release), directory);
  const { members, features, keys }: Stored = JSON.parse(readFileSync(join(directory, "expected.json"), "utf8"));
  const token = features && readFileSync(join(directory, "root.token"), "utf8").trim();
  const headers = features === undefined ? {} : authHeaders(directory);
  const nodes = await planNodes(cluster, members);
  const names = Object.keys(members);
  const expectStoredKeys = async (): Promise<void> => {
    const urls = cluster.runningNodes().map(({ info }) => info.httpUrl);
    expect((await readContents(urls, Object.keys(keys), headers)).keys).toEqual(keys);
  };
  const machines = globSync(join(directory, "*.ts")).flatMap((file) => ["--machines", file]);
  return { ...nodes, names, token, machines, expectStoredKeys };
}

it.each(releases)(
  "the stored cluster of release %s is restarted from the previous release node by node, without a failed write",
  async (release) => {
    const { script } = await install(previousRelease);
    await withEmptyCluster({ flags: timeoutFlags }, async (cluster) => {
      const { names, token, start, urlOf, clientOf, expectStoredKeys } = await unpackCluster(cluster, release);
      await Promise.all(names.map(async (name) => waitUntilHealthy(await start(name, [], script))));
      const ledger = new Ledger();
      // Each writer begins at another node.
      const writers = names.map((name) => {
        const endpoints = [...new Set([name, ...names])].map(urlOf);
        const write = createClientWriter(openClient({ endpoints, discovery: false, token }));
        return startWriter(name, (turn) => `rolling/${name}/${turn % 20}`, ledger, withDelay(write));
      });
      onTestFinished(async () => void (await Promise.allSettled(writers.map((writer) => writer.stop()))));
      const levels = () =>
        Promise.all(names.map(async (name) => (await clientOf(name, token).status(urlOf(name))).level));
      const level = Math.max(servedLevel, ...(await levels()));
      for (const name of names) {
        await cluster.node(name).stop();
        await waitForWrites(writers);
        await waitUntilHealthy(await start(name));
        await eventually(async () => expect(await levels()).toEqual(names.map(() => level)));
        await waitForWrites(writers);
      }
      for (const writer of writers) expect(await writer.stop()).toMatchObject({ notApplied: [], unknown: [] });
      for (const name of names)
        expect(await readBack(createClientReader(clientOf(name, token)), ledger, ledger.keys())).toEqual([]);
      await expectStoredKeys();
    });
  },
);

describe("a stored cluster below the oldest served format level", () => {
  it("explains that writes wait for a majority, and accepts them once it runs", async () => {
    await withEmptyCluster({ flags: ["--request-timeout=1s"] }, async (cluster) => {
      const { names, start, urlOf, clientOf } = await unpackCluster(cluster, "0.1.0");
      const [first = "", second = ""] = names;
      const { info } = await start(first);
      const response = await fetch(`${info.httpUrl}/v1/kv/k`, { method: "PUT", body: "v" });
      expect(await response.json()).toMatchObject({ reason: "NO_QUORUM", outcome: "not-applied" });
      const doctor = [resolveCliScript(), "doctor", "--endpoints", urlOf(first)];
      // The command must not connect to the stored addresses of the other members.
      const env = redirectionEnv([{ url: urlOf(first), port: Number(new URL(urlOf(first)).port) }]);
      const { output } = await run(process.execPath, doctor, { deadlineMs: hangMs, env });
      expect(output).toContain("writes wait until the cluster has raised its format level from 1 to 7");
      await start(second);
      await eventually("a write", () => clientOf(first).put("k", "v"));
    });
  });

  it("gives its first peer key to a member that was down during the raise", async () => {
    await withEmptyCluster({ flags: timeoutFlags }, async (cluster) => {
      const stored = await unpackCluster(cluster, "0.2.0");
      const { names, token, machines, start, urlOf, clientOf } = stored;
      const [first = "", second = "", absent = ""] = names;
      const waitForPeerKey = (name: string) =>
        eventually(async () => expect((await exchangeBytes(urlOf(name), [])).code).toBe("UNAUTHENTICATED"));
      await Promise.all([first, second].map((name) => start(name, machines)));
      await Promise.all([first, second].map(waitForPeerKey));
      await clientOf(first, token).put("missed", "v");

      await waitUntilHealthy(await start(absent, machines));
      await waitForPeerKey(absent);
      await cluster.node(first).kill();
      await clientOf(absent, token).put("returned", "v");
      expect(await createClientReader(clientOf(absent, token))("missed")).toBe("v");
      await stored.expectStoredKeys();
    });
  });

  it("is raised although all addresses have changed", async () => {
    await withEmptyCluster({ flags: timeoutFlags }, async (cluster) => {
      const { names, expectStoredKeys } = await unpackCluster(cluster, "0.1.0");
      // These nodes advertise their new URLs, and cannot connect to the stored ones.
      const { start, urlOf, clientOf } = await planNodes(cluster, {}, names);
      const flags = ["--initial-cluster", names.map((name) => `${name}=${urlOf(name)}`).join()];
      await Promise.all(names.map(async (name) => waitUntilHealthy(await start(name, flags))));
      for (const name of names) await clientOf(name).put(`moved/${name}`, "v");
      await eventually(async () => {
        const { members } = await clientOf(names[0] ?? "").members();
        expect(members.map(({ peerUrl }) => peerUrl).toSorted()).toEqual(names.map(urlOf).toSorted());
      });
      await expectStoredKeys();
    });
  });
});
