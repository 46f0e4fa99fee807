import type { TLSSocket } from "node:tls";
import {
  type Server,
  type ServerDuplexStream,
  type ServerErrorResponse,
  type UntypedHandleCall,
  type sendUnaryData,
} from "@grpc/grpc-js";
import {
  type AccessRule,
  type Credentials,
  type Method,
  type RpcCall,
  type RpcServer,
  type Services,
  type Unsent,
  toWireError,
} from "@quorate/services/internal";
import { errorResponseOf } from "@quorate/transport-grpc/internal";
import { catchListenerErrors } from "../net/isolate.ts";
import { cachedCommonName } from "../net/tls/certified-name.ts";
import { abortStream, limitReadAhead, streamOf } from "./private-fields.ts";
import { trackWrites } from "./sliced-writes.ts";

/**
 * The most general call type of grpc-js. The other types lack the members for the direction that they do not stream.
 */
type LibraryCall = ServerDuplexStream<unknown, unknown> & { readonly request?: unknown };

/**
 * Registers all client RPCs. If only peers can reach this server, `peer` states what TLS verified on its connections.
 */
export function addMethods(server: Pick<Server, "addService">, rpc: RpcServer, peer?: RpcCall["peer"]): void {
  for (const method of rpc.methods.values()) {
    const handle = method.responseStream
      ? createStreamHandler(rpc, method, peer)
      : createUnaryHandler(rpc, method, peer);
    server.addService({ handle: method }, { handle: handle as UntypedHandleCall });
  }
}

function createUnaryHandler(rpc: RpcServer, method: Method, peer: RpcCall["peer"]) {
  return (call: LibraryCall, respond: sendUnaryData<object>): void => {
    const fail = createFailureHandler(rpc.services, call, respond);
    const reply = { resolve: (response: object) => respond(null, response), reject: fail };
    rpc.unary(method, call.request, new GrpcCall(rpc.services, call, peer, fail), reply);
  };
}

function createStreamHandler(rpc: RpcServer, method: Method, peer: RpcCall["peer"]) {
  return (call: LibraryCall): void => {
    const stream = openStream(rpc.services, call, peer);
    if (method.requestStream) limitReadAhead(call);
    const end = (error?: ServerErrorResponse): void => {
      if (!stream.isClosed()) void (error === undefined ? call.end() : call.emit("error", error));
      // A stream emits its end only if it is being read.
      if (method.requestStream) call.resume();
    };
    rpc
      .stream(method, call.request, stream)
      .then(() => end())
      .catch(createFailureHandler(rpc.services, call, end));
  };
}

/** Puts a library's streaming handler behind an access rule. Nothing is read from a stream until its handler listens. */
export function createStreamAuthorizer(rpc: RpcServer, rule: AccessRule<unknown>, peer: RpcCall["peer"]) {
  return (call: LibraryCall, handle: () => void): void => {
    const stream = openStream(rpc.services, call, peer);
    rpc
      .open(call.getPath(), rule, undefined, stream)
      .then(() => void (call.cancelled || handle()))
      .catch(stream.fail);
  };
}

/** Converts an error into a gRPC status, with the reason and the outcome in its trailers. */
export function toErrorResponse(services: Services, method: string, thrown: unknown): ServerErrorResponse {
  return errorResponseOf(toWireError(services, method, thrown));
}

/** Returns a function that ends a call with the status for anything thrown, and never throws itself (R28). */
function createFailureHandler(services: Services, call: LibraryCall, send: (error: ServerErrorResponse) => void) {
  return (thrown: unknown): void => {
    try {
      send(toErrorResponse(services, call.getPath(), thrown));
    } catch (error) {
      services.log.error({ err: error, method: call.getPath() }, "failed to send an error response");
    }
  };
}

/** Hides the outcome that an exception may carry, which need not hold for every request of a stream (R16). */
function toUnexpectedError(cause: unknown): Error {
  return new Error("a handler of a gRPC stream threw an exception", { cause });
}

function openStream(services: Services, call: LibraryCall, peer: RpcCall["peer"]): GrpcCall {
  call.on("error", (error) => services.log.debug({ err: error, method: call.getPath() }, "gRPC stream failed"));
  // This binds the original `emit`, so that an error listener that throws cannot cause a loop.
  const emit = call.emit.bind(call);
  const fail = createFailureHandler(services, call, (error) => emit("error", error));
  catchListenerErrors(call, (error) => fail(toUnexpectedError(error)));
  return new GrpcCall(services, call, peer, fail);
}

class GrpcCall implements RpcCall {
  readonly peer: RpcCall["peer"];
  /** Ends the call with an error. */
  readonly fail: (thrown: unknown) => void;
  readonly #call: LibraryCall;
  readonly #access: Services["access"];

  constructor({ access }: Services, call: LibraryCall, peer: RpcCall["peer"], fail: (thrown: unknown) => void) {
    this.#access = access;
    this.fail = fail;
    this.#call = call;
    this.peer = peer;
  }

  get timeoutMs(): number {
    return Number(this.#call.getDeadline()) - Date.now();
  }

  get unsent(): number {
    return this.#call.writableLength;
  }

  metadata(key: string): readonly string[] {
    return this.#call.metadata.get(key).map(String);
  }

  credentials(): Credentials {
    const call = this.#call;
    const getCertificate = () => call.getAuthContext().sslPeerCertificate;
    // The HTTP/2 session is the cache key for the client certificate's common name.
    const stream = streamOf(call);
    const isCertified = (stream?.session?.socket as TLSSocket | undefined)?.authorized === true;
    return {
      authorization: this.metadata("authorization")[0],
      certified: () => cachedCommonName(stream?.session ?? call, getCertificate),
      from: () => call.getPeer(),
      isNode: this.peer !== undefined,
      unlessUser: this.peer === "ca" ? [getCertificate()?.subject?.CN ?? []].flat() : [],
      uncertified: isCertified ? undefined : this.#access.listeners.grpc,
    };
  }

  isClosed(): boolean {
    return this.#call.cancelled || this.#call.destroyed || this.#call.writableEnded;
  }

  onClose(listener: () => void): () => void {
    if (this.#call.cancelled) listener();
    this.#call.on("cancelled", listener).on("error", listener);
    return () => void this.#call.off("cancelled", listener).off("error", listener);
  }

  read(onRequest: (request: unknown) => void, onEnd: () => void): void {
    this.#call.on("data", onRequest).on("end", onEnd);
  }

  pause(): void {
    this.#call.pause();
  }

  resume(): void {
    this.#call.resume();
  }

  write(response: unknown, onSent?: () => void): void {
    if (!this.isClosed()) this.#guard(() => this.#call.write(response, onSent && (() => this.#guard(onSent))));
  }

  abort(): void {
    const stream = streamOf(this.#call);
    if (stream !== undefined) abortStream(stream);
  }

  track(unsent: Unsent): void {
    const stream = streamOf(this.#call);
    if (stream === undefined || stream.destroyed) unsent.close();
    else trackWrites(stream, unsent);
  }

  /** Writes and their callbacks run from timers and sockets, where nothing else would catch an exception. */
  #guard(task: () => void): void {
    try {
      task();
    } catch (error) {
      this.fail(toUnexpectedError(error));
    }
  }
}
