import type { BaseContext } from "../base/context.ts";
import { askOtherVoters, peerProtocol } from "../base/commands.ts";
import type { AuthContext } from "./context.ts";

const usersChanged = Uint8Array.of(peerProtocol.usersChanged);
/** A voter declines an announcement if it has just restarted, or if the network has reordered it. */
const retries = 2;

/**
 * Asks the other voters to reload the users, so that a change is in effect at all of them when it is acknowledged (R27).
 * A voter that does not respond in time learns of the change from its own health check.
 */
export async function announceUsersChange(node: BaseContext, deadline: number): Promise<void> {
  // The change is already committed, so a voter that is down must not make the request time out.
  const timeoutMs = Math.min(node.replica().relay.placement.windowMs, (deadline - node.clock.now()) / 2);
  await askOtherVoters(node, usersChanged, timeoutMs, retries);
}

/** Serves {@link announceUsersChange}. It starts a new read, because a pending one may have preceded the change. */
export async function serveUsersChange({ access }: Pick<AuthContext, "access">, deadline: number): Promise<Uint8Array> {
  await access.ask(deadline);
  return usersChanged;
}
