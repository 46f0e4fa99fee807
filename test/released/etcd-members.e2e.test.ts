import { readFileSync } from "node:fs";
import { join } from "node:path";
import { planMember, resolveGatewayScript, spawnMember } from "@quorate/harness";
import { describe, expect, it } from "vitest";
import { captureOutput } from "../../tools/run.ts";
import { endWithTest, temporaryDirectory } from "../etcd/support/server-process.ts";
import { unpack } from "./support/archive.ts";
import {
  alarm,
  type EtcdMembers,
  lease,
  logIn,
  readClusterState,
  readNamespace,
  readRevision,
  snapshotFile,
  witness,
} from "./support/etcd-members.ts";
import { extraArchivePath, redirectionEnv, releases } from "./support/release.ts";

async function unpackMembers(release: string): Promise<EtcdMembers & { readonly directory: string }> {
  const directory = temporaryDirectory();
  await unpack(extraArchivePath(release, "etcd-members"), directory);
  return { directory, ...(JSON.parse(readFileSync(join(directory, "expected.json"), "utf8")) as EtcdMembers) };
}

describe.each(releases.slice(releases.indexOf("0.5.0")))("quorate-etcd with the data of release %s", (release) => {
  it("serves the keys, accounts, members and alarms of its data directories, and continues its revisions", async () => {
    const { directory, members, namespace, cluster } = await unpackMembers(release);
    const plans = await Promise.all(Object.keys(members).map((name) => planMember(directory, name)));
    const env = redirectionEnv(
      plans.flatMap(({ name, url, peerUrl }) => [
        { url, port: Number(new URL(url).port) },
        { url: members[name] ?? "", port: Number(new URL(peerUrl).port) },
      ]),
    );
    await Promise.all(
      plans.map((plan) => {
        const flags = [`--initial-advertise-peer-urls=${members[plan.name]}`, "--failover-timeout=10s"];
        return endWithTest(spawnMember(plan, plan.name === witness ? [...flags, "--witness"] : flags, { env })).ready();
      }),
    );
    const url = plans[1]?.url ?? "";
    expect(await readNamespace(url)).toEqual(namespace);
    expect(await readClusterState(url)).toEqual(cluster);

    const call = await logIn(url);
    await call("maintenance/alarm", { action: "DEACTIVATE", ...alarm });
    await call("lease/revoke", { ID: lease });
    expect(await readRevision(call)).toBe(cluster.revision + 1);
  });

  it("restores its snapshot, and reuses no revision", async () => {
    const { directory, namespace, cluster } = await unpackMembers(release);
    const plan = await planMember(directory, "restored");
    await captureOutput(process.execPath, [
      resolveGatewayScript(),
      "snapshot",
      "restore",
      join(directory, snapshotFile),
      `--data-dir=${plan.dataDir}`,
      `--name=${plan.name}`,
      `--initial-cluster=${plan.name}=${plan.peerUrl}`,
      `--initial-advertise-peer-urls=${plan.peerUrl}`,
    ]);
    const { url } = await endWithTest(spawnMember(plan)).ready();
    expect(await readNamespace(url)).toEqual(namespace);
    expect(await readRevision(await logIn(url))).toBeGreaterThan(cluster.revision);
  });
});
