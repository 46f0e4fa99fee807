import { setTimeout as sleep } from "node:timers/promises";
import type { Target } from "@quorate/membership";
import { type Bootstrap, nodeIdentityOf } from "./context.ts";
import { listingStatusOf } from "./identity.ts";
import { type PeerClient, PeerRequestError } from "./peer-client.ts";

const pollMs = 1_000;

/**
 * Warns once if the cluster of `--initial-cluster` already runs without this node, as after its replacement. The node
 * keeps waiting, so that the command in the warning adds it without a restart.
 */
export async function warnIfFormedWithout(
  peers: readonly PeerClient[],
  others: readonly Target[],
  bootstrap: Bootstrap,
): Promise<void> {
  const { options, address, replica, signal, log } = bootstrap;
  for (;;) {
    const listings = await Promise.all(peers.map((peer) => checkMemberList(peer, bootstrap)));
    const urls = others.filter((_, index) => listings[index] !== undefined).map((other) => other.address);
    if (urls.length > 0 && replica.status().stage.kind === "blank") {
      const { name } = options;
      const target = `--peer-urls ${address} --endpoints ${urls.join(",")}`;
      const replaceHint = listings.includes("absent")
        ? ""
        : `, or \`quorate member replace ${name} ${name} ${target}\` if it is still listed`;
      log.warn(
        `the cluster of --initial-cluster is already running without this store; to add ${name} as a voter, run ` +
          `\`quorate member add ${name} ${target}\`${replaceHint}. To make it a standby, restart it with ` +
          `--role standby --join ${urls.join(",")} instead of --initial-cluster`,
      );
      return;
    }
    await sleep(pollMs, undefined, { signal });
  }
}

/**
 * Returns "absent" if the peer's running cluster does not list this node, and "hidden" if its member list requires
 * authentication. Returns undefined otherwise.
 */
async function checkMemberList(peer: PeerClient, bootstrap: Bootstrap): Promise<"absent" | "hidden" | undefined> {
  try {
    if ((await peer.identify()).stage !== "member") return undefined;
    return listingStatusOf(await peer.members(), nodeIdentityOf(bootstrap)).kind === "unknown" ? "absent" : undefined;
  } catch (error) {
    if (!(error instanceof PeerRequestError)) throw error;
    // Authentication can only be enabled after the bootstrap.
    return error.reason === "UNAUTHENTICATED" ? "hidden" : undefined;
  }
}
