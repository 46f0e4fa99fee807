import { readFileSync } from "node:fs";
import { join } from "node:path";
import { eventually } from "@quorate/harness/wait";
import { describe, expect, it } from "vitest";
import { withEmptyCluster } from "../cluster/support/cluster-fixture.ts";
import { unpack } from "./support/archive.ts";
import { backupFile, passphraseFile, post, type Target } from "./support/features.ts";
import { startArchivedMembers } from "./support/fixture.ts";
import {
  type DeployedCluster,
  deployFlags,
  differentialFile,
  execute,
  readInstance,
  readLevel6Data,
} from "./support/level-6.ts";
import { itemsOf } from "./support/pending-work.ts";
import { extraArchivePath, releases } from "./support/release.ts";

async function unpackCluster(release: string, directory: string): Promise<DeployedCluster> {
  await unpack(extraArchivePath(release, "deployed"), directory);
  return JSON.parse(readFileSync(join(directory, "expected.json"), "utf8")) as DeployedCluster;
}

async function expectLevel6Data(target: Target, observed: object): Promise<void> {
  await eventually("a healthy node", async () => (await fetch(`${target.httpUrl}/healthz`)).ok);
  expect(await readLevel6Data(target)).toMatchObject(observed);

  await post(target, "instances/journal/paused/resume", {});
  await eventually(async () => expect(await readInstance(target, "paused")).toMatchObject({ state: { count: 2 } }));
  await execute(target, "long", "add");
  const { entries } = await readInstance(target, "long/history");
  expect(itemsOf(entries)).toMatchObject([6, 100, 101, 102].map((count) => ({ state: { count } })));
  await post(target, "deployment/rollback", {});
  expect(await execute(target, "any", "label")).toBe("first");
}

describe.each(releases.slice(releases.indexOf("0.5.0")))(
  "deployed code, histories and pauses of release %s",
  (release) => {
    it("are served by current nodes, also by one that missed a deployment", async () => {
      await withEmptyCluster({ flags: deployFlags }, async (cluster) => {
        const { members, observed } = await unpackCluster(release, cluster.directory);
        await startArchivedMembers(cluster, members);
        await expectLevel6Data({ directory: cluster.directory, ...cluster.node("n3").info }, observed);
      });
    });

    it("are restored from a full and a differential backup", async () => {
      await withEmptyCluster({ flags: deployFlags }, async (cluster) => {
        const { directory } = cluster;
        const { observed } = await unpackCluster(release, directory);
        const files = [backupFile, differentialFile].map((file) => join(directory, file));
        const flags = ["--form", "--restore", files.join(), "--passphrase-file", join(directory, passphraseFile)];
        await expectLevel6Data({ directory, ...(await cluster.start("restored", flags)).info }, observed);
      });
    });
  },
);
