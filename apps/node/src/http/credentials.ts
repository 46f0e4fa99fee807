import type { TLSSocket } from "node:tls";
import type { Access, Credentials } from "@quorate/services/internal";
import type { FastifyRequest } from "fastify";
import { remoteAddressOf } from "../net/connection-limiter.ts";
import { verifiedCommonName } from "../net/tls/certified-name.ts";

/** The credentials that an HTTP request and its connection present. */
export function credentialsOf({ headers, raw: { socket } }: FastifyRequest, access: Access): Credentials {
  return {
    authorization: headers.authorization,
    certified: () => verifiedCommonName(socket as TLSSocket),
    from: () => remoteAddressOf(socket),
    uncertified: (socket as TLSSocket).authorized ? undefined : access.listeners.http,
  };
}
