import type { X509Certificate } from "node:crypto";
import type { Socket } from "node:net";
import { type Server, type TLSSocket, type TlsOptions, createSecureContext, createServer } from "node:tls";
import { trustIntermediates } from "@quorate/client/tls";
import { messageOf } from "@quorate/primitives";
import { isolateErrors } from "../isolate.ts";
import type { Logger } from "../../base/log.ts";
import {
  type Rejection,
  verifyClient,
  verifyPeer,
  presentedCertificateOf,
  presentedChainOf,
  recordChains,
} from "./verify-caller.ts";
import type { Certificates } from "./certificates.ts";
import { explainHandshakeFailure } from "./handshake-failures.ts";
import { dispatchByFirstByte, rejectWithHttp400 } from "./first-byte.ts";
import { peerServerName } from "./names.ts";
import { type LogRejection, createRejectionLog } from "./rejection-log.ts";

/** How long a handshake may take. */
const handshakeMs = 10_000;

/** The TLS options of a server, and the verification of its callers. */
export interface ClientVerifier {
  readonly options: TlsOptions;
  /** Keeps unverified connections from the server's listeners. Call it once, before the server accepts connections. */
  guard(server: Server): void;
}

export interface ClientVerifierOptions {
  readonly certificates: Certificates;
  readonly log: Logger;
  /** The ALPN protocols, in order of preference. */
  readonly protocols: readonly string[];
  /** Whether peers also connect to this server. */
  readonly takesPeers: boolean;
}

function verifyCaller(socket: TLSSocket, { now, settings }: Certificates): Rejection {
  const presented = presentedCertificateOf(socket);
  return isPeer(socket) || settings.peersOnly === true
    ? verifyPeer(presented, now.peers, settings.peers.allowedNames)
    : verifyClient(presented, now.clients, settings.clients.certAuth);
}

/** Calls `proceed` if the caller passes all checks, and closes its connection otherwise. */
function admitCaller(
  socket: TLSSocket,
  { certificates, log }: ClientVerifierOptions,
  logRejection: LogRejection,
  proceed: (socket: TLSSocket) => void,
): void {
  const from = socket.remoteAddress;
  const conclude = (rejection: Rejection): void => {
    if (rejection !== undefined) {
      logRejection(from, rejection);
      socket.destroy();
    } else if (!socket.destroyed) isolateErrors(log, proceed)(socket);
  };
  const rejection = verifyCaller(socket, certificates);
  if (rejection !== undefined || certificates.admission === undefined) return conclude(rejection);
  // The caller may reset the connection before a server listens for its errors.
  socket.on("error", () => undefined);
  void certificates.admission.checkCaller(socket).catch(messageOf).then(conclude);
}

/** Verifies the certificates of callers, and logs why a connection was rejected. */
export function createClientVerifier(given: ClientVerifierOptions): ClientVerifier {
  const { certificates, log, protocols, takesPeers } = given;
  const requiresCertificate = certificates.settings.clients.certAuth;
  const { clients: first, peers: firstPeers } = certificates.now;
  const requestsPeerCertificates = takesPeers && firstPeers.authorities !== undefined;
  const logRejection = createRejectionLog(log);
  /**
   * Certificates are recorded during the handshake, because a rejected socket is closed before the error is reported.
   */
  const presentedBySocket = new WeakMap<
    TLSSocket,
    { readonly certificate: X509Certificate | undefined; readonly from: string }
  >();
  const createPeerContext = () => createSecureContext(certificates.now.peers.server);
  let peers = takesPeers ? createPeerContext() : undefined;

  const options: TlsOptions = {
    ...first.server,
    handshakeTimeout: handshakeMs,
    requestCert: requestsPeerCertificates || first.authorities !== undefined,
    // OpenSSL rejects callers that present no certificate. Invalid certificates are rejected by Node.js or by this
    // module.
    rejectUnauthorized: requiresCertificate && (requestsPeerCertificates || !takesPeers),
    SNICallback: (name, callback) => callback(null, name === peerServerName ? peers : undefined),
    ALPNCallback(this: TLSSocket, { protocols: offered }) {
      const from = `${this.remoteAddress}:${this.remotePort}`;
      const recordCertificate = isolateErrors(
        log,
        () => void presentedBySocket.set(this, { certificate: presentedChainOf(this)[0], from }),
      );
      this.prependOnceListener("secure", () => recordCertificate(this));
      return protocols.find((protocol) => offered.includes(protocol));
    },
  };

  return {
    options,
    guard(server) {
      trustIntermediates(server, first.server);
      if (certificates.admission !== undefined) recordChains(server, log);
      const rejectPlaintext = (socket: Socket): void => {
        logRejection(socket.remoteAddress, "the client sent plaintext to a TLS port; use https:// instead of http://");
        rejectWithHttp400(socket);
      };
      interceptEvent<Socket>(server, "connection", log, (socket, proceed) =>
        dispatchByFirstByte(socket, log, { secure: proceed, plain: rejectPlaintext }),
      );
      interceptEvent<TLSSocket>(server, "secureConnection", log, (socket, proceed) =>
        admitCaller(socket, given, logRejection, proceed),
      );
      // The HTTP server's own listener would send a response before the handshake has finished.
      server.removeAllListeners("tlsClientError");
      const logHandshakeError = (error: NodeJS.ErrnoException, socket: TLSSocket): void => {
        const { certificate, from } = presentedBySocket.get(socket) ?? {};
        const { authorizationError } = socket as { readonly authorizationError?: Error | string | null };
        const failed = { code: error.code, problem: authorizationError?.toString(), certificate };
        const { clients, peers: others } = certificates.now;
        const why = explainHandshakeFailure(failed, isPeer(socket) ? others : clients);
        if (why !== undefined) logRejection(from ?? socket.remoteAddress, why);
      };
      server.on("tlsClientError", (error, socket) =>
        isolateErrors(log, () => logHandshakeError(error, socket))(socket),
      );
      certificates.onRenewal(() => {
        server.setSecureContext(certificates.now.clients.server);
        trustIntermediates(server, certificates.now.clients.server);
        if (takesPeers) peers = createPeerContext();
      });
    },
  };
}

/** Terminates TLS for HTTP/2, and passes verified connections on. */
export function terminateTls(
  certificates: Certificates,
  log: Logger,
  onVerified: (socket: TLSSocket, isNode: boolean) => void,
): (socket: Socket) => void {
  const verifier = createClientVerifier({ certificates, log, protocols: ["h2"], takesPeers: true });
  const server = createServer(verifier.options, (socket) => onVerified(socket, isPeer(socket)));
  verifier.guard(server);
  return (socket) => void server.emit("connection", socket);
}

/** Whether the caller connected with the peer server name. */
function isPeer(socket: TLSSocket): boolean {
  return socket.servername === peerServerName;
}

/** Runs `intercept` before the server's own listeners, which receive the connection only if it calls `proceed`. */
function interceptEvent<Connection extends Socket>(
  server: Server,
  event: string,
  log: Logger,
  intercept: (connection: Connection, proceed: (connection: Connection) => void) => void,
): void {
  const listeners = server.listeners(event);
  const proceed = (connection: Connection): void => listeners.forEach((listener) => listener.call(server, connection));
  server.removeAllListeners(event);
  server.on(
    event,
    isolateErrors(log, (connection: Connection) => intercept(connection, proceed)),
  );
}
