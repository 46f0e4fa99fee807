import { readFileSync } from "node:fs";
import { join } from "node:path";
import { eventually } from "@quorate/harness/wait";
import { describe, expect, it } from "vitest";
import { withEmptyCluster } from "../cluster/support/cluster-fixture.ts";
import { unpack } from "./support/archive.ts";
import { backupFile, callRest, passphraseFile, post, type Target } from "./support/features.ts";
import { startArchivedMembers } from "./support/fixture.ts";
import { claimCharge, readLevel7Data, type UpgradedCluster, upgradedFlags } from "./support/level-7.ts";
import { extraArchivePath, releases, timeoutFlags } from "./support/release.ts";

async function unpackCluster(release: string, directory: string): Promise<UpgradedCluster> {
  await unpack(extraArchivePath(release, "upgraded"), directory);
  return JSON.parse(readFileSync(join(directory, "expected.json"), "utf8")) as UpgradedCluster;
}

async function expectLevel7Data(target: Target, observed: object): Promise<void> {
  await eventually("a healthy node", async () => (await fetch(`${target.httpUrl}/healthz`)).ok);
  // This comes first, because reading the instance could add it to the index again.
  expect(await claimCharge(target)).toMatchObject({ id: "pending", input: { memo: "card 4242424242424242" } });
  expect(await readLevel7Data(target)).toMatchObject(observed);

  const readMailbox = async () => (await callRest(target, "GET", "machines/mailbox/reused")).body["state"];
  expect(await readMailbox()).toEqual({ received: 0 });
  await post(target, "instances/payment/reused/resume", {});
  await eventually(async () => expect(await readMailbox()).toEqual({ received: 1 }));
}

describe.each(releases.slice(releases.indexOf("0.6.0")))(
  "the keys, crashes, redacted copies and held messages of a cluster that was upgraded to release %s",
  (release) => {
    it("are served by current nodes", async () => {
      await withEmptyCluster({ flags: timeoutFlags }, async (cluster) => {
        const { directory } = cluster;
        const { members, observed } = await unpackCluster(release, directory);
        await startArchivedMembers(cluster, members, upgradedFlags(directory));
        await expectLevel7Data({ directory, ...cluster.node("n4").info }, observed);
      });
    });

    it("are restored from a backup", async () => {
      await withEmptyCluster({ flags: timeoutFlags }, async (cluster) => {
        const { directory } = cluster;
        const { observed } = await unpackCluster(release, directory);
        const files = ["--restore", join(directory, backupFile), "--passphrase-file", join(directory, passphraseFile)];
        const { info } = await cluster.start("restored", ["--form", ...files, ...upgradedFlags(directory)]);
        await expectLevel7Data({ directory, ...info }, observed);
      });
    });
  },
);
