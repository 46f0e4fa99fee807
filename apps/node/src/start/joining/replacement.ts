import { ExitCode } from "../../base/exit-code.ts";
import { readMemberToken } from "../security/member-token.ts";
import { type Bootstrap, listingStatusOf, nodeIdentityOf, storeMismatchError } from "./identity.ts";
import { PeerRequestError, PeerClient, createProgressLogger } from "./peer-client.ts";
import type { StartOptions } from "../settings/options.ts";
import { StartRefusal } from "../../base/start-refusal.ts";
import type { Membership } from "../metadata-files.ts";
import { recordReplacementId } from "../recovery/recovery.ts";
import { retryWithBackoff } from "./backoff.ts";

const retryMaxMs = 5_000;

type ReplaceResult = "replaced" | "unknown" | { readonly obstacle: string };

/**
 * Asks the other members to replace the damaged store of `lost` with the new one, and retries, because they may have no
 * quorum yet (R29). Rejects with a StartRefusal if the member was removed or has another store.
 */
export async function replaceDamagedStore(bootstrap: Bootstrap, lost: Membership): Promise<void> {
  const { options, signal, log } = bootstrap;
  // A member that was down when authentication was enabled has no token of its own.
  const token = (await readMemberToken(options.dataDirectory)) ?? options.token;
  const peers = lost.others.map((address) => new PeerClient(address, bootstrap, token));
  const logProblem = (problem: string): void => log.warn(`cannot replace the damaged store yet, retrying: ${problem}`);
  await retryWithBackoff(retryMaxMs, signal, logProblem, async (report) => {
    const results: ReplaceResult[] = [];
    for (const peer of peers) {
      const result = await tryReplace(peer, lost, bootstrap);
      if (result === "replaced") return true;
      signal.throwIfAborted();
      results.push(result);
    }
    // One peer may be lagging. If a majority does not list this member, it was removed.
    if (results.filter((result) => result === "unknown").length > results.length / 2)
      throw removedMemberError(lost, options);
    const obstacles = results.flatMap((result) => (typeof result === "object" ? [result.obstacle] : []));
    report([...new Set(obstacles)].join("; "));
    return false;
  });
}

async function tryReplace(peer: PeerClient, lost: Membership, bootstrap: Bootstrap): Promise<ReplaceResult> {
  const { options, log } = bootstrap;
  const self = nodeIdentityOf(bootstrap);
  try {
    const list = await peer.members();
    if (list.header?.clusterId !== lost.cluster) {
      return { obstacle: `the peer belongs to cluster ${list.header?.clusterId}, not ${lost.cluster}` };
    }
    const listing = listingStatusOf(list, self);
    if (listing.kind === "unknown") return "unknown";
    if (listing.kind === "listed") return { obstacle: "the membership change is being committed" };
    if (!lost.stores.includes(listing.member.storeId)) throw storeMismatchError(list, listing.member, self, options);
    await recordReplacementId(options.dataDirectory, self.store);
    await peer.replace(self.name, self.address, createProgressLogger(log, "replacing the damaged store"));
    return "replaced";
  } catch (error) {
    if (!(error instanceof PeerRequestError)) throw error;
    return { obstacle: error.message };
  }
}

function removedMemberError(lost: Membership, { name, dataDirectory }: StartOptions): StartRefusal {
  const message =
    `${name} was removed from its cluster ${lost.cluster}, and its store was damaged (store ${lost.stores[0]}). ` +
    `To join again, start it with an empty --data-dir; ${dataDirectory} can be deleted.`;
  return new StartRefusal(ExitCode.notHealthy, "NOT_A_MEMBER", message);
}
