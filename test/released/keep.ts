import { copyFileSync, existsSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { type Client, connect } from "@quorate/client";
import { createTempDirectory } from "@quorate/harness";
import { mapConcurrently } from "@quorate/primitives";
import { packAll } from "../../tools/pack/pack.ts";
import { readManifest } from "../../tools/workspace.ts";
import { withEmptyCluster } from "../cluster/support/cluster-fixture.ts";
import { pack, packPackages } from "./support/archive.ts";
import { readContents, type Stored } from "./support/contents.ts";
import { archiveEtcdMembers } from "./support/etcd-members.ts";
import { saveBackup, writeFeatureData } from "./support/features.ts";
import { writeGatewayData } from "./support/gateway-log.ts";
import { crashDuringTransactions, writeLevel5Data } from "./support/level-5.ts";
import { archiveDeployedCluster } from "./support/level-6.ts";
import { archiveUpgradedCluster } from "./support/level-7.ts";
import { archiveManual, manualArchivePath } from "./support/manual.ts";
import { writePendingWork } from "./support/pending-work.ts";
import { dataArchivePath, extraArchivePath, packagesArchivePath, previousRelease } from "./support/release.ts";

// Archives the packages and examples of the current version and the data that its nodes store, for the tests in this directory:
// `npm run keep`. It needs etcdctl.

const machines = ["tally.ts", "order.ts", "pending-work-machine.ts", "level-5-machine.ts"].map((file) =>
  join(import.meta.dirname, "support", file),
);
const [registers, visits, width] = [300, 25, 16];

/** Writes, updates and deletes keys, and replaces a member. Returns every key that was written. */
async function writeTestData(client: Client, replace: () => Promise<unknown>): Promise<readonly string[]> {
  const keys = Array.from({ length: registers }, (_, index) => `config/service-${index}`);
  await mapConcurrently(keys.entries(), width, async ([index, key]) => {
    await client.put(key, `value ${index}`);
    if (index % 7 === 0) await client.put(key, `changed ${index}`);
    if (index % 10 === 9) await client.delete(key);
  });
  const special = {
    "unicode/Grüße 🚀": "naïve café",
    empty: "",
    binary: Uint8Array.of(0, 255, 1, 254, 0),
    large: "quorate ".repeat(25_000),
  };
  for (const [key, value] of Object.entries(special)) await client.put(key, value);
  for (let visit = 0; visit < visits; visit++) await client.machine("tally", "visits").execute("add");
  await replace();
  for (const key of keys.slice(0, width)) await client.put(key, "after the change of members");
  return [...keys, ...Object.keys(special)];
}

async function archiveData(archive: string): Promise<void> {
  await withEmptyCluster({ flags: machines.flatMap((file) => ["--machines", file]) }, async (cluster) => {
    await cluster.form({ name: "n1" }, { name: "n2" }, { name: "n3" });
    const client = connect({ endpoints: cluster.endpoints() });
    const keys = await writeTestData(client, async () => {
      const { info } = await cluster.start("n4", ["--standby"]);
      await client.replaceMember("n2", "n4", info.grpcUrl);
      await cluster.node("n2").stop();
    });
    const { members } = await client.members();
    client.close();
    const target = { directory: cluster.directory, ...cluster.node("n1").info };
    const stored: Stored = {
      members: Object.fromEntries(members.map(({ name, peerUrl }) => [name, peerUrl])),
      ...(await readContents(
        cluster.runningNodes().map(({ info }) => info.httpUrl),
        keys,
      )),
      // Use the features only after reading the keys, because this enables authentication.
      features: await writeFeatureData(target),
      pendingWork: await writePendingWork(target),
      level5: await writeLevel5Data(target),
      gateway: await writeGatewayData(cluster),
    };
    await saveBackup(target);
    await crashDuringTransactions(cluster);
    rmSync(join(cluster.directory, "n2"), { recursive: true });
    for (const file of machines) copyFileSync(file, join(cluster.directory, basename(file)));
    writeFileSync(join(cluster.directory, "expected.json"), JSON.stringify(stored));
    await pack(cluster.directory, archive);
  });
}

const { version } = readManifest("apps/node");
if (existsSync(dataArchivePath(version))) {
  console.error(`test/released/${version} already exists, and a release must not change`);
  process.exitCode = 1;
} else {
  mkdirSync(join(import.meta.dirname, version), { recursive: true });
  await packPackages(await packAll(createTempDirectory("pack").path), packagesArchivePath(version));
  archiveManual(version);
  await archiveDeployedCluster(extraArchivePath(version, "deployed"));
  await archiveEtcdMembers(extraArchivePath(version, "etcd-members"));
  await archiveUpgradedCluster(extraArchivePath(version, "upgraded"));
  await archiveData(dataArchivePath(version));
  rmSync(packagesArchivePath(previousRelease));
  rmSync(manualArchivePath(previousRelease));
  console.log(`kept release ${version} in test/released/${version}`);
}
