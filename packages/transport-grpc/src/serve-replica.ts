import type { X509Certificate } from "node:crypto";
import { once } from "node:events";
import { isIP } from "node:net";
import { connect, createSecureContext } from "node:tls";
import { Server, ServerCredentials } from "@grpc/grpc-js";
import { BoundedMap, withTimeout, checkOptions } from "@quorate/primitives";
import {
  type AcceptorStore,
  type Member,
  type NodeId,
  type Observer,
  type ProposerId,
  type Replica,
  type ReplicaEvent,
  type ReplicaLimits,
  type ReplicaStatus,
  type StoreId,
  defaultReplicaLimits,
  openReplica,
} from "@quorate/replica";
import { describeOutdatedAddress, rejectForeignStore } from "./identity-checks.ts";
import { rejectInvalidCompression } from "./compression.ts";
import {
  type GrpcTransportOptions,
  type TransportEvent,
  defaultTransportLimits,
  peerServerOptions,
} from "./options.ts";
import { byNodeCertificate } from "./peer-certificate.ts";
import type { Encrypt } from "./peer-credentials.ts";
import { systemClock, systemRandom } from "./system.ts";
import { placeOf } from "./target.ts";
import { createGrpcTransport } from "./transport.ts";

/** PEM-encoded credentials for mutual TLS between replicas. */
export interface PeerTls {
  /** The CA certificate. Every holder of a server certificate that it signed is trusted as a peer. */
  readonly ca: string | Buffer;
  /** This replica's certificate. It must be valid for the host in its address, as a server and as a client. */
  readonly cert: string | Buffer;
  /** The private key of `cert`. */
  readonly key: string | Buffer;
}

/** The options of {@link serveReplica}. */
export interface ServeReplicaOptions {
  /** The member's name, unique in the cluster. */
  readonly node: string;
  /**
   * The URL to listen on, at which peers reach this replica: `http://HOST:PORT`, or `https://HOST:PORT` with `tls`. Port 0
   * picks a free port. A member should keep its address across restarts; otherwise the process emits a warning.
   */
  readonly address: string;
  /** A store that has not been opened yet. The replica opens and closes it. */
  readonly store: AcceptorStore;
  /** Enables mutual TLS. Required for an `https://` address. */
  readonly tls?: PeerTls | undefined;
  /** Allows an `http://` address beyond loopback, where any host that can connect can read and change all data. */
  readonly insecure?: boolean | undefined;
  /**
   * Also serves the gRPC health check, and `quorate.v1.Cluster`, through which `quorate member` and grpcurl change the
   * members. With `true`, every caller that can connect may do so: with `tls`, every holder of a certificate from its CA.
   * A function, which requires `tls`, selects among those; a call fails with NOT_READY if it takes more than 10 s.
   * Default: false.
   */
  readonly admin?: boolean | ((certificate: X509Certificate) => boolean | Promise<boolean>) | undefined;
  /** Overrides for `defaultReplicaLimits`. All members must use the same size limits. */
  readonly limits?: Partial<ReplicaLimits> | undefined;
  /** Receives the replica's events, for logs and metrics. By default, problems are emitted as process warnings. */
  readonly observe?: Observer | undefined;
  /** Receives connection events, for logs and metrics. By default, problems are emitted as process warnings. */
  readonly onTransportEvent?: ((event: TransportEvent) => void) | undefined;
  /**
   * Called when the replica has stopped permanently, for example after a storage error. By default the error is thrown
   * as an uncaught exception, which ends the process.
   */
  readonly onFatal?: ((error: Error) => void) | undefined;
}

/** A replica with the gRPC server that its peers connect to. */
export interface ServedReplica {
  /** The member's name. */
  readonly node: NodeId;
  /** The URL at which peers reach the replica, with the port that was bound. */
  readonly address: string;
  /** The replica. Compute its deadlines with `deadlineIn`. */
  readonly replica: Replica;
  /** Waits up to 5 s for pending operations, then closes the replica, its store and the server. */
  close(): Promise<void>;
}

const drainMs = 5_000;
const lastResponsesMs = 1_000;

/**
 * Opens a replica on `store` and serves its peers over gRPC, with the system clock and the default limits. A replica on
 * a blank store serves requests once it forms a cluster or is added to one; a member resumes by itself. For anything that
 * the options do not cover, call `createGrpcTransport` and `openReplica` directly. Rejects with STORE_MISMATCH if the store
 * belongs to a member with another name, or to one that is running elsewhere, or has a second cluster in a lost
 * member's place.
 */
export async function serveReplica(options: ServeReplicaOptions): Promise<ServedReplica> {
  checkServeOptions(options);
  const warnings = createWarningObservers(options.node, () => opened?.status());
  const { store, tls, observe = warnings.observe, onFatal = throwUncaught } = options;
  const node = options.node as NodeId;
  const limits = { ...defaultReplicaLimits, ...options.limits };
  const transportLimits = transportLimitsFor(limits);
  const ports = { clock: systemClock, random: systemRandom };
  const encrypt = tls && encryptWith(tls);
  const process = crypto.randomUUID() as string as ProposerId;
  let opened: Replica | undefined;
  let recorded: Member | undefined;
  const transportOptions: GrpcTransportOptions = {
    ...ports,
    identity: () => {
      const status = opened?.status();
      return { node, process, cluster: status?.cluster, store: status?.store ?? ("" as StoreId) };
    },
    limits: transportLimits,
    encrypt,
    ...(tls && { authentication: byNodeCertificate }),
    onEvent: options.onTransportEvent ?? warnings.onTransportEvent,
  };
  const transport = createGrpcTransport(transportOptions);
  const server = new Server({ ...peerServerOptions(transportLimits), interceptors: [rejectInvalidCompression] });
  const stopServing = () => transport.close().then(() => stopServer(server, options));
  try {
    const { definition, implementation } = transport.service();
    server.addService(definition, implementation);
    const admin = await serveAdmin(server, options, () => opened, observe);
    const address = await listen(server, options);
    const replica = await openReplica({
      ...ports,
      node,
      address,
      store,
      transport,
      limits,
      failpoint: async () => {},
      // No cluster can know a port that the system has just picked.
      foundingWaitMs: address === options.address ? 2 * limits.watchMs : 0,
      async beforeVoting(member) {
        recorded = member;
        if (member !== undefined) await rejectForeignStore(member, address, transportOptions);
      },
      observe: (event) => {
        observe(event);
        if (event.kind === "fatal") onFatal(event.error);
      },
    });
    opened = replica;
    const warning = recorded && (await describeOutdatedAddress(recorded, address, transportOptions));
    if (warning !== undefined) globalThis.process.emitWarning(warning, { code: "QUORATE_ADDRESS_CHANGED" });
    const close = async (): Promise<void> => {
      try {
        admin?.drain();
        await replica.drain(systemClock.now() + drainMs);
        await replica.close();
      } finally {
        await stopServing();
      }
    };
    let closing: Promise<void> | undefined;
    return { node, address, replica, close: () => (closing ??= close()) };
  } catch (error) {
    await stopServing();
    throw error;
  }
}

/** The service is loaded only if it is wanted, because reflection loads the descriptors of all messages. */
async function serveAdmin(
  server: Server,
  { node, admin = false }: ServeReplicaOptions,
  replica: () => Replica | undefined,
  observe: Observer,
): Promise<{ drain(): void } | undefined> {
  if (admin === false) return undefined;
  const { addAdminService } = await import("./admin-service.ts");
  const authorize = admin === true ? undefined : admin;
  return addAdminService(server, { node, replica, authorize, onError: (error) => observe({ kind: "error", error }) });
}

async function stopServer(server: Server, { admin = false }: ServeReplicaOptions): Promise<void> {
  // A replica that has removed itself may be closed before its caller has received the result.
  if (admin !== false) await withTimeout(systemClock, lastResponsesMs, new Promise((done) => server.tryShutdown(done)));
  server.forceShutdown();
}

function transportLimitsFor({ payloadBytesMax, frameBytesMax }: ReplicaLimits): GrpcTransportOptions["limits"] {
  if (payloadBytesMax > frameBytesMax / 2) {
    // The transport drops a message that does not fit in a frame, so every write of such a payload would time out.
    const got = `got ${payloadBytesMax} and ${frameBytesMax}`;
    throw new RangeError(`limits.payloadBytesMax must be at most half of limits.frameBytesMax, ${got}`);
  }
  const queueBytesMax = Math.max(defaultTransportLimits.queueBytesMax, 2 * frameBytesMax);
  return { ...defaultTransportLimits, frameBytesMax, queueBytesMax };
}

function checkServeOptions(options: ServeReplicaOptions): void {
  checkOptions(options, {
    node: true,
    address: true,
    store: true,
    tls: true,
    insecure: true,
    admin: true,
    limits: true,
    observe: true,
    onTransportEvent: true,
    onFatal: true,
  });
  const { node, address, tls, insecure, admin = false } = options;
  checkOptions(tls, { ca: true, cert: true, key: true }, "tls");
  if (typeof admin !== "boolean" && (typeof admin !== "function" || tls === undefined)) {
    throw new TypeError(`\`admin\` must be a boolean, or with \`tls\` a function, got a ${typeof admin}`);
  }
  if (typeof node !== "string" || node === "") {
    throw new TypeError(`\`node\` must be a non-empty string, got ${JSON.stringify(node)}`);
  }
  const { host, secure } = placeOf(address);
  if (host === "0.0.0.0" || host === "::") {
    throw new TypeError(`address must name a host that peers can connect to, got ${address}`);
  }
  if (secure !== (tls !== undefined)) {
    throw new TypeError(
      `address must be an https:// URL if \`tls\` is set, and an http:// URL otherwise, got ${address}`,
    );
  }
  const isLoopback = host === "localhost" || host === "::1" || (isIP(host) === 4 && host.startsWith("127."));
  if (!secure && !isLoopback && insecure !== true) {
    throw new TypeError(`address must be a loopback address unless \`tls\` or \`insecure\` is set, got ${address}`);
  }
}

/** Binds the server and returns its URL. */
function listen(server: Server, { address, tls }: ServeReplicaOptions): Promise<string> {
  const { protocol, hostname } = new URL(address);
  const { port } = placeOf(address);
  const credentials =
    tls === undefined
      ? ServerCredentials.createInsecure()
      : ServerCredentials.createSsl(
          Buffer.from(tls.ca),
          [{ cert_chain: Buffer.from(tls.cert), private_key: Buffer.from(tls.key) }],
          true,
        );
  return new Promise((resolve, reject) => {
    server.bindAsync(`dns:${hostname}:${port}`, credentials, (error, bound) => {
      if (error === null) resolve(port === 0 ? `${protocol}//${hostname}:${bound}` : address);
      else reject(new Error(`cannot listen on ${address}: ${error.message}`, { cause: error }));
    });
  });
}

function encryptWith(tls: PeerTls): Encrypt {
  const secureContext = createSecureContext(tls);
  return async (socket, { host }) => {
    // Server name indication does not allow IP addresses; the certificate is verified against `host` either way.
    const name = isIP(host) === 0 ? { servername: host } : {};
    const encrypted = connect({ socket, host, ...name, secureContext, ALPNProtocols: ["h2"] });
    await once(encrypted, "secureConnect");
    return encrypted;
  };
}

/** Throws outside the replica's call stack, where nothing can turn the error into the rejection of one operation. */
function throwUncaught(error: Error): void {
  queueMicrotask(() => {
    throw error;
  });
}

/** The number of distinct warnings that are remembered, and so not repeated. */
const rememberedMax = 256;

/** Returns the default observers of `serveReplica`, which emit each problem once as a process warning. */
function createWarningObservers(
  node: string,
  status: () => ReplicaStatus | undefined,
): { readonly observe: (event: ReplicaEvent) => void; readonly onTransportEvent: (event: TransportEvent) => void } {
  const emitted = new BoundedMap<string, true>(rememberedMax);
  const warn = (problem: string | undefined): void => {
    if (problem === undefined || emitted.has(problem)) return;
    emitted.set(problem, true);
    process.emitWarning(`${node} ${problem}`, { code: "QUORATE_REPLICA" });
  };
  return {
    observe: (event) => warn(describeReplicaProblem(event)),
    onTransportEvent: (event) => warn(describeTransportProblem(event, status)),
  };
}

function describeReplicaProblem(event: ReplicaEvent): string | undefined {
  if (event.kind === "absurd-counter") return "rejected a peer message with an implausibly high ballot counter";
  if (event.kind === "error") return `continues after an error: ${event.error.message}`;
  return event.kind === "unfit-link" ? `rejected an invalid membership configuration: ${event.detail}` : undefined;
}

function describeTransportProblem(event: TransportEvent, status: () => ReplicaStatus | undefined): string | undefined {
  // The port of an incoming connection differs each time.
  if (event.kind === "malformed") return `dropped a malformed frame from a peer: ${event.reason}`;
  if (event.kind === "dropped") return undefined;
  if (event.direction === "incoming") return event.kind === "refused" ? `rejected a peer: ${event.reason}` : undefined;
  if (event.kind === "refused") return `cannot connect to ${event.address}: ${event.reason}`;
  const { configuration } = status() ?? {};
  const members = configuration?.kind === "joint" ? configuration.old : configuration?.members;
  const member = members?.find(({ address }) => address === event.address);
  if (member === undefined) return undefined;
  const peer = `member ${member.node} at ${member.address}`;
  // A restart of a peer ends its stream, which is routine. A certificate that does not verify never heals.
  if (event.kind === "peer-down")
    return /certificate/i.test(event.reason) ? `cannot connect to ${peer}: ${event.reason}` : undefined;
  const { store } = event.hello;
  if (store === "" || store === member.store) return undefined;
  return `found store ${store} in the place of ${peer}, which therefore does not vote; if its store is lost, replace it`;
}
