import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { eventually } from "@quorate/harness/wait";
import { withEmptyCluster } from "../../cluster/support/cluster-fixture.ts";
import { pack } from "./archive.ts";
import { backupFile, callRest, passphraseFile, post, runCli, saveBackup, type Target } from "./features.ts";
import { itemsOf } from "./pending-work.ts";
import { timeoutFlags } from "./release.ts";

// The stored formats added in release 0.5.0. They have their own cluster, because deployed code replaces all machines.

/** The peer URLs of the voters by name, and the result of `readLevel6Data`. */
export interface DeployedCluster {
  readonly members: Readonly<Record<string, string>>;
  readonly observed: object;
}

export const deployFlags: readonly string[] = ["--allow-deploy", ...timeoutFlags];
export const differentialFile = "differential";

/** Archives three killed voters, of which n3 has missed a deployment, and their full and differential backups. */
export async function archiveDeployedCluster(archive: string): Promise<void> {
  await withEmptyCluster({ flags: deployFlags }, async (cluster) => {
    await cluster.form({ name: "n1" }, { name: "n2" }, { name: "n3" });
    const members = Object.fromEntries(cluster.runningNodes().map(({ name, info }) => [name, info.grpcUrl]));
    const target = { directory: cluster.directory, ...cluster.node("n1").info };
    await runCli(target, "user add root --role admin --out root.token");
    await runCli(target, "auth enable --token-file root.token");
    await deploy(target, "first");
    await execute(target, "long", "add");
    await saveBackup(target);
    await writeInstances(target);
    await cluster.node("n3").kill();
    await deploy(target, "second");
    await execute(target, "long", "add");
    const secrets = `--passphrase-file ${passphraseFile} --token-file root.token`;
    await runCli(target, `backup save ${differentialFile} --since ${backupFile} ${secrets}`);
    const stored: DeployedCluster = { members, observed: await readLevel6Data(target) };
    await Promise.all(cluster.runningNodes().map((node) => node.kill()));
    writeFileSync(join(cluster.directory, "expected.json"), JSON.stringify(stored));
    await pack(cluster.directory, archive);
  });
}

async function deploy(target: Target, label: string): Promise<void> {
  const source = readFileSync(join(import.meta.dirname, "level-6-machine.ts"), "utf8");
  const file = join(target.directory, "journal.mts");
  writeFileSync(file, source.replace("LABEL", label));
  await runCli(target, "machines deploy journal.mts --token-file root.token --timeout 60s");
  rmSync(file);
}

/** Leaves a truncated history with a repair, a paused instance with a due alarm, and an effect that has failed once. */
async function writeInstances(target: Target): Promise<void> {
  for (let count = 0; count < 5; count++) await execute(target, "long", "add");
  const ifRevision = (await readInstance(target, "long"))["revision"];
  await post(target, "instances/journal/long/replace-state", { state: { count: 100, drawn: 0 }, ifRevision });
  await execute(target, "paused", "add");
  await post(target, "instances/journal/paused/pause", {});
  await execute(target, "paused", "remind");
  await execute(target, "retrying", "print");
  const poll = () => post(target, "effects/journal/poll", { types: ["print"], waitMs: 20_000 });
  const { id, claim } = await eventually("the effect", async () => itemsOf((await poll())["effects"])[0]);
  await post(target, "effects/journal/fail", { id, claim, message: "no paper", stack: "at print (worker.js:1:1)" });
}

/** Reads what `archiveDeployedCluster` stored, without changing it. */
export async function readLevel6Data(target: Target): Promise<object> {
  const label = await execute(target, "any", "label");
  const { pausedAt, state, alarms } = await readInstance(target, "paused");
  const { effects } = await readInstance(target, "retrying");
  return {
    label,
    deployments: (await callRest(target, "GET", "deployment")).body["deployments"],
    history: await readInstance(target, "long/history"),
    paused: { pausedAt, state, alarms },
    effects: itemsOf(effects).map(({ effectId, error, stack }) => ({ effectId, error, stack })),
  };
}

/** Runs a transition of the deployed machine, and resolves with its output. */
export async function execute(target: Target, id: string, transition: string): Promise<unknown> {
  return (await post(target, `machines/journal/${id}/execute`, { transition }))["output"];
}

export async function readInstance(target: Target, path: string): Promise<Readonly<Record<string, unknown>>> {
  return (await callRest(target, "GET", `instances/journal/${path}`)).body;
}
