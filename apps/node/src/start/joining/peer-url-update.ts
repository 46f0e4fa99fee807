import { setTimeout as sleep } from "node:timers/promises";
import { type Member, type Stable, membersOf } from "@quorate/membership";
import { findMember } from "@quorate/membership/internal";
import { OperationError, type Replica } from "@quorate/replica";
import { type Occupants, locateMembers, planAddressUpdate } from "@quorate/replica/internal";
import { formatUrl, isSameUrl } from "@quorate/services/values";
import { readMemberToken } from "../security/member-token.ts";
import { type Bootstrap, listingStatusOf, nodeIdentityOf } from "./identity.ts";
import { type ListedUrl, type Locator, followMovedMembers } from "./moved-members.ts";
import { PeerRequestError, PeerClient, fetchMembers } from "./peer-client.ts";
import { replicaLimits } from "../settings/limits.ts";
import { type BootstrapMode, initialClusterUrlOf } from "../settings/bootstrap-mode.ts";
import { retryWithBackoff } from "./backoff.ts";

const retryMaxMs = 5_000;
/** The timeout of the change in a single-member cluster, which waits for no peer. */
const soleVoterTimeoutMs = 10_000;

/** How often a member compares its recorded address with the one that it last saw. */
const pollMs = 1_000;

/**
 * Keeps this member's address in the configuration correct (R44). Rejects when the signal is aborted, and never
 * resolves: a member that was down learns only later that its address was given to another one.
 */
export async function maintainPeerUrl(given: Bootstrap): Promise<never> {
  const { replica, options, signal } = given;
  // An aborted update restores one of these, and a member that was displaced while it was down is given one.
  const formerAddresses = new Set(recordedAddresses(replica));
  const bootstrap = { ...given, address: await chooseAddress(given) };
  for (let checked: string | undefined; ; await sleep(pollMs, undefined, { signal })) {
    const known = configuredAddress(replica);
    if (known === undefined || known === checked) continue;
    // At the start, --advertise-url also replaces an address that works.
    const isOverridden = checked === undefined && options.advertiseUrl !== undefined;
    // The peers may reach an address that an operator has set although this node does not, as behind NAT.
    const isOperatorsChoice =
      checked !== undefined && !formerAddresses.has(known) && findConflict(bootstrap) === undefined;
    checked = known;
    if (isOperatorsChoice) continue;
    if (isSameUrl(known, bootstrap.address) || (!isOverridden && (await reachesThisNode(known, bootstrap)))) continue;
    await updatePeerUrl(bootstrap, known);
    formerAddresses.add(known);
    checked = bootstrap.address;
  }
}

/** Returns the address to record. The flags may name one that is outdated. */
async function chooseAddress(bootstrap: Bootstrap): Promise<string> {
  const { replica, options, address } = bootstrap;
  const listed = options.advertiseUrl ?? initialClusterUrlOf(options.bootstrapMode, options.name);
  if (listed !== undefined && listed !== address && (await reachesThisNode(listed, bootstrap))) return listed;
  if (address === formatUrl(options.listen)) return address;
  const recorded = recordedAddresses(replica);
  if (!recorded.some((each) => isSameUrl(each, address)) || (await reachesThisNode(address, bootstrap))) return address;
  // Behind a wildcard listener or an unchanged list, only a probe shows that this node has another member's address.
  for (const url of recorded) if (await reachesThisNode(url, bootstrap)) return url;
  return address;
}

/** Another member coordinates the change, which verifies that this store is reachable at the new address. */
async function updatePeerUrl(bootstrap: Bootstrap, known: string): Promise<void> {
  const { options, address, signal, log } = bootstrap;
  log.info(
    { from: known, to: address },
    `the peer URL of ${options.name} has changed; updating the cluster membership`,
  );
  const logProblem = (problem: string): void =>
    log.warn(`cannot update the peer URL of ${options.name} yet (still ${known}), retrying: ${problem}`);
  await retryWithBackoff(retryMaxMs, signal, logProblem, async (report) => {
    const problem = await tryUpdateViaAnyPeer(bootstrap);
    if (problem !== undefined) report(`${problem}${describeConflict(bootstrap)}`);
    return problem === undefined;
  });
  signal.throwIfAborted();
  log.info({ address }, `updated the peer URL of ${options.name} in the cluster membership`);
}

/** Whether an address reaches this node, for example through a proxy that the flags do not mention. */
async function reachesThisNode(known: string, bootstrap: Bootstrap): Promise<boolean> {
  const { replica, options } = bootstrap;
  const { header } = (await fetchMembers(known, bootstrap, await readMemberToken(options.dataDirectory))) ?? {};
  return header?.member === options.name && header.clusterId === replica.status().cluster;
}

/** Returns the other member that is recorded at this node's address, if any. */
function findConflict({ replica, address }: Bootstrap): Member | undefined {
  const { configuration, store } = replica.status();
  return (
    configuration && membersOf(configuration).find((each) => isSameUrl(each.address, address) && each.store !== store)
  );
}

function describeConflict(bootstrap: Bootstrap): string {
  const other = findConflict(bootstrap);
  if (other === undefined) return "";
  return `. ${other.address} is recorded for ${other.node}; if this persists, give each of the two its own URL and start both, or remove ${other.node} if it is lost`;
}

function recordedAddresses(replica: Replica): readonly string[] {
  const { configuration } = replica.status();
  return configuration === undefined ? [] : membersOf(configuration).map(({ address }) => address);
}

function configuredAddress(replica: Replica): string | undefined {
  const { configuration, store } = replica.status();
  return configuration === undefined ? undefined : findMember(configuration, store)?.address;
}

/** Returns undefined once the configuration has the new address or no longer has this store, otherwise the error. */
async function tryUpdateViaAnyPeer(bootstrap: Bootstrap): Promise<string | undefined> {
  const { replica, options, address, signal } = bootstrap;
  const { configuration, store } = replica.status();
  const known = configuredAddress(replica);
  if (configuration === undefined || known === undefined || isSameUrl(known, address)) return undefined;
  const occupants = await locateMembers(replica, address, performance.now() + 2 * replicaLimits(options).roundMs);
  if (configuration.kind === "joint") return "a membership change is in progress";
  const others = configuration.members.filter((member) => member.store !== store);
  // A witness or a suspended voter cannot coordinate a change.
  if (others.every(({ role }) => role !== undefined))
    return await updateAsSoleVoter(bootstrap, configuration, occupants);
  const problems: string[] = [];
  // Another member may be at this one's old address. If all have moved, only the URLs in the flags are reachable.
  for (const url of new Set([
    ...others.map((member) => member.address),
    known,
    ...bootstrapUrlsOf(options.bootstrapMode).map((listed) => listed.address),
  ])) {
    if (isSameUrl(url, address)) continue;
    const peer = new PeerClient(url, bootstrap, await readMemberToken(options.dataDirectory));
    const problem = await tryUpdateViaPeer(peer, bootstrap, occupants);
    signal.throwIfAborted();
    if (problem === undefined) return undefined;
    problems.push(problem);
  }
  return problems.join("; ");
}

async function tryUpdateViaPeer(
  peer: PeerClient,
  bootstrap: Bootstrap,
  occupants: Occupants,
): Promise<string | undefined> {
  const { store, cluster } = bootstrap.replica.status();
  try {
    const list = await peer.members();
    const { header } = list;
    if (header === null || header.clusterId !== cluster)
      return `the peer belongs to another cluster, ${header?.clusterId}`;
    if (listingStatusOf(list, nodeIdentityOf(bootstrap)).kind !== "listed")
      return "the peer's member list does not contain this node's store";
    if (header.member === bootstrap.options.name) return "another member must confirm the new URL";
    const members = list.members.map(({ name, peerUrl, storeId }) => ({ name, address: peerUrl, store: storeId }));
    const target = planAddressUpdate(members, store, bootstrap.address, occupants);
    await peer.reconfigure(
      target.map(({ name, address }) => ({ name, peerUrl: address })),
      header.epoch,
    );
    return undefined;
  } catch (error) {
    if (error instanceof PeerRequestError) return error.message;
    throw error;
  }
}

/** The only voter of a cluster makes the change itself. */
async function updateAsSoleVoter(
  bootstrap: Bootstrap,
  { members, epoch }: Stable,
  occupants: Occupants,
): Promise<string | undefined> {
  const { replica, options, address } = bootstrap;
  const { store } = replica.status();
  const planned = planAddressUpdate(members, store, address, occupants);
  // A change needs every member. One that cannot reach them would wait, and meanwhile reject their own updates.
  const target = await followMovedMembers(
    planned,
    store,
    bootstrapUrlsOf(options.bootstrapMode),
    createLocator(bootstrap),
  );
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

function createLocator(bootstrap: Bootstrap): Locator {
  const { replica, options } = bootstrap;
  return {
    storeAt: async (url) => (await replica.probe(url, performance.now() + 2 * replicaLimits(options).roundMs))?.store,
    async advertisementAt(url) {
      const list = await fetchMembers(url, bootstrap, await readMemberToken(options.dataDirectory));
      const responder = list?.members.find(({ name }) => name === list.header?.member);
      return responder && { store: responder.storeId, url: list?.advertisedUrl || undefined };
    },
  };
}

function bootstrapUrlsOf(bootstrapMode: BootstrapMode): readonly ListedUrl[] {
  if (bootstrapMode.kind === "join") return bootstrapMode.urls.map((address) => ({ address }));
  return bootstrapMode.kind === "initial-cluster" ? bootstrapMode.members : [];
}
