import { ExitCode } from "../../base/exit-code.ts";
import { readMemberToken } from "../security/member-token.ts";
import type { Logger } from "../../base/log.ts";
import { type Self, standingIn, storeMismatch } from "./identity.ts";
import { PeerRequestError, type PeerClient, peerClientAt } from "./peer-client.ts";
import type { StartOptions } from "../settings/options.ts";
import { StartRefusal } from "../../base/start-refusal.ts";
import type { Membership } from "../member-note.ts";
import { noteSuccessor } from "../recovery/recovery.ts";
import { backoff } from "./backoff.ts";
import { type Bootstrap, selfOf } from "./context.ts";

const retryMaxMs = 5_000;

type Answer = "replaced" | "unknown" | { readonly obstacle: string };

/**
 * Asks the other members to replace the damaged store of `lost` with the new one, and retries, because they may have no
 * quorum yet (R29). Rejects with a StartRefusal if the member was removed or has another store.
 */
export async function seekReplacement(bootstrap: Bootstrap, lost: Membership): Promise<void> {
  const { options, signal, encrypt, log } = bootstrap;
  // A member that was down when authentication was enabled has no token of its own.
  const pass = (await readMemberToken(options.dataDirectory)) ?? options.token;
  const peers = lost.others.map((address) => peerClientAt(address, signal, encrypt, pass));
  const pause = backoff(retryMaxMs, signal);
  let said: string | undefined;
  try {
    for (;;) {
      const answers: Answer[] = [];
      for (const peer of peers) {
        const answer = await askOnce(peer, lost, selfOf(bootstrap), options, log);
        if (answer === "replaced") return;
        signal.throwIfAborted();
        answers.push(answer);
      }
      // One peer may be lagging. If a majority does not list this member, it was removed.
      if (answers.filter((answer) => answer === "unknown").length > answers.length / 2) throw removed(lost, options);
      const obstacles = answers.flatMap((answer) => (typeof answer === "object" ? [answer.obstacle] : []));
      const why = [...new Set(obstacles)].join("; ");
      // Log each distinct error once, not on every attempt.
      if (why !== said) log.warn(`cannot replace the damaged store yet, retrying: ${why}`);
      said = why;
      await pause();
    }
  } finally {
    for (const peer of peers) peer.close();
  }
}

async function askOnce(
  peer: PeerClient,
  lost: Membership,
  self: Self,
  options: StartOptions,
  log: Logger,
): Promise<Answer> {
  try {
    const list = await peer.members();
    if (list.header?.clusterId !== lost.cluster) {
      return { obstacle: `the peer belongs to cluster ${list.header?.clusterId}, not ${lost.cluster}` };
    }
    const standing = standingIn(list, self);
    if (standing.kind === "unknown") return "unknown";
    if (standing.kind === "listed") return { obstacle: "the membership change is being committed" };
    if (!lost.stores.includes(standing.member.storeId)) throw storeMismatch(list, standing.member, self, options);
    await noteSuccessor(options.dataDirectory, self.store);
    await peer.replace(self.name, self.address, ({ phase, keysDone, keysTotal }) =>
      log.info({ phase, keysDone, keysTotal }, "replacing the damaged store"),
    );
    return "replaced";
  } catch (error) {
    if (!(error instanceof PeerRequestError)) throw error;
    return { obstacle: error.message };
  }
}

function removed(lost: Membership, { name, dataDirectory }: StartOptions): StartRefusal {
  const message =
    `${name} was removed from its cluster ${lost.cluster}, and its store was damaged (store ${lost.stores[0]}). ` +
    `To join again, start it with an empty --data-dir; ${dataDirectory} can be deleted.`;
  return new StartRefusal(ExitCode.notHealthy, "NOT_A_MEMBER", message);
}
