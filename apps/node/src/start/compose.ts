import { hostname } from "node:os";
import { membersOf } from "@quorate/membership";
import { http2Transport } from "@quorate/client/local";
import type { Replica, ReplicaStatus } from "@quorate/replica";
import type { ProposerId, StoreId } from "@quorate/synod";
import { type GrpcTransport, type PeerIdentity, createGrpcTransport, peerServerOptions } from "@quorate/transport-grpc";
import { pageFolder } from "@quorate/visualizer";
import type { HttpServer, createHttpServer } from "../http/server.ts";
import type { OriginOptions } from "../http/origin-checks.ts";
import { startAuth } from "./security/start-auth.ts";
import { listenersOf } from "./security/guard.ts";
import { PeerSecurity } from "./security/peer-security.ts";
import { describeCertificates } from "../diagnostics/certificates.ts";
import {
  type HostDiagnostics,
  type Services,
  type ServicesOptions,
  createServices,
  currentHealth,
  monitorHealth,
} from "@quorate/services/internal";
import { formatUrl, isWildcard, parseListenUrl } from "@quorate/services/values";
import { encodeBackup } from "../backup/encode.ts";
import { measureStore } from "../base/store-size.ts";
import { createHostExaminer } from "../diagnostics/host.ts";
import { describeTrust } from "../diagnostics/security.ts";
import { createRotatingLookup } from "../net/addresses.ts";
import { ConnectionLimiter } from "../net/connection-limiter.ts";
import { FailoverReporter } from "../telemetry/failover-reporter.ts";
import { type Metrics, createMetrics } from "../telemetry/metrics.ts";
import { PeerMonitor } from "../telemetry/peer-monitor.ts";
import { SlowLog } from "../telemetry/slow-log.ts";
import type { ProcessLogger } from "../base/log.ts";
import { type GrpcServer, createGrpcServer } from "../grpc/server.ts";
import { packageVersion } from "../base/version.ts";
import type { Certificates } from "../net/tls/certificates.ts";
import { createPeerEncrypter, createStartupEncryption, proxyEncryption } from "../net/tls/dial.ts";
import { peerVerificationMode } from "../net/tls/settings.ts";
import { createRequestDecoder } from "../http/proxied-requests.ts";
import { allRoutes } from "../http/routes/all.ts";
import { announceDeparture } from "./standby/depart.ts";
import { ShutdownController } from "./shutdown-controller.ts";
import type { Host } from "./host.ts";
import { needsSandbox, nodeMemoryPlan, connectionLimits, transportLimits } from "./settings/limits.ts";
import type { StartOptions } from "./settings/options.ts";
import { systemRandom } from "@quorate/transport-grpc/system";
import type { Caller } from "./joining/peer-client.ts";

/** The components of a node around its replica. They return NOT_READY until the replica is attached. */
export interface NodeComponents {
  readonly metrics: Metrics;
  readonly slow: SlowLog;
  readonly transport: GrpcTransport;
  readonly grpc: GrpcServer;
  readonly http: HttpServer;
  readonly exits: ShutdownController;
  readonly certificates: Certificates;
  readonly peerSecurity: PeerSecurity;
  /** For requests to other nodes during startup. They are cancelled when the node begins to stop. */
  readonly caller: Caller;
  /** The dependencies that all services share. */
  readonly node: Services;
  /** Explains why a node's URL is unreachable; resolves with an empty string if the cause is unknown. */
  readonly diagnose: (url: string) => Promise<string>;
  /** Presents the replica's identity to peers, which connect as soon as it is open. */
  readonly identifyAs: (replica: Replica) => void;
  attachReplica(replica: Replica): void;
}

/** The dependencies that are created before the components. */
export interface NodeDependencies
  extends Pick<
    ServicesOptions,
    "machines" | "machineSource" | "deployment" | "isSoleCode" | "recordsHistory" | "failureLog" | "clock" | "tracing"
  > {
  readonly createHttp: typeof createHttpServer;
  readonly log: ProcessLogger;
  readonly host: Host;
  readonly certificates: Certificates;
}

/** The connections over which this node calls the voters while it is not one. */
function createRelayTransport(options: StartOptions, certificates: Certificates): ReturnType<typeof http2Transport> {
  const { relayWindowBytes } = nodeMemoryPlan(options);
  return http2Transport(proxyEncryption(certificates), createRotatingLookup(), relayWindowBytes);
}

/** Wires the components together, without listening yet. */
export function composeNode(
  options: StartOptions,
  { host, certificates, createHttp, ...given }: NodeDependencies,
): NodeComponents {
  const { clock, log } = given;
  let replica: Replica | undefined;
  const status = () => replica?.status();
  const peers = new PeerMonitor(status, log);
  const sources = { peers, status, certificates };
  const verified = peerVerificationMode(options.listen.secure === true ? certificates.settings : undefined);
  const network = createRelayTransport(options, certificates);
  const node: Services = createServices({
    ...given,
    ...serviceOptionsOf(options),
    connect: (url) => network.connect(url),
    peerKeys: () => peerSecurity.authenticator.credential(),
    hasPeerCa: verified !== "nothing",
    host: createHostDiagnostics(options, sources),
    onHealth: (serving) => grpc.setHealth(serving ? "SERVING" : "NOT_SERVING"),
  });
  node.access.listeners = listenersOf(options);
  const metrics = createNodeMetrics(node, options, sources);
  const peerSecurity: PeerSecurity = new PeerSecurity(node, {
    directory: options.dataDirectory,
    certificates,
    status,
    verified,
    reauthenticate: () => transport.reauthenticate(),
  });
  const { identity, identifyAs } = createIdentityProvider(options.name);
  const limits = transportLimits(node.gate.plan);
  const transport: GrpcTransport = createGrpcTransport({
    authentication: peerSecurity.authenticator,
    encrypt: createPeerEncrypter(certificates),
    identity,
    clock,
    random: systemRandom,
    limits,
    onEvent: (event) => peers.observe(event),
  });
  const limiter = new ConnectionLimiter(connectionLimits(node.gate.plan), log);
  const [atGrpc, atHttp] = [options.listen, options.listenHttp].map((url) => url?.secure && certificates);
  const operator = { metrics, draining: () => node.health.stopped };
  const [peerOptions, receiveHttp] = [peerServerOptions(limits), createRequestDecoder(allRoutes(operator))];
  const grpc: GrpcServer = createGrpcServer(node, transport.service(), limiter, peerOptions, atGrpc, receiveHttp);
  const httpOptions = { ...operator, pageFolder, limiter, certificates: atHttp, ...originOptionsOf(options) };
  const http = createHttp(node, httpOptions);
  const close = async (): Promise<void> => {
    node.relay.close();
    await Promise.all([transport.close(), peerSecurity.close()]);
  };
  const stoppable = { ...node, host, log, replica: () => replica, transport: { close }, grpc, http, limiter };
  const departing = { grpc, host, dataDirectory: options.dataDirectory };
  const exits = new ShutdownController({
    ...stoppable,
    depart: (isLeaving) => announceDeparture(node, departing, isLeaving),
  });
  const attachReplica = (opened: Replica): void => {
    replica = opened;
    peers.onStoreOpened();
    node.start(opened);
    monitorHealth(node, exits.stopping);
    startAuth(node, options.dataDirectory);
    peerSecurity.refresh();
  };
  const slow = new SlowLog({ slowMs: options.slowMs, clock, log, status });
  const parts = { metrics, slow, transport, certificates, peerSecurity, grpc, http, exits, node };
  const caller = { signal: exits.stopping, encryptionFor: createStartupEncryption(certificates) };
  return { ...parts, caller, diagnose: (url) => network.diagnose([url]), identifyAs, attachReplica };
}

function serviceOptionsOf(options: StartOptions): Omit<ServicesOptions, "clock" | "log"> {
  const { name, zone, token, insecure, requestTimeoutMs, reconfigTimeoutMs, valueBytesMax } = options;
  return {
    name,
    zone,
    token,
    insecure,
    requestTimeoutMs,
    reconfigTimeoutMs,
    valueBytesMax,
    version: packageVersion(),
    random: systemRandom,
    memory: nodeMemoryPlan(options),
    encodeBackup,
  };
}

/** The sources of metrics and diagnostics besides the services. */
interface DiagnosticSources extends Pick<NodeDependencies, "certificates"> {
  readonly peers: PeerMonitor;
  readonly status: () => ReplicaStatus | undefined;
}

function createNodeMetrics(node: Services, options: StartOptions, sources: DiagnosticSources): Metrics {
  const { peers, status, certificates } = sources;
  const reporter = new FailoverReporter(node.log);
  const onConfigAdopted = (): void => reporter.observe(status()?.configuration);
  // The first role change occurs when the store opens, and gives the failover reporter its initial configuration.
  node.role.onChange(onConfigAdopted);
  return createMetrics(node, {
    status,
    failovers: () => reporter.failovers,
    currentHealth: () => status() && currentHealth(node),
    onAdopted: onConfigAdopted,
    peers: () => peers.peerStates(status()),
    dataDirectory: options.dataDirectory,
    certificates,
    isScraped: options.listenHttp !== undefined,
  });
}

function createHostDiagnostics(
  { dataDirectory: directory, valueBytesMax, ...options }: StartOptions,
  { peers, status, certificates }: DiagnosticSources,
): HostDiagnostics {
  const ownAddress = (): string | undefined => {
    const { configuration, store } = status() ?? {};
    return configuration && membersOf(configuration).find((member) => member.store === store)?.address;
  };
  return {
    nodeVersion: process.versions.node,
    host: createHostExaminer({ directory, valueBytesMax, hasMachines: needsSandbox(options) }),
    certificates: () => describeCertificates(certificates, ownAddress()),
    trust() {
      const trust = describeTrust(certificates, Date.now());
      // Anyone can claim to be a member of another cluster, so this must not fail the check.
      const callers = peers.foreignCallers.warnings().map((each) => ({ urgent: false, check: "cluster", ...each }));
      return { ...trust, security: [...trust.security, ...callers] };
    },
    advertisedUrl() {
      const { advertiseUrl, listen } = options;
      return advertiseUrl ?? (isWildcard(listen) || listen.port === 0 ? undefined : formatUrl(listen));
    },
    storeBytes: () => measureStore(directory),
    incompatibilityAt: (address) => peers.incompatibilityAt(address),
    unreached: () => peers.peerStates(status()).flatMap(([address, up]) => (up ? [] : [address])),
  };
}

/** All known host names of this node, and the origins that may call it. */
function originOptionsOf(options: StartOptions): Required<OriginOptions> {
  const { listen, listenHttp, advertiseUrl, allowedHosts, corsOrigins: origins } = options;
  const advertised = advertiseUrl === undefined ? [] : [parseListenUrl(advertiseUrl).host];
  const hosts = [hostname(), listen.host, ...(listenHttp ? [listenHttp.host] : []), ...advertised, ...allowedHosts];
  return { hosts, origins };
}

/**
 * The identity that this node presents to peers. The process ID is for their logs; ballots carry the replica's own
 * (R1).
 */
function createIdentityProvider(node: string): Pick<NodeComponents, "identifyAs"> & { identity: () => PeerIdentity } {
  const process = crypto.randomUUID() as string as ProposerId;
  let replica: Replica | undefined;
  return {
    identifyAs: (opened) => void (replica = opened),
    identity() {
      const { cluster, store = "" as StoreId, origin } = replica?.status() ?? {};
      return { node, process, cluster, store, restoredFrom: origin?.cluster };
    },
  };
}
