import { setTimeout as sleep } from "node:timers/promises";
import type { NodeId } from "@quorate/membership";
import type { Logger } from "../../base/log.ts";
import { PeerRequestError, type PeerClient } from "./peer-client.ts";

const pollMs = 1_000;

/** Logs the unreachable nodes of a list whenever that set changes. Runs until the signal is aborted. */
export async function logUnreachable(
  listed: readonly (readonly [node: NodeId, peer: Pick<PeerClient, "members">])[],
  { signal, log }: { readonly signal: AbortSignal; readonly log: Logger },
): Promise<never> {
  let lastLogged = "";
  for (;;) {
    const absent = (await Promise.all(listed.map(([node, peer]) => probeReachability(node, peer)))).flat();
    signal.throwIfAborted();
    const names = absent.map(({ node }) => node).join(", ");
    if (names !== lastLogged && names !== "")
      log.info({ because: absent.map(({ reason }) => reason) }, `waiting for ${names} to start`);
    lastLogged = names;
    await sleep(pollMs, undefined, { signal });
  }
}

async function probeReachability(
  node: NodeId,
  peer: Pick<PeerClient, "members">,
): Promise<{ readonly node: NodeId; readonly reason: string }[]> {
  try {
    await peer.members();
  } catch (error) {
    // An error with a reason code came from the node itself, so the node is running but has not joined a cluster yet.
    if (error instanceof PeerRequestError && (error.reason === undefined || error.reason === "NOT_GRPC")) {
      return [{ node, reason: error.message }];
    }
  }
  return [];
}
