import { globSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePort } from "@quorate/harness/ports";
import { isReserved } from "@quorate/replica";
import { decodeEnvelope, encodeEnvelope } from "@quorate/replica/steps";
import { openLevelStore } from "@quorate/store-level";
import { describe, expect, it } from "vitest";
import { withEmptyCluster } from "../cluster/support/cluster-fixture.ts";
import { unpack } from "./support/archive.ts";
import { type Contents, readContents, type Stored } from "./support/contents.ts";
import {
  authHeaders,
  backupFile,
  callRest,
  readFeatureData,
  passphraseFile,
  type StoredFeatures,
  type Target,
} from "./support/features.ts";
import { finishPendingWork, readPendingWork, type PendingWork } from "./support/pending-work.ts";
import { dataArchivePath, releases } from "./support/release.ts";

const preload = join(import.meta.dirname, "support/stored-addresses.ts");

function readExpectedData(folder: string): Stored {
  const stored: Stored = JSON.parse(readFileSync(join(folder, "expected.json"), "utf8"));
  return stored;
}

function machineFlags(folder: string): readonly string[] {
  return globSync(join(folder, "*.ts")).flatMap((file) => ["--machines", file]);
}

async function expectFeatureData(target: Target, { lease, fence, observed }: StoredFeatures): Promise<void> {
  expect(await readFeatureData(target, lease)).toEqual(observed);
  const next = await callRest(target, "POST", "locks/free/acquire", { ttlMs: 5_000 });
  expect(next.body["fence"]).toBeGreaterThan(fence);
  await callRest(target, "DELETE", `leases/${lease}`);
  expect((await callRest(target, "GET", "kv/leased")).status).toBe(404);
}

async function expectPendingWork(target: Target, stored: PendingWork | undefined): Promise<void> {
  if (stored === undefined) return;
  expect(await readPendingWork(target)).toEqual(stored);
  expect(await finishPendingWork(target)).toEqual([{ received: ["first", "second"] }, { received: ["sent"] }]);
}

describe.each(releases)("data stored by release %s", (release) => {
  it("is served unchanged by current nodes, and can be modified", async () => {
    await withEmptyCluster({ flags: [] }, async (cluster) => {
      await unpack(dataArchivePath(release), cluster.directory);
      const { directory } = cluster;
      const { members, features, pendingWork, ...expected } = readExpectedData(directory);
      const root = features === undefined ? {} : authHeaders(directory);
      const listening = new Map<string, number>();
      for (const name of Object.keys(members)) listening.set(name, await freePort());
      const portMapping = Object.entries(members).map(([name, url]) => [new URL(url).port, listening.get(name)]);
      const env = { NODE_OPTIONS: `--import=${preload}`, PORTS_TODAY: JSON.stringify(Object.fromEntries(portMapping)) };
      const nodes = await Promise.all(
        Object.entries(members).map(([name, url]) => {
          const urls = ["--listen-url", `http://127.0.0.1:${listening.get(name)}`, "--advertise-url", url];
          return cluster.start(name, [...machineFlags(directory), ...urls], { env });
        }),
      );
      const urls = nodes.map(({ info }) => info.httpUrl);
      expect(await readContents(urls, Object.keys(expected.keys), root)).toEqual(expected);

      const [key = "", entry] = Object.entries(expected.keys).find(([, found]) => found !== null) ?? [];
      const change = { method: "PUT", headers: { ...root, "If-Match": entry?.etag ?? "" }, body: "changed" };
      expect((await fetch(`${urls[0]}/v1/kv/${encodeURIComponent(key)}`, change)).ok).toBe(true);
      expect((await fetch(`${urls[1]}/v1/kv/${encodeURIComponent(key)}`, change)).status).toBe(412);
      if (features === undefined) return;

      await expectFeatureData({ directory, ...cluster.node("n4").info }, features);
      await expectPendingWork({ directory, ...cluster.node("n4").info }, pendingWork);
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
    });
  });

  it("decodes and re-encodes byte for byte with the current code", async () => {
    const folder = mkdtempSync(join(tmpdir(), "quorate-stored-"));
    try {
      await unpack(dataArchivePath(release), folder);
      for (const name of Object.keys(readExpectedData(folder).members)) {
        const store = openLevelStore({ directory: join(folder, name) });
        await store.open();
        const { entries, last } = await store.list(undefined, 10_000, 2 ** 26);
        await store.close();
        expect(last).toBe(true);
        // The values of reserved keys are not envelopes.
        const values = entries.flatMap(([key, { value }]) => (isReserved(key) || value === undefined ? [] : [value]));
        expect(values.length).toBeGreaterThan(0);
        for (const value of values) expect(Buffer.compare(encodeEnvelope(decodeEnvelope(value)), value)).toBe(0);
      }
    } finally {
      rmSync(folder, { recursive: true });
    }
  });
});
