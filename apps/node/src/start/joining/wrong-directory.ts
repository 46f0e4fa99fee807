import { setTimeout as sleep } from "node:timers/promises";
import type { Replica, ReplicaStatus } from "@quorate/replica";
import { formatUrl } from "@quorate/services/values";
import { ExitCode } from "../../base/exit-code.ts";
import { StartRefusal } from "../../base/start-refusal.ts";
import type { StartOptions } from "../settings/options.ts";
import { type Caller, fetchMembers } from "./peer-client.ts";
import { readMemberToken } from "../security/member-token.ts";
import { memberFile } from "../metadata-files.ts";

const pollMs = 2_000;

/**
 * Throws a {@link StartRefusal} if the member that owns this store is running elsewhere. Two processes would vote as
 * one store, and each would appear to have lost the other's writes (R12, R19).
 */
export async function rejectCopiedDirectory(
  { dataDirectory, listen }: StartOptions,
  encryptionFor: Caller["encryptionFor"],
): Promise<void> {
  const membership = await memberFile.read(dataDirectory);
  // This process has bound that address, so no other node can be there.
  if (membership === undefined || membership.address === formatUrl(listen)) return;
  const { node, cluster, stores, address } = membership;
  const caller = { signal: new AbortController().signal, encryptionFor };
  const list = await fetchMembers(address, caller, await readMemberToken(dataDirectory));
  // If the address reaches this node through a proxy or an alias, the request fails, because it is not ready yet.
  if (list?.header?.clusterId !== cluster || list.header.member !== node) return;
  if (!list.members.some(({ name, storeId }) => name === node && stores.includes(storeId))) return;
  const message =
    `${node} is already running at ${address} with the same store as ${dataDirectory}, so one data directory is a copy. ` +
    "To move the member, stop it there first. To test a copy, start it on a network that cannot reach the cluster.";
  throw new StartRefusal(ExitCode.notHealthy, "STORE_MISMATCH", message);
}

/**
 * Throws a {@link StartRefusal} if the store has a cluster that this node created alone and never shared, while its flags
 * ask for another one. Ignoring them, as for any other member, would serve other data than the nodes that they name.
 */
export async function rejectIfFormedAlone(
  replica: Pick<Replica, "status">,
  { bootstrapMode, dataDirectory, token }: StartOptions,
  caller: Caller,
): Promise<void> {
  if (!hasFormedAlone(replica.status())) return;
  const { cluster } = replica.status();
  const refuse = (wanted: string): never => {
    const message =
      `${dataDirectory} contains cluster ${cluster}, which this node has created alone, but --${bootstrapMode.kind} ${wanted}.\n` +
      `To serve this data, remove --${bootstrapMode.kind}, and let other nodes join this one. Otherwise use an empty --data-dir.`;
    throw new StartRefusal(ExitCode.notHealthy, "STORE_MISMATCH", message);
  };
  if (bootstrapMode.kind === "initial-cluster" && bootstrapMode.members.length > 1)
    refuse(`lists ${bootstrapMode.members.map(({ node }) => node).join(", ")}`);
  if (bootstrapMode.kind !== "join") return;
  const lists = await Promise.all(bootstrapMode.urls.map((url) => fetchMembers(url, caller, token)));
  const other = lists.map((list) => list?.header?.clusterId).find((id) => Boolean(id) && id !== cluster);
  // A member may have been added meanwhile.
  if (other !== undefined && hasFormedAlone(replica.status())) refuse(`leads to cluster ${other}`);
}

/**
 * Repeats {@link rejectIfFormedAlone} until the cluster gains a member, because the nodes of `--join` may start later.
 * Rejects also when the signal is aborted.
 */
export async function watchJoinUrls(
  replica: Pick<Replica, "status">,
  options: StartOptions,
  caller: Caller,
): Promise<void> {
  while (options.bootstrapMode.kind === "join" && hasFormedAlone(replica.status())) {
    await sleep(pollMs, undefined, { signal: caller.signal });
    await rejectIfFormedAlone(replica, options, caller);
  }
}

/** The members of a restored cluster start after epoch 1. It keeps the flags of the cluster that it replaces. */
function hasFormedAlone({ stage, configuration }: ReplicaStatus): boolean {
  return stage.kind === "member" && (configuration?.since ?? configuration?.epoch) === 1;
}
