import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { Cluster } from "@quorate/harness";
import { freePort } from "@quorate/harness/ports";
import { eventually, hangMs } from "@quorate/harness/wait";
import { expect } from "vitest";
import { withEmptyCluster } from "../../cluster/support/cluster-fixture.ts";
import { unpack } from "./archive.ts";
import { type Contents, readContents, type Stored } from "./contents.ts";
import {
  authHeaders,
  backupFile,
  callRest,
  readFeatureData,
  passphraseFile,
  type StoredFeatures,
  type Target,
} from "./features.ts";
import { readGatewayData } from "./gateway-log.ts";
import { finishReport, readLevel5Data, readTransactions } from "./level-5.ts";
import { finishPendingWork, readPendingWork, type PendingWork } from "./pending-work.ts";
import { dataArchivePath, redirectionEnv, timeoutFlags } from "./release.ts";

export function readExpectedData(folder: string): Stored {
  const stored: Stored = JSON.parse(readFileSync(join(folder, "expected.json"), "utf8"));
  return stored;
}

function machineFlags(folder: string): readonly string[] {
  return globSync(join(folder, "*.ts")).flatMap((file) => ["--machines", file]);
}

async function expectFeatureData(target: Target, { lease, fence, observed }: StoredFeatures): Promise<void> {
  expect(await readFeatureData(target, lease)).toEqual(observed);
  const next = await callRest(target, "POST", "locks/free/acquire", { ttlMs: hangMs });
  expect(next.body["fence"]).toBeGreaterThan(fence);
  await callRest(target, "DELETE", `leases/${lease}`);
  expect((await callRest(target, "GET", "kv/leased")).status).toBe(404);
}

async function expectPendingWork(target: Target, stored: PendingWork | undefined): Promise<void> {
  if (stored === undefined) return;
  expect(await readPendingWork(target)).toEqual(stored);
  expect(await finishPendingWork(target)).toEqual([{ received: ["first", "second"] }, { received: ["sent"] }]);
}

async function expectLevel5Data(target: Target, stored: object | undefined): Promise<void> {
  if (stored === undefined) return;
  expect(await readLevel5Data(target)).toEqual(stored);
  expect(await finishReport(target, "waiting")).toEqual({ state: "done", output: "report.pdf" });
}

/** Starts the members on new ports. Resolves with the environment that redirects their stored addresses. */
async function startStoredMembers(cluster: Cluster, { members, level5 }: Stored): Promise<Record<string, string>> {
  const { directory } = cluster;
  const nodes = await Promise.all(
    Object.entries(members).map(async ([name, url]) => ({ name, url, port: await freePort() })),
  );
  const env = redirectionEnv(nodes);
  const start = async ({ name, url, port }: (typeof nodes)[number]): Promise<void> => {
    const urls = ["--listen-url", `http://127.0.0.1:${port}`, "--advertise-url", url];
    const { info } = await cluster.start(name, [...machineFlags(directory), ...urls], { env, settle: false });
    await eventually(`${name} to be healthy`, async () => (await fetch(`${info.httpUrl}/healthz`)).ok);
  };
  if (level5 !== undefined) {
    // With one member down, the transaction that only n1 accepted may have been chosen, so it must be completed.
    await Promise.all(nodes.splice(0, 2).map(start));
    expect(await readTransactions({ directory, ...cluster.node("n1").info })).toEqual({
      undecided: ["new", "new"],
      overtaken: ["old", "later"],
      committed: ["new", "new"],
    });
  }
  await Promise.all(nodes.map(start));
  return env;
}

/** Checks that current nodes serve the data of a release unchanged, can modify it, and restore its backup. */
export async function expectServedData(release: string): Promise<void> {
  await withEmptyCluster({ flags: timeoutFlags }, async (cluster) => {
    await unpack(dataArchivePath(release), cluster.directory);
    const { directory } = cluster;
    const stored = readExpectedData(directory);
    const { members, features, pendingWork, level5, gateway, ...expected } = stored;
    const root = features === undefined ? {} : authHeaders(directory);
    const env = await startStoredMembers(cluster, stored);
    const urls = Object.keys(members).map((name) => cluster.node(name).info.httpUrl);
    expect(await readContents(urls, Object.keys(expected.keys), root)).toEqual(expected);

    const [key = "", entry] = Object.entries(expected.keys).find(([, found]) => found !== null) ?? [];
    const change = { method: "PUT", headers: { ...root, "If-Match": entry?.etag ?? "" }, body: "changed" };
    expect((await fetch(`${urls[0]}/v1/kv/${encodeURIComponent(key)}`, change)).ok).toBe(true);
    expect((await fetch(`${urls[1]}/v1/kv/${encodeURIComponent(key)}`, change)).status).toBe(412);
    if (features === undefined) return;

    const target = { directory, ...cluster.node("n4").info };
    await expectFeatureData(target, features);
    await expectPendingWork(target, pendingWork);
    await expectLevel5Data(target, level5);
    if (gateway !== undefined) expect(await readGatewayData(cluster, env)).toEqual(gateway);
    await Promise.all(cluster.runningNodes().map((node) => node.kill()));

    const restore = ["--restore", join(directory, backupFile), "--passphrase-file", join(directory, passphraseFile)];
    const { info } = await cluster.start("restored", ["--form", ...restore, ...machineFlags(directory)]);
    // A restore writes each key with a new revision.
    const valuesOf = ({ keys }: Contents) => new Map(Object.entries(keys).map(([key, entry]) => [key, entry?.value]));
    const restored = await readContents([info.httpUrl], Object.keys(expected.keys), root);
    expect(valuesOf(restored)).toEqual(valuesOf(expected));
    // A restore also raises every fencing token above those that the old cluster may have issued (R25).
    const holder = { fence: expect.toSatisfy((fence: number) => fence > features.fence) };
    await expectFeatureData({ directory, ...info }, { ...features, observed: { ...features.observed, holder } });
    await expectPendingWork({ directory, ...info }, pendingWork);
    await expectLevel5Data({ directory, ...info }, level5);
    if (gateway !== undefined) expect((await readGatewayData(cluster)).current).toEqual(gateway.current);
  });
}
