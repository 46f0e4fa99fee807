import type {
  Metadata,
  Server,
  ServerDuplexStream,
  ServerUnaryCall,
  ServiceDefinition,
  UntypedHandleCall,
  UntypedServiceImplementation,
  sendUnaryData,
} from "@grpc/grpc-js";
import { isMalformed } from "@quorate/protos/contract";
import { errorResponse } from "./adapter.ts";
import { ServiceError } from "@quorate/services/base/error";
import type { PeerVerification } from "../net/tls/settings.ts";
import type { Credentials } from "@quorate/services/auth/caller";
import { nameOnce } from "../net/tls/certified-name.ts";
import { type Rule, callRules } from "@quorate/services/api/calls";
import { anyUser } from "@quorate/services/auth/required-permissions";
import type { RequiredPermission } from "@quorate/services/auth/rights";
import { letIn } from "@quorate/services/api/view";
import type { RequestContext } from "@quorate/services/assembly/services";

/** What all kinds of calls of grpc-js have. */
interface Call {
  readonly metadata: Metadata;
  readonly request?: unknown;
  readonly cancelled: boolean;
  getPath(): string;
  getPeer(): string;
  getAuthContext(): { readonly sslPeerCertificate?: { readonly subject?: { readonly CN?: string | string[] } } };
}

/**
 * Takes services for a server, and puts each of their calls behind its rule. `verified` says what TLS has checked on the
 * server's connections: a node's certificate may do everything, and administrative calls are logged all the same.
 */
export function guardedServer(
  node: RequestContext,
  server: Pick<Server, "addService">,
  verified: PeerVerification,
): Pick<Server, "addService"> {
  return {
    addService: (definition, handlers) => server.addService(definition, guarded(node, definition, handlers, verified)),
  };
}

function guarded(
  node: RequestContext,
  definition: ServiceDefinition,
  handlers: UntypedServiceImplementation,
  verified: PeerVerification,
): UntypedServiceImplementation {
  const all = Object.entries(definition).map(([name, { path, requestStream, responseStream }]) => {
    const handler = handlers[name] as UntypedHandleCall;
    const guard = requestStream || responseStream ? streaming : single;
    return [name, guard(node, path, handler, verified)];
  });
  return Object.fromEntries(all) as UntypedServiceImplementation;
}

type Single = (call: ServerUnaryCall<unknown, unknown>, answer: sendUnaryData<unknown>) => void;

function single(node: RequestContext, path: string, handler: UntypedHandleCall, verified: PeerVerification): Single {
  const handle = handler as Single;
  const rule = callRules.get(path);
  return (call, answer) => {
    if (node.access.isOff && rule?.isPersonal !== true) return handle(call, answer);
    const refuse = (error: unknown): void => answer(errorResponse(node, path, error));
    try {
      const admission = admit(node, path, rule, call, verified);
      if (admission === undefined) return handle(call, answer);
      admission.then(() => handle(call, answer), refuse);
    } catch (error) {
      refuse(error);
    }
  };
}

type Streaming = (call: ServerDuplexStream<unknown, unknown>) => void;

/** Nothing of a stream is read before its handler listens, so it may wait. */
function streaming(
  node: RequestContext,
  path: string,
  handler: UntypedHandleCall,
  verified: PeerVerification,
): Streaming {
  const handle = handler as Streaming;
  const rule = callRules.get(path);
  return (call) => {
    const refuse = (error: unknown): void => {
      // Without a listener an error of the stream would end the process.
      call.on("error", () => {});
      call.emit("error", errorResponse(node, path, error));
    };
    try {
      const admission = admit(node, path, rule, call, verified);
      if (admission === undefined) return handle(call);
      admission.then(() => {
        if (!call.cancelled) handle(call);
      }, refuse);
    } catch (error) {
      refuse(error);
    }
  };
}

/** Undefined if the call may go on at once. Throws, or rejects with, its refusal. */
function admit(
  node: RequestContext,
  path: string,
  rule: Rule | undefined,
  call: Call,
  verified: PeerVerification,
): Promise<void> | undefined {
  const { access } = node;
  const isNode = verified !== "nothing";
  const unlessUser = verified === "ca" ? [call.getAuthContext().sslPeerCertificate?.subject?.CN ?? []].flat() : [];
  const caller = access.callerWith({ ...credentialsOf(call), isNode, unlessUser });
  letIn(node, call, caller);
  const required = rule === undefined ? undefined : needOfCall(rule, call.request);
  if (required?.kind === "nothing") return undefined;
  const check = (): void => {
    if (access.isOff) return;
    // A new call without a rule is no open door.
    if (required === undefined) throw new ServiceError("PERMISSION_DENIED", `nobody may call ${path}: it has no rule`);
    const on = required.kind === "administrator" ? rule?.about?.(call.request as never) : undefined;
    access.check({ caller, call: path, required, on });
  };
  // A node is served without a quorum, but if there is one, it tells whether the certificate is a user's.
  const isLocal = isNode || rule?.isLocal?.(call.request as never) === true;
  const heard = verified === "name" ? undefined : isLocal ? access.heardIfAnybodyIs() : access.heard();
  if (heard === undefined) {
    check();
    return undefined;
  }
  return heard.then(check);
}

/** What cannot be read is refused by its handler, to any user. */
function needOfCall({ required }: Rule, request: unknown): RequiredPermission {
  return typeof request === "object" && request !== null && isMalformed(request) ? anyUser : required(request as never);
}

function credentialsOf(call: Call): Credentials {
  return {
    authorization: call.metadata.get("authorization")[0]?.toString(),
    certified: () => commonName(call),
    from: () => call.getPeer(),
  };
}

function commonName(call: Call): string | undefined {
  const certificate = () => call.getAuthContext().sslPeerCertificate;
  // The library hides the connection.
  const { stream } = (call as { readonly call?: { readonly stream?: { readonly session?: object } } }).call ?? {};
  return nameOnce(stream?.session ?? call, certificate);
}
