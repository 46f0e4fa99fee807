import type { Socket } from "node:net";
import type { TLSSocket } from "node:tls";
import type { FastifyInstance, FastifyRequest } from "fastify";
import { ServiceError } from "@quorate/services/base/error";
import { certifiedName } from "../net/tls/certified-name.ts";
import type { Credentials } from "@quorate/services/auth/caller";
import { routeRules } from "./route-permissions.ts";
import { letIn, nodeFor } from "@quorate/services/api/view";
import type { RequestContext } from "@quorate/services/assembly/services";

/** Puts every route behind its rule, before anything of a body is read. */
export function guardRoutes(server: FastifyInstance, node: RequestContext): void {
  const { access } = node;
  const admit = async (request: FastifyRequest): Promise<void> => {
    const rule = routeRules.get(request.routeOptions.url ?? "");
    // What leads nowhere tells everybody so.
    if (request.is404 || (access.isOff && rule?.isLong !== true)) return;
    const known = nodeFor(node, request).caller;
    const caller = known === access.anonymous ? access.callerWith(credentialsOf(request)) : known;
    letIn(node, request, caller);
    const required = rule?.required(request);
    if (required?.kind === "nothing") return;
    await (rule?.isLocal === true ? access.heardIfAnybodyIs() : access.heard());
    if (access.isOff) return;
    const call = `${request.method} ${request.routeOptions.url}`;
    if (required === undefined) throw new ServiceError("PERMISSION_DENIED", `nobody may call ${call}: it has no rule`);
    access.check({ caller, call, required });
  };
  server.addHook("onRequest", admit);
  // A body may have taken an hour, in which users were enabled or a right was taken away.
  server.addHook("preHandler", async (request) => {
    if (request.body !== undefined) await admit(request);
  });
}

function credentialsOf({ headers, raw }: FastifyRequest): Credentials {
  const socket: Socket & Partial<Pick<TLSSocket, "authorized" | "getPeerCertificate">> = raw.socket;
  return {
    authorization: headers.authorization,
    certified: () => certifiedName(socket),
    from: () => `${socket.remoteAddress}:${socket.remotePort}`,
  };
}
