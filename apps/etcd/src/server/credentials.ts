import { type IncomingHttpHeaders, IncomingMessage } from "node:http";
import type { ServerHttp2Stream } from "node:http2";
import type { Readable } from "node:stream";
import type { TLSSocket } from "node:tls";
import type { Credentials } from "../gateway/api.ts";

/** By socket, because reading a certificate takes longer than serving a request. */
const commonNames = new WeakMap<object, string>();

/** The credentials of a request of either HTTP version, if it has any. */
export function credentialsOf(
  input: Readable,
  headers: IncomingHttpHeaders,
  trustsCommonNames: boolean = false,
): Credentials | undefined {
  const tokens = headers["token"] ?? headers["grpc-metadata-token"] ?? headers.authorization;
  // Some clients send the header twice, and Node.js joins the values.
  if (tokens !== undefined) return { token: firstValueOf(String(tokens)), receivedAt: Date.now() };
  if (!trustsCommonNames) return undefined;
  const socket = input instanceof IncomingMessage ? input.socket : (input as ServerHttp2Stream).session?.socket;
  const commonName = socket && commonNameOf(socket as TLSSocket);
  return commonName ? { commonName, receivedAt: Date.now() } : undefined;
}

/** Returns a copy, because a cached slice would keep the whole header in memory. */
function firstValueOf(header: string): string {
  const end = header.indexOf(",");
  return end === -1 ? header : Buffer.from(header.slice(0, end)).toString();
}

function commonNameOf(socket: TLSSocket): string {
  return commonNames.getOrInsertComputed(socket, () => {
    const subject = socket.authorized ? socket.getPeerCertificate()?.subject : undefined;
    // Of several names, Go uses the last.
    return [subject?.CN].flat().at(-1) ?? "";
  });
}
