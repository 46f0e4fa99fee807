import type { Socket } from "node:net";
import { type LookupFunction, isIP } from "node:net";
import { type TLSSocket, checkServerIdentity, connect } from "node:tls";
import { messageOf } from "@quorate/primitives";
import { named, refusal, untimely } from "./certificate.ts";
import type { Credentials } from "./credentials.ts";
import { TlsError } from "./pem.ts";

/** The server to connect to. */
export interface Destination {
  /** The host name or IP address (IPv6 without brackets) that the certificate must match. */
  readonly host: string;
  readonly port: number;
  readonly lookup?: LookupFunction | undefined;
  /** An existing TCP connection to use. */
  readonly socket?: Socket | undefined;
  /** The server name to send (SNI). Default: `host`. */
  readonly serverName?: string | undefined;
  /** Called once the server's certificate is verified. A returned reason fails the connection. */
  readonly check?: ((socket: TLSSocket) => string | undefined) | undefined;
  /**
   * Whether the server may wait for this end to send data, as HAProxy does. `ready` then resolves without its first
   * bytes, so the server can still reject the client certificate.
   */
  readonly mayBeSilent?: boolean;
}

/** A TLS connection attempt in progress. */
export interface Securing {
  /** Resolves once the server is verified and has sent its first bytes. Rejects with a {@link TlsError}. */
  readonly ready: Promise<TLSSocket>;
  readonly cancel: () => void;
}

/** Opens a TLS connection to an HTTP/2 server, and verifies the server before any data is sent. */
export function secure(destination: Destination, credentials: Credentials): Securing {
  const { host, port, lookup, socket: given, serverName = isIP(host) === 0 ? host : undefined } = destination;
  const { context, verifies, authorities } = credentials;
  const socket = connect({
    ...(given === undefined ? { host, port, lookup } : { socket: given }),
    ...(serverName === undefined ? {} : { servername: serverName }),
    secureContext: context,
    ALPNProtocols: ["h2"],
    // Verification is enforced below, where the error can name the certificate.
    rejectUnauthorized: false,
    checkServerIdentity: (_, certificate) => checkServerIdentity(host, certificate),
  });
  const ready = new Promise<TLSSocket>((resolve, reject) => {
    let isVerified = false;
    const fail = (why: string, cause?: unknown): void => {
      socket.destroy();
      reject(new TlsError(why, { cause }));
    };
    const onClosed = (error?: unknown): void => fail(explainEarlyClose(error, isVerified, credentials), error);
    const succeed = (): void => {
      socket.off("readable", onReadable).off("close", onClosed).off("error", onClosed);
      resolve(socket);
    };
    const onReadable = (): void => {
      if (socket.readableLength > 0) succeed();
    };
    // A permanent listener. An alert after the handshake leaves the socket open, and its HTTP/2 session would never close.
    socket.on("error", () => socket.destroy());
    socket.once("error", onClosed).once("close", onClosed);
    socket.once("secureConnect", () => {
      const code = String(socket.authorizationError);
      if (verifies && !socket.authorized) {
        // Call this only once: it consumes the certificate chain.
        const certificate = socket.getPeerX509Certificate();
        return fail(refusal(code, { certificate, host, authorities, now: new Date() }));
      }
      const rejection = destination.check?.(socket);
      if (rejection !== undefined) return fail(rejection);
      isVerified = true;
      if (destination.mayBeSilent === true) return succeed();
      // In TLS 1.3 the server rejects a client certificate only after the handshake, so wait for its first bytes.
      socket.on("readable", onReadable);
    });
  });
  return { ready, cancel: () => socket.destroy() };
}

/** The message of the error for a server that responds in plaintext. */
export const noTls = "does not use TLS: use http:// instead of https://";

const alerts: readonly (readonly [code: RegExp, why: string])[] = [
  [/WRONG_VERSION|PACKET_LENGTH|RECORD_LAYER|HTTP_REQUEST/, noTls],
  [
    /NO_APPLICATION_PROTOCOL/,
    "uses TLS but does not serve gRPC: use the node's --listen-url, not its --listen-http-url",
  ],
  [/PROTOCOL_VERSION|UNSUPPORTED_PROTOCOL/, "supports no TLS version that this end accepts (see --tls-min-version)"],
];

/** Explains why a connection closed before the server sent any data. */
function explainEarlyClose(error: unknown, isVerified: boolean, credentials: Credentials): string {
  const { code = "" } = (error ?? {}) as { readonly code?: string };
  const known = alerts.find(([pattern]) => pattern.test(code));
  if (known !== undefined) return known[1];
  const isAboutCertificate = isVerified || /CERTIFICATE|HANDSHAKE_FAILURE|UNKNOWN_CA/.test(code);
  if (!isAboutCertificate && code !== "ECONNRESET")
    return (error instanceof Error && messageOf(error)) || "the connection was closed";
  return explainRejection(credentials);
}

/** Explains why a verified server closed the connection without sending any data. */
export function explainRejection({ own }: Credentials): string {
  const ended = "closed the connection during the TLS handshake";
  if (own === undefined) return `${ended}: it requires a client certificate`;
  const it = named(own.certificate, own.origin);
  const why = untimely(own.certificate, new Date());
  return why === undefined
    ? `${ended}: it may have rejected ${it}; see its log for the reason`
    : `${ended}: ${it} ${why}`;
}
