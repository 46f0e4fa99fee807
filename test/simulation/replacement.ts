import { QuorateError } from "@quorate/client";
import type { Simulation } from "@quorate/simulator/services";
import type { ClientProcess, Context } from "./context.ts";
import { type Plan, generatePlan } from "./plan.ts";

// Members are replaced while no random fault occurs, because the handover of TTLs is best effort (R24).

type Node = Simulation["cluster"]["nodes"][number];

const ttlMs = 8_000;
/** The time from the end of a TTL to the deletion. It is less than the age of the keys when the members change. */
const expiryDelayMsMax = 2_000;
const pollMs = 100;
const earlierKeys = 800;

export function isReplacementSeed(seed: number): boolean {
  return Math.floor(seed / 1_000_000) === 14;
}

/** Returns a plan with three voters, and with endpoints for the nodes that replace them. */
export function replacementPlan(): Plan {
  // This seed has no roles, sizes, distance or deployment. The run draws its schedule from its own seed.
  const plan = generatePlan(5);
  const cluster = { ...plan.cluster, nodes: 3, witness: false, changes: 1, roundMs: 250, pageEntries: 100 };
  return { ...plan, lateResponses: 0, requestTimeoutMs: 5_000, cluster };
}

/** Replaces all voters while keys expire, and then lets a wiped voter serve another cluster at its address. */
export async function runReplacement(context: Context, createProcess: (name: string) => ClientProcess): Promise<void> {
  const process = createProcess("writer");
  await process.spawn(async () => {
    await checkHandover(context, process);
    await checkForeignCluster(context, process, createProcess);
  });
}

/** R24: keys expire neither early nor late, although none of the voters that stored their TTL is left. */
async function checkHandover(context: Context, process: ClientProcess): Promise<void> {
  const { simulation, count } = context;
  const { stream, time } = simulation;
  const { client } = process;
  const old = await simulation.stableMembers();
  const write = async (key: string, act: () => Promise<unknown>): Promise<Expiring> => {
    const sentAtMs = time.nowMs;
    await act();
    return { key, earliestMs: sentAtMs + 0.98 * ttlMs, latestMs: time.nowMs + ttlMs + expiryDelayMsMax };
  };
  const put = (key: string) => write(key, () => client.put(key, "v", { ttlMs }));
  await put("rewritten");
  const leased = await write("leased", async () =>
    client.put("leased", "v", { lease: (await client.leases.grant(ttlMs)).id }),
  );
  // The handover needs several pages, and so outlasts a commit that does not wait for it.
  await Promise.all(Array.from({ length: earlierKeys }, (_, index) => put(`earlier-${index}`)));
  const keys = [leased, await put("plain")];
  await time.sleep(stream.between(3_000, 4_000));
  // This voter keeps the countdown of the first write, because a full disk takes neither the second nor its repair.
  stream.pick(old).disk.room = "low";
  await time.sleep(500);
  keys.push(await write("rewritten", () => client.put("rewritten", "a longer value", { ttlMs })));
  await replaceVoters(simulation, old);
  await Promise.all(keys.map((each) => checkExpiry(context, process, each)));
  count("ttl handover");
}

interface Expiring {
  readonly key: string;
  readonly earliestMs: number;
  readonly latestMs: number;
}

async function replaceVoters({ cluster, stream, time }: Simulation, old: readonly Node[]): Promise<void> {
  const added = old.map(() => cluster.add());
  while (!added.every(({ isUp }) => isUp)) await time.sleep(10);
  const request = { target: added.map(({ target }) => target), replace: [], expectedEpoch: undefined, dryRun: false };
  await cluster.call(stream.pick(old), (replica) => replica.reconfigure(request, () => {}, Number.POSITIVE_INFINITY));
  for (const node of old) cluster.crash(node, "it was replaced");
}

async function checkExpiry(
  { simulation: { time }, report }: Context,
  { client }: ClientProcess,
  { key, earliestMs, latestMs }: Expiring,
): Promise<void> {
  const invariant = "a TTL keeps its end when the voters are replaced";
  for (let readAtMs = time.nowMs; (await client.get(key)) !== undefined; readAtMs = time.nowMs) {
    if (readAtMs > latestMs) return report(invariant, "R24", `${key} exists ${expiryDelayMsMax} ms after its TTL`);
    await time.sleep(pollMs);
  }
  if (time.nowMs < earliestMs) report(invariant, "R24", `${key} expired ${earliestMs - time.nowMs} ms early`);
}

/** R16: neither a client that knows its cluster nor a new one writes to the node of another cluster. */
async function checkForeignCluster(
  { simulation, count, report }: Context,
  known: ClientProcess,
  createProcess: (name: string) => ClientProcess,
): Promise<void> {
  const { cluster, stream, time } = simulation;
  const stray = stream.pick(await simulation.stableMembers());
  cluster.lose(stray, "wiped");
  stray.isStray = true;
  // Only the members are cut off, so they cannot stop the second cluster (R56).
  cluster.network.isolate([stray.address]);
  cluster.start(stray);
  while (!stray.isUp) await time.sleep(10);
  await cluster.call(stray, (replica) => replica.form());
  const write = (process: ClientProcess, index: number) =>
    process.spawn(() => process.client.put(`foreign-${index}`, "v").catch(rethrowUnlessClientError));
  const fresh = Array.from({ length: 4 }, (_, index) => createProcess(`new client ${index}`));
  await Promise.all([known, ...fresh].map(write));
  // The clients lose their other endpoints, so they try that of the second cluster.
  for (const node of cluster.nodes) if (node !== stray) cluster.crash(node, "its cluster is stopped");
  await Promise.all([known, ...fresh].map(write));
  const key = [...stray.disk.image.registers.keys()].find((each) => each.includes("foreign-"));
  if (key !== undefined) report("a call reaches only the client's cluster", "R16", `${stray.name} has stored ${key}`);
  count("foreign cluster");
}

function rethrowUnlessClientError(error: unknown): void {
  if (!(error instanceof QuorateError)) throw error;
}
