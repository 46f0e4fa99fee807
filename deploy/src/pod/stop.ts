import { existsSync } from "node:fs";
import { join } from "node:path";
import { type StatefulSet, isLeaving, statefulSetName } from "./bootstrap.ts";
import { type Cli, type Member, listMembers, removeMember } from "./command.ts";
import { type Context, retry } from "./context.ts";

/** A single failed health check may be a timeout under load, and does not show that the node is dispensable. */
const failedChecksMax = 5;
const failedReadsMax = 5;
const newcomerAttemptsMax = 10;

/**
 * Resolves when the node may be stopped. A pod that is scaled away first leaves the cluster. A pod that is restarted first
 * waits until the other members have a quorum without it: with parallel pod management, a rollout does not check the pods
 * with lower ordinals, and it ignores the disruption budget.
 */
export async function prepareStop(context: Context): Promise<void> {
  const { pod, directory, quorate, log } = context;
  const readSet = readWithFallback(context);
  let failedChecks = 0;
  let leaveAttempts = 0;
  await retry(context, "not stopping yet", async () => {
    const set = await readSet();
    // Deleting the set or scaling it to zero stops the whole cluster on purpose.
    if (set === undefined || set.replicas === 0 || existsSync(join(directory, "quorate-removed.json"))) return;
    const isMember = existsSync(join(directory, "quorate-member.json"));
    // A pod that is not a member yet may be in the middle of joining, or may never reach a cluster.
    if (isLeaving(pod, set) && (isMember || leaveAttempts++ < newcomerAttemptsMax))
      return await leaveCluster(context, set);
    if (!isMember) return;
    const members = await listMembers(quorate, [pod.url]).catch(() => []);
    const unhealthy = await findUnhealthyMembers(quorate, members, pod.name);
    const down = unhealthy.filter((name) => name !== pod.name);
    if (members.length > 0 && canStopOneMember(members.length, down.length, set.replicas)) return;
    const isServing = members.length > 0 && !(await hasNoQuorum(quorate, pod.url));
    failedChecks = isServing ? 0 : failedChecks + 1;
    if (failedChecks >= failedChecksMax)
      return log(`${pod.name} is not serving, so stopping it does not affect the quorum`);
    if (!isServing) throw new Error("checking the quorum");
    throw new Error(`the quorum needs ${pod.name} until ${down.join(", ") || "a third member"} is healthy`);
  });
}

/**
 * Whether a member may stop while `down` others are unhealthy. Waiting cannot help a cluster of one or two, unless it is
 * that small only until a pod has joined, as after a lost volume.
 */
export function canStopOneMember(members: number, down: number, replicas: number): boolean {
  return members - down - 1 > members / 2 || (down === 0 && replicas < 3);
}

async function leaveCluster(context: Context, set: StatefulSet): Promise<void> {
  const { pod, quorate, log } = context;
  const endpoints = context.otherPodUrls(set);
  const members = await listMembers(quorate, endpoints);
  // A surplus pod that is down never runs this hook, and the cluster rejects the removal of a live member while a dead
  // one remains.
  const surplus = members.filter(
    (member) => member.name !== pod.name && statefulSetName(member) === statefulSetName(pod) && isLeaving(member, set),
  );
  for (const name of [...(await findUnhealthyMembers(quorate, surplus)), pod.name]) {
    await removeMember(quorate, endpoints, name);
    log(`${name} has left the cluster`);
  }
}

/** The names of the members that do not serve or are degraded, except by a problem of the member `stopping`. */
async function findUnhealthyMembers(
  quorate: Cli,
  members: readonly Member[],
  stopping?: string,
): Promise<readonly string[]> {
  const urls = members.map(({ peerUrl }) => peerUrl);
  const checks = urls.length === 0 ? [] : await checkHealth(quorate, urls);
  const areUp = checks.map(({ healthy, causedBy }) => healthy || causedBy?.every((name) => name === stopping));
  return members.filter((_, index) => !areUp[index]).map(({ name }) => name);
}

/** A node that is catching up, or whose cluster is degraded, is unhealthy but votes. */
async function hasNoQuorum(quorate: Cli, url: string): Promise<boolean> {
  const [check] = await checkHealth(quorate, [url]);
  return check === undefined || !(check.healthy || /CATCHING_UP|DEGRADED/.test(check.error));
}

async function checkHealth(
  quorate: Cli,
  urls: readonly string[],
): Promise<readonly { readonly healthy: boolean; readonly error: string; readonly causedBy?: readonly string[] }[]> {
  return JSON.parse((await quorate(["endpoint", "health"], urls)).stdout || "[]");
}

/**
 * Falls back to the last response while the API server is unavailable. Without any response the stop counts as a
 * restart: a member that should have left can be removed later, but a removal cannot be undone.
 */
function readWithFallback({ readStatefulSet, log }: Context): Context["readStatefulSet"] {
  let last: StatefulSet | undefined;
  let failures = 0;
  return async () => {
    try {
      last = await readStatefulSet();
    } catch (error) {
      if (last === undefined && ++failures < failedReadsMax) throw error;
      if (last === undefined) log(`cannot read the StatefulSet, so this node stays a member: ${String(error)}`);
      last ??= { first: 0, replicas: Number.POSITIVE_INFINITY };
    }
    return last;
  };
}
