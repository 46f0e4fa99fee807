import { OperationError, type ReplicaOptions, defaultReplicaLimits, openReplica } from "@quorate/replica";
import { createMemoryDisk, createMemoryStore } from "@quorate/replica/memory";
import { ExitCode } from "../../base/exit-code.ts";
import { StartRefusal } from "../../base/start-refusal.ts";
import type { StartOptions } from "../settings/options.ts";
import { initialAddress } from "./address.ts";
import { replacementCommands } from "./identity.ts";

// The node's part in keeping a member that lost its data directory from serving a second cluster (R56).

export type Founding = Pick<ReplicaOptions, "foundingWaitMs" | "restoresFrom">;

/** How long a node listens for the members of an existing cluster. None can know a port that the system picks. */
export function foundingWaitMsOf({ listen, advertiseUrl }: Pick<StartOptions, "listen" | "advertiseUrl">): number {
  return listen.port === 0 && advertiseUrl === undefined ? 0 : 2 * defaultReplicaLimits.watchMs;
}

/**
 * Listens for the members of an existing cluster before a restore, which creates its cluster without a replica. Returns
 * the error of a blank store at this address, if one of them calls.
 */
export async function findOtherCluster(
  options: Pick<ReplicaOptions, "node" | "address" | "transport" | "clock" | "random" | "foundingWaitMs">,
): Promise<OperationError | undefined> {
  const store = createMemoryStore(createMemoryDisk());
  const unused = { observe: () => {}, failpoint: () => Promise.resolve() };
  const listener = await openReplica({ ...options, ...unused, store, limits: defaultReplicaLimits });
  try {
    await listener.form();
    return undefined;
  } catch (error) {
    if (!isClaim(error)) throw error;
    return error;
  } finally {
    await listener.close();
  }
}

/** Converts the replica's report that another cluster expects a member here. Returns any other error unchanged. */
export function explainClaim(error: unknown, options: StartOptions): unknown {
  if (!isClaim(error)) return error;
  const { claimedBy, store, member = options.name, others, hasFormed } = error.metadata;
  const { name, dataDirectory } = options;
  const hasData = hasFormed === "true";
  const found = hasData
    ? `${dataDirectory} contains a second cluster, which this node has created in its place and no longer serves`
    : `${dataDirectory} does not contain it. No new cluster was created`;
  const self = { name, address: initialAddress(options) };
  const message = [
    `cluster ${claimedBy} has the member ${member} at this node's address, with store ${store}, but ${found}.`,
    `If that store was wiped or lost, ${hasData ? "move the data directory aside and " : ""}replace the member; it copies its data from the other members:`,
    ...replacementCommands(member, self, options, others || "URL"),
    "If no majority of the members is running, run `quorate doctor` instead.",
    hasData
      ? "To keep the data of the second cluster, save it with `quorate rescue`. To serve it here, stop all members of the first and restore it."
      : "If that cluster is obsolete, stop its members, and start this node again.",
  ].join("\n");
  return new StartRefusal(ExitCode.notHealthy, "STORE_MISMATCH", message, { cause: error });
}

function isClaim(error: unknown): error is OperationError {
  return error instanceof OperationError && "claimedBy" in error.metadata;
}
