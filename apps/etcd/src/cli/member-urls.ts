import { inspectDataDirectory, readPeerUrls } from "../member/data-directory.ts";
import { type Peer, nodeNameOf, normalizePeerUrl } from "../member/settings.ts";
import { UsageError, parseList } from "./flag-values.ts";
import type { MemberFlags } from "./member-flags.ts";
import { isLoopback, isWildcard } from "./serve-flags.ts";

export const defaultPeerUrl = "http://localhost:2380";

/** The URL at which the other members reach this one. Throws a {@link UsageError} if there is none. */
export function advertisedUrlOf(flags: MemberFlags): string {
  const listed = listedPeersOf(flags);
  const own = listed.find(({ name }) => name === nodeNameOf(flags.name));
  const given = flags.initialAdvertisePeerUrls ?? own?.url ?? externalUrlOf(flags);
  if (isWildcard(given)) {
    // A member that has peers must not move to a loopback address. As in etcd, it keeps its stored URL.
    const stored = readPeerUrls(inspectDataDirectory(flags.dataDir).directory);
    if (stored !== undefined && stored.others.length > 0) return stored.address;
  }
  const url = normalizePeerUrl(listed.every((peer) => isLocal(peer.url)) ? replaceWildcard(given) : given);
  if (url !== undefined) return url;
  throw new UsageError(`--initial-advertise-peer-urls must be one URL that other members can reach, got ${given}`);
}

/** The peer URL to listen on, unless one of several is the advertised URL. */
export function externalUrlOf({ listenPeerUrls = [] }: MemberFlags): string {
  return listenPeerUrls.find((url) => !isLoopback(url)) ?? listenPeerUrls[0] ?? defaultPeerUrl;
}

/** The nodes in `--initial-cluster`. Throws a {@link UsageError} if it is malformed. */
export function initialPeersOf(flags: MemberFlags): readonly Peer[] {
  return listedPeersOf(flags).map(({ name, url }) => ({ name, url: normalizePeerUrl(replaceWildcard(url)) as string }));
}

/** The client URL to which other members forward writes. etcd's configurations often list a local one first. */
export function forwardingUrlOf(clientUrls: readonly string[], peerUrl: string): string {
  const url = clientUrls.find((each) => !isLocal(each)) ?? clientUrls.find(isWildcard) ?? clientUrls[0];
  return replaceWildcard(url as string, new URL(peerUrl).hostname);
}

function listedPeersOf({ initialCluster = "" }: MemberFlags): readonly Peer[] {
  return parseList(initialCluster).map((text) => {
    const [, name = "", url = ""] = /^([^=]*)=(.*)$/.exec(text) ?? [];
    if (normalizePeerUrl(replaceWildcard(url)) === undefined)
      throw new UsageError(`--initial-cluster must list NAME=http(s)://HOST:PORT, got "${text}"`);
    // `etcdctl member add` prints other unstarted members without a name.
    return { name: name && nodeNameOf(name), url };
  });
}

function isLocal(url: string): boolean {
  return isLoopback(url) || isWildcard(url);
}

/** A connection to a wildcard address reaches the local host, which is why etcd can advertise one. */
function replaceWildcard(url: string, host = "127.0.0.1"): string {
  return isWildcard(url) ? url.replace(/(?<=\/\/).*(?=:\d+\/?$)/, host) : url;
}
