import type { Logger } from "../base/log.ts";
import { becomeMember } from "./joining/bootstrap.ts";
import { followAddress } from "./joining/moved.ts";
import type { RunningNode } from "./open.ts";

/**
 * Makes an open node a member, as its word says, calls `joined`, and has its cluster follow where it is. Resolves when
 * there is nothing left to do, or when the node stops.
 */
export async function live(node: RunningNode, log: Logger, joined: () => void): Promise<void> {
  const { replica, options, address, encrypt, stopping } = node;
  const self = { replica, options, address, signal: stopping, encrypt, log };
  try {
    await becomeMember(self);
    const { cluster, store, configuration } = replica.status();
    log.info({ clusterId: cluster, storeId: store, epoch: configuration?.epoch }, "a member of the cluster");
    joined();
    await followAddress(self);
  } catch (error) {
    // A stop while waiting is no failure; the stop itself ends the node.
    if (!stopping.aborted) throw error;
  }
}
