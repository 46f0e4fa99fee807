import { createLogRepair } from "@quorate/log/internal";
import { type BackupEntry, type SurvivingStore, compareKeys, surveyStores } from "@quorate/replica/internal";
import { createMemoryDisk, createMemoryStore } from "@quorate/replica/memory";
import { type RestoreSource, leasePrefix, rescueRegisters, restoreFrom } from "@quorate/services/internal";
import { type Simulation, type Stream, streamOf } from "@quorate/simulator/services";
import type { ClientProcess, Context } from "./context.ts";
import { epochMs } from "./globals.ts";
import { type Plan, generatePlan, keyPrefix } from "./plan.ts";
import type { Workload } from "./workloads/workload.ts";

// An operator who loses a majority, rescues the other stores, and restores them with the production code.

export type RescuePhase = Workload & { readonly processes: readonly ClientProcess[] };
export type CreateProcess = (name: string) => ClientProcess;

/** The registers of the restored cluster, and what was changed in them. */
export interface Restored {
  readonly entries: readonly BackupEntry[];
  readonly repairs: readonly string[];
}

/** The workloads of one seed before and after a disaster. Both run under faults. */
export interface RescueScenario {
  readonly phaseMs: number;
  /** Whether half of the seeds take each register from a random store and time, which few schedules would produce. */
  readonly mixesAges?: boolean;
  /** Is cut off by the disaster. */
  before(context: Context, createProcess: CreateProcess): Pick<RescuePhase, "run" | "processes">;
  after(context: Context, createProcess: CreateProcess, restored: Restored): RescuePhase;
}

/** What a rescue has found, and the virtual time of the disaster. */
export interface Rescued extends RestoreSource {
  readonly atMs: number;
}

type Node = Simulation["cluster"]["nodes"][number];

/** The plan of a seed on a cluster that has a minority, without the dimensions that make a run expensive. */
export function rescuePlanOf(seed: number): Plan {
  const { layout: _, cluster, ...plan } = generatePlan(seed);
  const nodes = cluster["witness"] === true ? 3 : streamOf(seed).fork("rescue plan").pick([3, 3, 3, 3, 4, 5]);
  return {
    ...plan,
    sizes: undefined,
    distance: undefined,
    deployment: undefined,
    keys: plan.keys.map((_key, index) => `${keyPrefix}${index}`),
    operations: 16,
    // A gateway never closes its client.
    faults: plan.faults.map((kind) => (kind === "closeClient" ? "reset" : kind)),
    faultMs: 3 * plan.faultMs,
    cluster: { ...cluster, nodes, delayMs: 2 },
  };
}

/** Lets some voters miss writes for `forMs`, then stops all nodes and rescues those voters. */
export async function rescueMinority(
  { simulation, count }: Context,
  forMs: number,
  mixesAges: boolean,
): Promise<Rescued> {
  const { cluster, time, plan } = simulation;
  const stream = simulation.stream.fork("disaster");
  const voters = cluster.nodes.slice(0, plan.witness ? 2 : plan.nodes);
  const survivors = stream.shuffled(voters).slice(0, stream.between(1, Math.floor(voters.length / 2)));
  const isMixed = mixesAges && stream.chance(0.5);
  const samples: SurvivingStore[] = [];
  for (const untilMs = time.nowMs + forMs; time.nowMs < untilMs;) {
    const reconnect = cluster.network.isolate(survivors.filter(() => stream.chance(0.4)).map(({ address }) => address));
    await time.sleep(stream.between(1, Math.ceil(forMs / 3)));
    reconnect();
    if (isMixed) samples.push(copyStore(stream.pick(voters)));
  }
  for (const node of cluster.nodes) cluster.crash(node, "in a disaster");
  // If a membership change has removed the chosen voters, another node survives.
  const survey = [survivors, ...cluster.nodes.map((node) => [node])]
    .map((nodes) => surveyStores(nodes.map(copyStore)))
    .find((each) => typeof each !== "string");
  if (survey === undefined) throw new Error("no store can be rescued");
  const stores = survey.members.filter(({ member }) => member.role !== "witness").map(({ store }) => store);
  const versions = [await readEntries(stores)];
  for (const sample of samples) versions.push(await readEntries([sample]));
  count(isMixed ? "rescue of mixed ages" : survey.isMajority ? "rescue of a quorum" : "rescue of a minority");
  const { epoch } = survey.configuration;
  return { epoch, isPartial: isMixed || !survey.isMajority, pages: [mixVersions(stream, versions)], atMs: time.nowMs };
}

/** Restores into the first node of a simulation that has none, and adds two voters. */
export async function restoreRescued({ simulation, count }: Context, rescued: Rescued): Promise<Restored> {
  const { cluster, time, stream } = simulation;
  await time.sleep(rescued.atMs + stream.pick([1, 1_000, 60_000]));
  const nodes = [cluster.add(), cluster.add(), cluster.add()] as const;
  const [[first], disk] = [nodes, createMemoryDisk()];
  cluster.crash(first, "to be restored");
  const options = {
    ...first.target,
    store: createMemoryStore(disk),
    random: stream.fork("restore"),
    keyRepair: createLogRepair(),
  };
  const { repairs } = await restoreFrom(async () => rescued, options, epochMs + time.nowMs);
  for (const repair of repairs) count(`repair ${repair.split(":", 1).join()}`);

  // A simulated disk has no unfinished batches, so it receives the result as one.
  const store = createMemoryStore(disk);
  const { meta, counter, registers: registersTotal, level = 1 } = await store.open();
  const { entries: registers } = await store.list(undefined, Number.MAX_SAFE_INTEGER, Number.MAX_SAFE_INTEGER);
  first.disk.wipe();
  first.disk.apply({ registers, meta: [...meta], counter, registersTotal, level });
  const entries = await readEntries([copyStore(first)]);
  cluster.start(first);
  while (!nodes.every((node) => node.isUp)) await time.sleep(5);
  const request = { target: nodes.map((node) => node.target), replace: [], expectedEpoch: undefined, dryRun: false };
  await cluster.call(first, (replica) => replica.reconfigure(request, () => {}, Number.POSITIVE_INFINITY));
  return { entries, repairs };
}

function copyStore({ disk: { image } }: Node): SurvivingStore {
  const sorted = [...image.registers].toSorted(([a], [b]) => compareKeys(a, b));
  return {
    head: { ...image, registers: image.registersTotal, meta: new Map(image.meta) },
    list: async (after = "", entriesMax) => {
      const above = sorted.filter(([key]) => compareKeys(key, after) > 0);
      return { entries: above.slice(0, entriesMax), last: above.length <= entriesMax };
    },
  };
}

async function readEntries(stores: readonly SurvivingStore[]): Promise<readonly BackupEntry[]> {
  const entries: BackupEntry[] = [];
  const stopped = stores.map((store) => ({ ...store, getIndex: async () => [], writtenAt: new Date(0) }));
  for await (const page of rescueRegisters(stopped, 0)) entries.push(...page);
  return entries;
}

/**
 * Takes each register, or its absence, from the first version or from a random one. Half of the leases are absent, as in
 * a store from before their grant, because few versions fall between a grant and the writes that use it.
 */
function mixVersions(stream: Stream, versions: readonly (readonly BackupEntry[])[]): readonly BackupEntry[] {
  const byKey = versions.map((entries) => new Map(entries.map((entry) => [entry.key, entry])));
  const keys = [...new Set(versions.flat().map(({ key }) => key))].toSorted(compareKeys);
  const share = stream.pick([0.2, 1]);
  const isLost = (key: string): boolean => versions.length > 1 && key.startsWith(leasePrefix) && stream.chance(0.5);
  return keys
    .filter((key) => !isLost(key))
    .flatMap((key) => (stream.chance(share) ? stream.pick(byKey) : byKey[0])?.get(key) ?? []);
}
