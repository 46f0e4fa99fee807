import { rolesLevel } from "@quorate/membership";
import { ExitCode } from "../../base/exit-code.ts";
import type { Logger } from "../../base/log.ts";
import { type NodeIdentity, listingStatusOf, storeMismatchError } from "./identity.ts";
import { PeerRequestError, type PeerClient, connectToPeer } from "./peer-client.ts";
import type { StartOptions } from "../settings/options.ts";
import { StartRefusal } from "../../base/start-refusal.ts";
import { backoff } from "./backoff.ts";
import { type Bootstrap, selfOf } from "./context.ts";

const retryMaxMs = 2_000;

/** Reasons that no retry can fix. */
const permanentReasons: ReadonlySet<string> = new Set(["INVALID_ARGUMENT", "CLUSTER_ID_MISMATCH", "NOT_GRPC"]);

/**
 * Sends a join request to each of the given nodes in turn, retrying until one succeeds. Rejects with a StartRefusal on
 * a permanent error.
 */
export async function joinCluster(bootstrap: Bootstrap, urls: readonly string[]): Promise<void> {
  const { options, signal, encrypt, log } = bootstrap;
  const peers = urls.map((url) => connectToPeer(url, signal, encrypt, options.token));
  const pause = backoff(retryMaxMs, signal);
  let lastLogged: string | undefined;
  try {
    await rejectSelfJoin(peers, urls, selfOf(bootstrap), options);
    for (;;) {
      for (const peer of peers) {
        const result = await tryJoin(peer, selfOf(bootstrap), options, log);
        if (result === "admitted") return;
        signal.throwIfAborted();
        // Log each distinct error once, not on every attempt.
        if (result !== lastLogged) log.info(`cannot join the cluster yet, retrying: ${result}`);
        lastLogged = result;
      }
      await pause();
    }
  } finally {
    for (const peer of peers) peer.close();
  }
}

/** A node that joins only through itself would wait forever. */
async function rejectSelfJoin(
  peers: readonly PeerClient[],
  urls: readonly string[],
  { name, store }: NodeIdentity,
  { bootstrapMode }: StartOptions,
): Promise<void> {
  const found = await Promise.allSettled(peers.map((peer) => peer.identify()));
  if (!found.every((each) => each.status === "fulfilled" && each.value.storeId === store)) return;
  const message = [
    `--${bootstrapMode.kind} ${urls.join(",")} points to ${name} itself, which is not in a cluster yet.`,
    "Pass the --listen-url of a running member, or create a new cluster with --form.",
  ].join("\n");
  throw new StartRefusal(ExitCode.usage, "INVALID_ARGUMENT", message);
}

/** Returns "admitted", or the reason why the node has not joined yet. */
async function tryJoin(peer: PeerClient, self: NodeIdentity, options: StartOptions, log: Logger): Promise<string> {
  try {
    const list = await peer.members();
    const listing = listingStatusOf(list, self);
    if (listing.kind === "other-store") throw storeMismatchError(list, listing.member, self, options);
    if (listing.kind === "listed") return "the membership change is being committed";
    const role = options.role === "witness" ? options.role : undefined;
    if (role !== undefined || options.zone !== undefined)
      await requireRolesLevel(peer, role ? "--role witness" : "--zone");
    await peer.addMember(
      self.name,
      self.address,
      ({ phase, keysDone, keysTotal }) => log.info({ phase, keysDone, keysTotal }, "joining the cluster"),
      role,
    );
    return "admitted";
  } catch (error) {
    if (!(error instanceof PeerRequestError)) throw error;
    if (error.reason !== undefined && permanentReasons.has(error.reason)) {
      throw new StartRefusal(ExitCode.error, error.reason, `${self.name} cannot join the cluster: ${error.message}`);
    }
    if (error.reason !== "UNAUTHENTICATED") return error.message;
    return `${error.message}; to join, set QUORATE_TOKEN_FILE to a file with an administrator's token`;
  }
}

async function requireRolesLevel(peer: PeerClient, flag: string): Promise<void> {
  const { level = rolesLevel } = await peer.identify();
  if (level >= rolesLevel) return;
  const requirement = `${flag} requires format level ${rolesLevel}, but the cluster has level ${Math.max(1, level)}`;
  throw new StartRefusal(
    ExitCode.error,
    "MEMBER_OUTDATED",
    `${requirement}; update all members, then run \`quorate upgrade\``,
  );
}
