import type { X509Certificate } from "node:crypto";
import type { Server, TLSSocket } from "node:tls";
import { commonNamesOf, named, refusal } from "@quorate/client/tls";
import { checkServerUsage } from "@quorate/transport-grpc/internal";
import type { Logger } from "../../base/log.ts";
import { isolateErrors } from "../isolate.ts";
import type { Identity } from "./settings.ts";

/** The reason why a caller is rejected after the TLS handshake, for the log; undefined if it is accepted. */
export type Rejection = string | undefined;

/** The certificate that a caller presented, and its verification result. */
export interface PresentedCertificate {
  readonly certificate: X509Certificate | undefined;
  /** Whether the certificate is signed by the trusted CA and currently valid. */
  readonly isAuthorized: boolean;
  /** OpenSSL's code for the verification failure. */
  readonly problem: string;
}

/** Verifies a client's certificate. */
export function verifyClient(
  presented: PresentedCertificate,
  { authorities }: Pick<Identity, "authorities">,
  isCertificateRequired: boolean,
): Rejection {
  if (authorities === undefined) return undefined;
  if (presented.certificate !== undefined) return verifyChain(presented, authorities.origin);
  return isCertificateRequired ? "the client sent no certificate, but --client-cert-auth requires one" : undefined;
}

/** Verifies a caller that connects as a peer. */
export function verifyPeer(
  presented: PresentedCertificate,
  { authorities }: Pick<Identity, "authorities">,
  allowedNames: readonly string[] | undefined,
): Rejection {
  if (authorities === undefined) return undefined;
  const { certificate } = presented;
  if (certificate === undefined) return "the caller connected as a peer but sent no certificate";
  const result = verifyChain(presented, authorities.origin);
  if (result !== undefined) return result;
  const lack = checkServerUsage(certificate);
  if (lack !== undefined) return `${named(certificate)} is a client certificate and cannot identify a peer: it ${lack}`;
  const names = commonNamesOf(certificate);
  if (allowedNames === undefined || names.some((name) => allowedNames.includes(name))) return undefined;
  return `the common name of ${named(certificate)} is not in --peer-cert-allowed-cn (${allowedNames.join(", ")})`;
}

function verifyChain({ certificate, isAuthorized, problem }: PresentedCertificate, authorities: string): Rejection {
  return isAuthorized ? undefined : refusal(problem, { certificate, authorities, now: new Date() });
}

/** The certificate of the remote end of a connection. */
export function presentedCertificateOf(socket: TLSSocket): PresentedCertificate {
  return {
    certificate: presentedChainOf(socket)[0],
    isAuthorized: socket.authorized,
    problem: String(socket.authorizationError),
  };
}

/** Node.js returns the chain of a connection only once. */
const chains = new WeakMap<TLSSocket, readonly X509Certificate[]>();

/** All certificates that the remote end sent, starting with its own. */
export function presentedChainOf(socket: TLSSocket): readonly X509Certificate[] {
  const cached = chains.get(socket);
  if (cached !== undefined) return cached;
  const chain: X509Certificate[] = [];
  for (let next = socket.getPeerX509Certificate(); next !== undefined; next = next.issuerCertificate) chain.push(next);
  chains.set(socket, chain);
  return chain;
}

/**
 * Makes {@link presentedChainOf} complete for every caller of a server, so that none can hide a revoked intermediate CA.
 * The check of Node.js takes the chain, and only `keylog` precedes it in every handshake, also in one without ALPN.
 */
export function recordChains(server: Server, log: Logger): void {
  const recordChain = isolateErrors(log, (socket: TLSSocket) => void presentedChainOf(socket));
  server.on("keylog", (_, socket) => socket.prependOnceListener("secure", () => recordChain(socket)));
}
