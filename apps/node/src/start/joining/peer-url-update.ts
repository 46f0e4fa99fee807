import { type Stable, findMember } from "@quorate/membership";
import { OperationError, type Replica } from "@quorate/replica";
import { readMemberToken } from "../security/member-token.ts";
import { listingStatusOf } from "./identity.ts";
import { PeerRequestError, type PeerClient, fetchMembers, connectToPeer } from "./peer-client.ts";
import type { BootstrapMode } from "../settings/bootstrap-mode.ts";
import { retryWithBackoff } from "./backoff.ts";
import { type Bootstrap, nodeIdentityOf } from "./context.ts";

const retryMaxMs = 5_000;
/** The timeout of the change in a single-member cluster, which waits for no peer. */
const soleVoterTimeoutMs = 10_000;

/**
 * Updates the configuration after a member was started at a new address. Another member coordinates the change, which
 * verifies that this store is reachable there. Resolves when the configuration is up to date.
 */
export async function updatePeerUrlIfChanged(bootstrap: Bootstrap): Promise<void> {
  const { replica, options, address, signal, log } = bootstrap;
  const known = configuredAddress(replica);
  if (known === undefined || known === address || (await reachesThisNode(known, bootstrap))) return;
  log.info(
    { from: known, to: address },
    `the peer URL of ${options.name} has changed; updating the cluster membership`,
  );
  const peers = new Map<string, PeerClient>();
  const logProblem = (problem: string): void =>
    log.warn(`cannot update the peer URL of ${options.name} yet (still ${known}), retrying: ${problem}`);
  try {
    await retryWithBackoff(retryMaxMs, signal, logProblem, async (report) => {
      const problem = await tryUpdateViaAnyPeer(bootstrap, peers);
      if (problem !== undefined) report(problem);
      return problem === undefined;
    });
    signal.throwIfAborted();
    log.info({ address }, `updated the peer URL of ${options.name} in the cluster membership`);
  } finally {
    for (const peer of peers.values()) peer.close();
  }
}

/**
 * Whether the configured address still reaches this node, for example through a proxy that the flags do not mention.
 */
async function reachesThisNode(known: string, { replica, options, signal, encrypt }: Bootstrap): Promise<boolean> {
  if (options.advertiseUrl !== undefined) return false;
  const { header } = (await fetchMembers(known, signal, encrypt, await readMemberToken(options.dataDirectory))) ?? {};
  return header?.member === options.name && header.clusterId === replica.status().cluster;
}

function configuredAddress(replica: Replica): string | undefined {
  const { configuration, store } = replica.status();
  return configuration === undefined ? undefined : findMember(configuration, store)?.address;
}

/** Returns undefined once the configuration has the new address or no longer has this store, otherwise the error. */
async function tryUpdateViaAnyPeer(bootstrap: Bootstrap, peers: Map<string, PeerClient>): Promise<string | undefined> {
  const { replica, options, address, signal, encrypt } = bootstrap;
  const { configuration, store } = replica.status();
  const known = configuredAddress(replica);
  if (configuration === undefined || known === undefined || known === address) return undefined;
  if (configuration.kind === "joint") return "a membership change is in progress";
  const others = configuration.members.filter((member) => member.store !== store);
  // A witness or a suspended voter cannot coordinate a change.
  if (others.every(({ role }) => role !== undefined)) return await updateAsSoleVoter(bootstrap, configuration);
  const problems: string[] = [];
  // If all members have moved, only the URLs on the command line are reachable.
  for (const url of new Set([...others.map((member) => member.address), ...bootstrapUrlsOf(options.bootstrapMode)])) {
    if (url === address) continue;
    const peer = peers.get(url) ?? connectToPeer(url, signal, encrypt, await readMemberToken(options.dataDirectory));
    peers.set(url, peer);
    const problem = await tryUpdateViaPeer(peer, bootstrap);
    signal.throwIfAborted();
    if (problem === undefined) return undefined;
    problems.push(problem);
  }
  return problems.join("; ");
}

async function tryUpdateViaPeer(peer: PeerClient, bootstrap: Bootstrap): Promise<string | undefined> {
  const { store, cluster } = bootstrap.replica.status();
  try {
    const list = await peer.members();
    const { header } = list;
    if (header === null || header.clusterId !== cluster)
      return `the peer belongs to another cluster, ${header?.clusterId}`;
    if (listingStatusOf(list, nodeIdentityOf(bootstrap)).kind !== "listed")
      return "the peer's member list does not contain this node's store";
    const members = list.members.map(({ name, peerUrl, storeId }) => ({
      name,
      peerUrl: storeId === store ? bootstrap.address : peerUrl,
    }));
    await peer.reconfigure(members, header.epoch);
    return undefined;
  } catch (error) {
    if (error instanceof PeerRequestError) return error.message;
    throw error;
  }
}

/** The only voter of a cluster makes the change itself. */
async function updateAsSoleVoter(
  { replica, options, address }: Bootstrap,
  { members, epoch }: Stable,
): Promise<string | undefined> {
  const { store } = replica.status();
  const target = members.map((member) => (member.store === store ? { ...member, address } : member));
  const request = { target, replace: [], expectedEpoch: epoch, dryRun: false };
  const deadline = performance.now() + Math.max(soleVoterTimeoutMs, options.requestTimeoutMs);
  try {
    await replica.reconfigure(request, () => undefined, deadline);
    return undefined;
  } catch (error) {
    if (error instanceof OperationError) return error.message;
    throw error;
  }
}

function bootstrapUrlsOf(bootstrapMode: BootstrapMode): readonly string[] {
  if (bootstrapMode.kind === "join") return bootstrapMode.urls;
  return bootstrapMode.kind === "initial-cluster" ? bootstrapMode.members.map((member) => member.address) : [];
}
