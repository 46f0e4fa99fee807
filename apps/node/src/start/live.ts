import type { Logger } from "../base/log.ts";
import { becomeMember } from "./joining/bootstrap.ts";
import { followAddress } from "./joining/moved.ts";
import type { RunningNode } from "./open.ts";

/**
 * Bootstraps an open node, calls `joined`, and updates its peer URL in the cluster if that has changed. Resolves when
 * that is done or when the node stops.
 */
export async function live(node: RunningNode, log: Logger, joined: () => void): Promise<void> {
  const { replica, options, address, encrypt, stopping } = node;
  const self = { replica, options, address, signal: stopping, encrypt, log };
  try {
    await becomeMember(self);
    const { cluster, store, configuration } = replica.status();
    log.info({ clusterId: cluster, storeId: store, epoch: configuration?.epoch }, "running as a member of the cluster");
    joined();
    await followAddress(self);
  } catch (error) {
    // Stopping during the wait is not a failure.
    if (!stopping.aborted) throw error;
  }
}
