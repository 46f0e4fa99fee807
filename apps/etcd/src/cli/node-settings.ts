import { inspectDataDirectory } from "../member/data-directory.ts";
import { type NodeSettings, type Peer, nodeNameOf, normalizePeerUrl, witnessZone } from "../member/settings.ts";
import { parseTlsPolicy } from "../server/tls-policy.ts";
import { rejectIf } from "./flag-values.ts";
import type { MemberFlags } from "./member-flags.ts";
import { advertisedUrlOf, defaultPeerUrl, externalUrlOf, initialPeersOf } from "./member-urls.ts";
import { isLoopback, isWildcard, logLevelOf } from "./serve-flags.ts";

/** Derives the settings of a member's node. Throws if the flags conflict, or the data directory is etcd's. */
export function nodeSettingsOf(flags: MemberFlags, warn: (message: string) => void): NodeSettings {
  const { namespace, zone, listenPeerUrls = [defaultPeerUrl], witness: isWitness = false } = flags;
  const { directory, hasStore, hasCluster } = inspectDataDirectory(flags.dataDir);
  const name = nodeNameOf(flags.name);
  if (name !== flags.name) warn(`--name is not a valid node name, so the quorate command shows this member as ${name}`);
  rejectIf(
    zone !== undefined && isWitness !== (zone === witnessZone),
    `--zone must be "${witnessZone}" on the witness and on no other member, got "${zone}"`,
  );
  const peers = initialPeersOf(flags);
  const url = advertisedUrlOf(flags);
  const listenUrl = listenPeerUrls.find((each) => normalizePeerUrl(each) === url) ?? externalUrlOf(flags);
  if (isWildcard(listenUrl) && isLoopback(url))
    warn(`advertising ${url}; set --initial-advertise-peer-urls before you add a member on another host`);
  if (listenPeerUrls.length > 1) warn(`a member has one peer URL; listening only on ${listenUrl}`);
  const tls = peerTlsOf(flags, listenUrl);
  rejectIf(
    flags.peerTrustedCaFile === undefined && !isLoopback(listenUrl) && flags.insecure !== true,
    `listening on ${listenUrl} requires --peer-trusted-ca-file (with an https:// URL, --peer-cert-file and --peer-key-file) ` +
      "or --insecure (ETCD_INSECURE=true); without it, anyone who can reach the port can act as a member",
  );
  const restartsAlone = hasStore && flags.initialClusterState === "existing" && peers.length <= 1;
  return {
    name,
    url,
    directory,
    dataDir: flags.dataDir,
    forcesNewCluster: flags.forceNewCluster === true,
    seeds: peers.map((peer) => peer.url).filter((other) => other !== url),
    namespace,
    listenUrl,
    isWitness,
    zone,
    initial: hasCluster || restartsAlone ? undefined : initialClusterOf(flags, url, peers),
    tls,
    token: flags.token,
    failoverTimeoutMs: flags.failoverTimeout,
    logLevel: logLevelOf(flags),
  };
}

function initialClusterOf(flags: MemberFlags, url: string, peers: readonly Peer[]): NodeSettings["initial"] {
  const { name, initialCluster, initialClusterState: state = "new", witness = false } = flags;
  const others = peers.filter((peer) => peer.url !== url);
  const isUnique = (field: keyof Peer): boolean => new Set(peers.map((peer) => peer[field])).size === peers.length;
  rejectIf(
    peers.length > 0 && !peers.some((peer) => peer.name === nodeNameOf(name) && peer.url === url),
    `--initial-cluster must include ${name}=${url} (--name and --initial-advertise-peer-urls), got ${initialCluster}`,
  );
  rejectIf(
    !isUnique("url") || (state === "new" && !isUnique("name")),
    `--initial-cluster must list each name and URL once, got ${initialCluster}`,
  );
  rejectIf(
    state === "existing" && others.length === 0,
    "--initial-cluster-state=existing requires the other members in --initial-cluster",
  );
  rejectIf(
    state === "new" && witness && others.length !== 2,
    `--witness requires two other members in --initial-cluster, got ${others.length}`,
  );
  return { state, others, hasList: peers.length > 0 };
}

function peerTlsOf(flags: MemberFlags, listenUrl: string): NodeSettings["tls"] {
  const { peerCertFile, peerKeyFile, peerTrustedCaFile, peerClientCertAuth, peerCertAllowedCn } = flags;
  const { minVersion, maxVersion, ciphers } = parseTlsPolicy(flags).protocol;
  // As in etcd, a certificate takes precedence.
  const peerAutoTls = flags.peerAutoTls === true && peerCertFile === undefined;
  const tls = { peerCertFile, peerKeyFile, peerTrustedCaFile, peerClientCertAuth, peerCertAllowedCn, peerAutoTls };
  rejectIf(
    flags.peerCrlFile !== undefined && peerTrustedCaFile === undefined,
    "--peer-crl-file requires --peer-trusted-ca-file",
  );
  if (listenUrl.startsWith("http:")) {
    rejectIf(
      Object.values(tls).some(Boolean),
      `peer TLS requires an https:// URL in --listen-peer-urls, got ${listenUrl}`,
    );
    return undefined;
  }
  const hasCa = peerTrustedCaFile !== undefined;
  rejectIf(
    !peerAutoTls && !(peerCertFile && peerKeyFile),
    `${listenUrl} requires --peer-cert-file and --peer-key-file, or --peer-auto-tls`,
  );
  rejectIf(peerAutoTls && hasCa, "--peer-trusted-ca-file cannot verify the certificates of --peer-auto-tls");
  rejectIf(
    !hasCa && Boolean(peerClientCertAuth || peerCertAllowedCn),
    "--peer-client-cert-auth and --peer-cert-allowed-cn require --peer-trusted-ca-file",
  );
  rejectIf(
    maxVersion === "TLSv1.2",
    "--tls-max-version must be TLS1.3, which members use among themselves, got TLS1.2",
  );
  return {
    ...tls,
    // The peer port also serves the native API, which bypasses etcd's roles.
    ...(hasCa && { trustedCaFile: peerTrustedCaFile, clientCertAuth: true, peerAdmission: peerAdmissionOf(flags) }),
    // A node cannot restrict the suites of TLS 1.2, so it does without that version.
    tlsMinVersion: minVersion === "TLSv1.3" || ciphers !== undefined ? "TLS1.3" : "TLS1.2",
  };
}

function peerAdmissionOf(flags: MemberFlags): NonNullable<NodeSettings["tls"]>["peerAdmission"] {
  const { peerCrlFile: crlFile, clientCrlFile, trustedCaFile: clientCaFile } = flags;
  const skips = flags.peerSkipClientSanVerification;
  return { crlFile, clientCrlFile, clientCaFile, ...(skips !== undefined && { addressCheck: skips ? "off" : "all" }) };
}
