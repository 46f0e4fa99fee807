import { setTimeout as sleep } from "node:timers/promises";
import { memberWith } from "@quorate/membership";
import { OperationError, type Replica } from "@quorate/replica";
import type { Encrypt } from "@quorate/transport-grpc";
import { passIn } from "../security/member-token.ts";
import type { Logger } from "../../base/log.ts";
import { standingIn } from "./identity.ts";
import { PeerRequestError, type PeerClient, peerClientAt } from "./peer-client.ts";
import type { StartOptions } from "../settings/options.ts";
import type { BootstrapMode } from "../settings/bootstrap-mode.ts";

const retryMinMs = 250;
const retryMaxMs = 5_000;
/** The timeout of the change in a single-member cluster, which waits for no peer. */
const aloneMs = 10_000;

export interface Moved {
  readonly replica: Replica;
  readonly options: StartOptions;
  /** The advertised URL of this node. */
  readonly address: string;
  readonly signal: AbortSignal;
  readonly encrypt: Encrypt | undefined;
  readonly log: Logger;
}

/**
 * Updates the configuration after a member was started at a new address. Another member coordinates the change, which
 * verifies that this store is reachable there. Resolves when the configuration is up to date.
 */
export async function followAddress(moved: Moved): Promise<void> {
  const { replica, options, address, signal, log } = moved;
  const known = knownAddress(replica);
  if (known === undefined || known === address || (await leadsHere(known, moved))) return;
  log.info(
    { from: known, to: address },
    `the peer URL of ${options.name} has changed; updating the cluster membership`,
  );
  const peers = new Map<string, PeerClient>();
  let said: string | undefined;
  try {
    for (let attempt = 0; ; attempt++) {
      const obstacle = await askAll(moved, peers);
      signal.throwIfAborted();
      if (obstacle === undefined) {
        log.info({ address }, `updated the peer URL of ${options.name} in the cluster membership`);
        return;
      }
      // Log each distinct error once, not on every attempt.
      if (obstacle !== said)
        log.warn(`cannot update the peer URL of ${options.name} yet (still ${known}), retrying: ${obstacle}`);
      said = obstacle;
      const delayMs = Math.min(retryMaxMs, retryMinMs * 2 ** Math.min(attempt, 8));
      await sleep(delayMs * (0.75 + Math.random() / 2), undefined, { signal });
    }
  } finally {
    for (const peer of peers.values()) peer.close();
  }
}

/**
 * Whether the configured address still reaches this node, for example through a proxy that the flags do not mention.
 */
async function leadsHere(known: string, { replica, options, signal, encrypt }: Moved): Promise<boolean> {
  if (options.advertiseUrl !== undefined) return false;
  // Dial with the configured scheme only: an `http://` address is stale if this node now requires TLS there.
  const peer = peerClientAt(
    known,
    signal,
    known.startsWith("https:") ? encrypt : undefined,
    await passIn(options.dataDirectory),
  );
  try {
    const { header } = await peer.members();
    return header?.clusterId === replica.status().cluster && header?.member === options.name;
  } catch (error) {
    if (error instanceof PeerRequestError) return false;
    throw error;
  } finally {
    peer.close();
  }
}

function knownAddress(replica: Replica): string | undefined {
  const { configuration, store } = replica.status();
  return configuration === undefined ? undefined : memberWith(configuration, store)?.address;
}

/** Returns undefined once the configuration has the new address or no longer has this store, otherwise the error. */
async function askAll(moved: Moved, peers: Map<string, PeerClient>): Promise<string | undefined> {
  const { replica, options, address, signal, encrypt } = moved;
  const { configuration, store } = replica.status();
  const known = knownAddress(replica);
  if (configuration === undefined || known === undefined || known === address) return undefined;
  if (configuration.kind === "joint") return "a membership change is in progress";
  const others = configuration.members.filter((member) => member.store !== store);
  if (others.length === 0) return await moveAlone(moved);
  const obstacles: string[] = [];
  // If all members have moved, only the URLs on the command line are reachable.
  for (const url of new Set([...others.map((member) => member.address), ...urlsIn(options.word)])) {
    if (url === address) continue;
    const peer = peers.get(url) ?? peerClientAt(url, signal, encrypt, await passIn(options.dataDirectory));
    peers.set(url, peer);
    const obstacle = await askOnce(peer, moved);
    signal.throwIfAborted();
    if (obstacle === undefined) return undefined;
    obstacles.push(obstacle);
  }
  return obstacles.join("; ");
}

async function askOnce(peer: PeerClient, { replica, options, address }: Moved): Promise<string | undefined> {
  const { store, cluster } = replica.status();
  const self = { name: options.name, store, address };
  try {
    const list = await peer.members();
    const { header } = list;
    if (header === null || header.clusterId !== cluster)
      return `the peer belongs to another cluster, ${header?.clusterId}`;
    if (standingIn(list, self).kind !== "listed") return "the peer's member list does not contain this node's store";
    const members = list.members.map(({ name, peerUrl, storeId }) => ({
      name,
      peerUrl: storeId === store ? address : peerUrl,
    }));
    await peer.reconfigure(members, header.epoch);
    return undefined;
  } catch (error) {
    if (error instanceof PeerRequestError) return error.message;
    throw error;
  }
}

/** The only member of a cluster makes the change itself. */
async function moveAlone({ replica, options, address }: Moved): Promise<string | undefined> {
  const target = [{ node: replica.status().node, address }];
  const request = { target, replace: [], expectedEpoch: undefined, dryRun: false };
  try {
    await replica.reconfigure(
      request,
      () => undefined,
      performance.now() + Math.max(aloneMs, options.requestTimeoutMs),
    );
    return undefined;
  } catch (error) {
    if (error instanceof OperationError) return error.message;
    throw error;
  }
}

function urlsIn(word: BootstrapMode): readonly string[] {
  if (word.kind === "join") return word.urls;
  return word.kind === "initial-cluster" ? word.members.map((member) => member.address) : [];
}
