import { setTimeout as sleep } from "node:timers/promises";
import type { Replica, ReplicaStatus } from "@quorate/replica";
import { ExitCode } from "../../base/exit-code.ts";
import { StartRefusal } from "../../base/start-refusal.ts";
import type { StartOptions } from "../settings/options.ts";
import { type Caller, fetchMembers } from "./peer-client.ts";

const pollMs = 2_000;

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
