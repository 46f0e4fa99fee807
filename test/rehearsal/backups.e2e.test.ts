import { setMaxListeners } from "node:events";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { type Cluster, readDirectoryMiB } from "@quorate/harness";
import { eventually, hangMs } from "@quorate/harness/wait";
import { messageOf } from "@quorate/primitives";
import { expect, it } from "vitest";
import { readMemory, totalCpuSeconds } from "../../apps/bench/src/clusters/process.ts";
import { compareBallots } from "../../packages/synod/src/index.ts";
import { readCompactions } from "../chaos/fleet/compactions.ts";
import { type StoredKey, readStoredKeys } from "../chaos/fleet/stored-keys.ts";
import { OverwriteLoad } from "../chaos/load/overwrites.ts";
import type { WriteLog } from "../chaos/load/write-log.ts";
import { createSeededRandom } from "../chaos/random.ts";
import { sameUrlFlags, withCluster } from "../cluster/support/cluster-fixture.ts";
import { readGauges } from "../cluster/support/resources.ts";
import { restoreAndList, saveBackupSlowly } from "./support/backups.ts";
import { waitForRepair } from "./support/repair.ts";

const minutes = Number(process.env["BACKUPS_MINUTES"] ?? 20);
const seed = Number(process.env["SEED"] ?? 1);
const timeout = (minutes + 15) * 60_000;
const names = ["n1", "n2", "n3"];
/** About 130 MB, which reach LevelDB's level 3. Once a minute, the writes fill the four buffers that start a compaction. */
const size = { keys: 10_000, valueBytesMax: 100_000, writers: 8, bytesPerSecond: 2e6 };
/** A backup takes about two minutes, so it overlaps the next. */
const backupBytesPerSecond = 1e6;
const backupIntervalMs = 60_000;
const sampleIntervalMs = 1_000;

it(`no acknowledged write is lost during slow backups (SEED=${seed})`, { timeout }, () =>
  withCluster({ names, flags: [] }, rehearse, timeout),
);

async function rehearse(cluster: Cluster): Promise<void> {
  const load = await OverwriteLoad.start({
    ...size,
    random: createSeededRandom(seed),
    endpoints: () => cluster.endpoints(),
    credentials: { timeoutMs: hangMs },
  });
  await runBackups(cluster, load);
  const checksFromMs = performance.now();

  await stopAll(cluster);
  console.log(`compactions: ${names.map((name) => readCompactions(cluster.node(name).directory).length).join(", ")}`);
  // Repair would overwrite what a single store has lost, so the stores are also checked before it runs.
  const lagging = await checkStores(cluster, load.log, { allowsLag: true });
  await Promise.all(names.map((name) => cluster.start(name, sameUrlFlags(cluster, name), { settle: false })));
  expect.soft(await load.audit(), "the cluster after the restart").toEqual([]);
  await waitForRepair(cluster);
  await stopAll(cluster);
  await checkStores(cluster, load.log, { allowsLag: false });
  const seconds = Math.round((performance.now() - checksFromMs) / 1_000);
  console.log(`checked ${size.keys} keys in ${seconds} s; ${lagging} registers lagged before the repair`);
}

/** Saves, restores and checks overlapping backups until the time is up, and then stops the load. */
async function runBackups(cluster: Cluster, load: OverwriteLoad): Promise<void> {
  const [fromMs, cpuSecondsBefore] = [performance.now(), totalCpuSeconds([process.pid])];
  const hurry = new AbortController();
  setMaxListeners(0, hurry.signal);
  const checkBackup = async (index: number): Promise<readonly string[]> => {
    const endpoint = cluster.endpoints()[index % names.length] ?? "";
    const file = join(cluster.directory, `${index}.backup`);
    const period = await saveBackupSlowly({
      endpoint,
      file,
      bytesPerSecond: backupBytesPerSecond,
      hurry: hurry.signal,
    });
    return load.log.checkContent(await restoreAndList(file), period);
  };
  const backups: Promise<readonly string[]>[] = [];
  const samples: Sample[] = [];
  try {
    for (let elapsedMs = 0; elapsedMs < minutes * 60_000; elapsedMs = performance.now() - fromMs) {
      if (elapsedMs >= backups.length * backupIntervalMs) {
        backups.push(checkBackup(backups.length).catch((error: unknown) => [messageOf(error)]));
      }
      await sleep(sampleIntervalMs);
      samples.push(await takeSample(cluster));
    }
  } finally {
    await load.stop().finally(() => hurry.abort());
  }
  for (const [index, backup] of backups.entries()) expect.soft(await backup, `backup ${index + 1}`).toEqual([]);

  const cores = (1_000 * (totalCpuSeconds([process.pid]) - cpuSecondsBefore)) / (performance.now() - fromMs);
  const peak = (name: keyof Sample): number => Math.round(Math.max(...samples.map((sample) => sample[name])));
  const sinceFirst = samples.slice(samples.findIndex(({ snapshots }) => snapshots > 0));
  const covered = sinceFirst.filter(({ snapshots }) => snapshots > 0).length / sinceFirst.length;
  console.log(
    [
      `writes: ${[...load.outcomes].map(([name, count]) => `${count} ${name}`).join(", ")}; ${Math.round(load.sentBytes / 1e6)} MB`,
      `backups: ${backups.length}, up to ${peak("snapshots")} at once, open for ${Math.round(100 * covered)}% of the time`,
      `peak memory of a node: ${peak("residentMiB")} MiB resident, ${peak("anonymousMiB")} MiB without mapped files`,
      `peak disk space: ${peak("diskMiB")} MiB; CPU: ${cores.toFixed(2)} cores`,
    ].join("\n"),
  );
  expect.soft(covered, "the share of the time in which a backup was open").toBeGreaterThan(0.9);
}

/** The values of the node that has the highest, and the disk space of the whole test. */
type Sample = Readonly<Record<"snapshots" | "residentMiB" | "anonymousMiB" | "diskMiB", number>>;

async function takeSample(cluster: Cluster): Promise<Sample> {
  const snapshots = await Promise.all(names.map((name) => readGauges(cluster, name, ["quorate_backup_snapshots"])));
  const memory = names.map((name) => readMemory([cluster.node(name).pid ?? 0], 1));
  return {
    snapshots: Math.max(...snapshots.flat()),
    residentMiB: Math.max(...memory.map(({ residentMiB }) => residentMiB)),
    anonymousMiB: Math.max(...memory.map(({ anonymousMiB }) => anonymousMiB)),
    // The directory of a restored node can disappear while it is read.
    diskMiB: await eventually(() => readDirectoryMiB(cluster.directory)),
  };
}

async function stopAll(cluster: Cluster): Promise<void> {
  const exits = await Promise.all(names.map((name) => cluster.node(name).stop()));
  expect(exits.map(({ code }) => code)).toEqual([0, 0, 0]);
}

/**
 * Expects each stopped store to have the last write of every key, and returns the number of registers that lag.
 *
 * A write needs only a majority. With `allowsLag`, one store may therefore lack it, if another has a higher ballot from
 * which repair can copy it. That does not excuse a deleted key that has returned, because a tombstone is collected only
 * after every store has accepted it. A get must agree with the listing in any case.
 */
async function checkStores(cluster: Cluster, log: WriteLog, { allowsLag }: { allowsLag: boolean }): Promise<number> {
  const when = allowsLag ? "before the restart" : "after the repair";
  const stores = await Promise.all(
    names.map(async (name) => ({ name, ...(await readStoredKeys(cluster.node(name).directory, log.keys())) })),
  );
  for (const { name, problems } of stores) expect.soft(problems, `the gets of ${name} ${when}`).toEqual([]);
  const violations: string[] = [];
  let lagging = 0;
  for (const key of new Set([...log.keys(), ...stores.flatMap(({ listed }) => [...listed.keys()])])) {
    const wrong = stores.flatMap(({ name, listed }) => {
      const problem = log.checkKey(key, listed.get(key)?.checksum);
      const isBehind = stores.some((other) => isNewer(other.listed.get(key), listed.get(key)));
      return problem === undefined ? [] : [{ message: `on ${name}, ${problem}`, isBehind }];
    });
    if (allowsLag && wrong.length === 1 && wrong.every(({ isBehind }) => isBehind)) lagging++;
    else violations.push(...wrong.map(({ message }) => message));
  }
  expect.soft(violations, `the stores ${when}`).toEqual([]);
  return lagging;
}

function isNewer(one: StoredKey | undefined, other: StoredKey | undefined): boolean {
  return one !== undefined && (other === undefined || compareBallots(one.accepted, other.accepted) > 0);
}
