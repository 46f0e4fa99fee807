import { copyFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { connect } from "@quorate/client";
import type { Cluster } from "@quorate/harness";
import { eventually, hangMs } from "@quorate/harness/wait";
import { restartNode, withEmptyCluster } from "../../cluster/support/cluster-fixture.ts";
import { pack } from "./archive.ts";
import { callRest, post, runCli, saveBackup, type Target } from "./features.ts";
import { itemsOf } from "./pending-work.ts";
import { createProject, previousRelease, timeoutFlags } from "./release.ts";

// The stored formats added in release 0.6.0. They have their own cluster, because only a cluster that was upgraded
// from a lower level stores `trustedSince` (R43).

/** The peer URLs of the voters by name, and the result of `readLevel7Data`. */
export interface UpgradedCluster {
  readonly members: Readonly<Record<string, string>>;
  readonly observed: object;
}

const machineFile = "level-7-machine.ts";

/** The flags of a node whose machines are in this folder. */
export function upgradedFlags(folder: string): readonly string[] {
  return ["--machines", join(folder, machineFile)];
}

/** Archives three killed voters of a cluster that the previous release created, and their backup. */
export async function archiveUpgradedCluster(archive: string): Promise<void> {
  await withEmptyCluster({ flags: [...upgradedFlags(import.meta.dirname), ...timeoutFlags] }, async (cluster) => {
    await upgradeBetweenMembershipChanges(cluster);
    const { directory } = cluster;
    const members = Object.fromEntries(cluster.runningNodes().map(({ name, info }) => [name, info.grpcUrl]));
    const target = { directory, ...cluster.node("n1").info };
    await runCli(target, "user add root --role admin --out root.token");
    await runCli(target, "auth enable --token-file root.token");
    await writeInstances(target);
    await saveBackup(target);
    const stored: UpgradedCluster = { members, observed: await readLevel7Data(target) };
    await Promise.all(cluster.runningNodes().map((node) => node.kill()));
    rmSync(join(directory, "n2"), { recursive: true });
    copyFileSync(join(import.meta.dirname, machineFile), join(directory, machineFile));
    writeFileSync(join(directory, "expected.json"), JSON.stringify(stored));
    await pack(directory, archive);
  });
}

/** Leaves keys with ballots from before and after the upgrade. */
async function upgradeBetweenMembershipChanges(cluster: Cluster): Promise<void> {
  const script = join(await createProject(previousRelease), "node_modules/@quorate/node/dist/main.js");
  await cluster.form({ name: "n1", script }, { name: "n2", script });
  const client = connect({ endpoints: cluster.endpoints(), timeoutMs: hangMs });
  try {
    await client.put("stage/1", "before the first change");
    await client.addMember("n3", (await cluster.start("n3", ["--wait-to-join"], { script })).info.grpcUrl);
    await client.put("stage/2", "before the upgrade");
    for (const name of ["n1", "n2", "n3"]) await restartNode(cluster, name, undefined);
    await client.upgrade();
    await client.put("stage/3", "after the upgrade");
    await client.replaceMember("n2", "n4", (await cluster.start("n4", ["--wait-to-join"])).info.grpcUrl);
    await cluster.node("n2").stop();
  } finally {
    client.close();
  }
}

/** Leaves a crash, a failure and an effect with redacted copies, and a held message whose sender's ID is in use again. */
async function writeInstances(target: Target): Promise<void> {
  const execute = async (id: string, ...transitions: readonly string[]): Promise<void> => {
    for (const transition of transitions) await post(target, `machines/payment/${id}/execute`, { transition });
  };
  await execute("failed", "open", "charge");
  const { id, claim } = await claimCharge(target);
  await post(target, "effects/payment/fail", { id, claim, message: "4242424242424242 was declined", permanent: true });
  await callRest(target, "POST", "machines/payment/failed/execute", { transition: "crash" });
  const readCrashes = async () => (await callRest(target, "GET", "instances/payment/failed/history")).body["crashes"];
  await eventually("the crash record", async () => itemsOf((await readCrashes()) ?? [])[0]);
  await execute("pending", "open", "charge");

  await execute("reused", "open");
  await post(target, "instances/payment/reused/pause", {});
  await execute("reused", "notify");
  await callRest(target, "DELETE", "machines/payment/reused");
  await execute("reused", "open");
}

/** Claims the next effect, as a worker does. */
export function claimCharge(target: Target): Promise<Readonly<Record<string, unknown>>> {
  const poll = () => post(target, "effects/payment/poll", { types: ["charge"], waitMs: 20_000 });
  return eventually("the effect", async () => itemsOf((await poll())["effects"])[0]);
}

/** Reads what `archiveUpgradedCluster` stored, without changing it. */
export async function readLevel7Data(target: Target): Promise<object> {
  const get = async (path: string) => (await callRest(target, "GET", path)).body;
  const { pausedAt = null, messages } = await get("instances/payment/reused");
  const { effects } = await get("instances/payment/pending");
  return {
    keys: itemsOf((await get("kv?prefix=stage/"))["entries"]).map(({ key, value }) => ({ key, value })),
    history: await get("instances/payment/failed/history"),
    failures: (await get("failures"))["failures"],
    effects: itemsOf(effects).map(({ effectId, input }) => ({ effectId, input })),
    reused: { pausedAt, heldMessages: itemsOf(messages).length },
  };
}
