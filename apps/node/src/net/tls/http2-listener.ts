import type { Socket } from "node:net";
import { type TLSSocket, createServer } from "node:tls";
import type { Logger } from "../../base/log.ts";
import type { Certificates } from "./certificates.ts";
import { createClientVerifier, isPeer } from "./client-verification.ts";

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
