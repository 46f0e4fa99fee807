import type { SessionFailure, services } from "@quorate/protos/codecs";
import type { Cost } from "../store/admission/cost.ts";
import type { LaneName } from "../store/admission/gate.ts";
import type { Responses, Unsent } from "../store/admission/responses.ts";
import type { RequestContext, Services } from "../assembly/services.ts";
import type { ProxiedRequest } from "../cluster/standby/voter-proxy.ts";
import type { RequiredPermission } from "../store/auth/rights.ts";
import { ServiceError, toServiceError, toSessionFailure } from "../store/base/error.ts";
import type { TraceHeaders } from "../store/base/tracing.ts";

/** Declares who may call an operation. */
export interface AccessRule<Input> {
  /** Must not throw: authorization precedes validation. */
  readonly permission: (input: Input) => RequiredPermission;
  /** The permission is that of a lock, which only shares its name with a key. */
  readonly namesLock?: true;
  /** The operation must work during an outage, so without a quorum it is authorized with the last known users. */
  readonly isLocal?: (input: Input) => boolean;
  /** Identify the caller even while authentication is disabled, because the result depends on it or is authorized again later. */
  readonly needsCaller?: true;
  /** The subject of an administrative call, for the audit log. */
  readonly auditSubject?: (input: Input) => string | undefined;
}

/** An operation with one request and one response. The pipeline runs it for every interface. */
export interface Operation<Input, Output> extends AccessRule<Input> {
  /** The lane of the gate in which it runs. Default: `keys`. */
  readonly lane?: LaneName | ((cost: Cost) => LaneName);
  /** What its memory depends on. Must not throw: admission precedes validation. Default: the lengths of its lists. */
  readonly cost?: (input: Input) => Cost;
  /** The longest that the operation may take; `requestTimeoutMs` by default. */
  readonly timeoutMs?: (services: Services) => number;
  /** The operation can block for a long time, so its call gets a cancellation signal, and counts as state instead of in its lane. */
  readonly blocks?: true;
  /** Waits within the memory of sessions, so that the waiting calls of clients cannot prevent it. */
  readonly isAdministrative?: true;
  /** The input has a field `idempotencyKey`, which the pipeline fills from the call. */
  readonly acceptsIdempotencyKey?: true;
  /** Throws if this node must not pass the call on to a voter. */
  readonly beforeProxying?: (context: RequestContext) => void;
  /** Validates the input and calls a service. */
  readonly run: (context: RequestContext, input: Input, call: Call) => Promise<Output>;
}

/** What a transport adapter (gRPC, REST or session) knows about a request besides its input. */
export interface Call extends Partial<TraceHeaders> {
  /** The method or route, for logs and traces. */
  readonly name: string;
  /** The deadline on the node's monotonic clock. */
  readonly deadline: number;
  readonly idempotencyKey?: string | undefined;
  /** How TLS verified the certificate of a peer node: by its CA or by its name. Undefined for a client. */
  readonly peer?: "ca" | "name" | undefined;
  /** Aborted when the client stops waiting. Only set for operations that block. */
  readonly signal?: AbortSignal | undefined;
  /**
   * Encodes the request for a voter, in case this node is a standby that proxies it (G2). Session operations do not
   * need it.
   */
  readonly toRelayed?: (() => ProxiedRequest<unknown>) | undefined;
  /** Whether a response can no longer reach the client. */
  isClosed(): boolean;
}

/** The fields in which a request carries an idempotency key or an expected revision. */
const safeRetryFields = ["idempotencyKey", "expected", "ifRevision", "compare"];

/** Whether a request can be made in a way that makes its retry safe. */
export function allowsSafeRetry<Input>(operation: Operation<Input, unknown>, input: Input): boolean {
  return operation.acceptsIdempotencyKey ?? safeRetryFields.some((field) => field in Object(input));
}

/** The lane of an operation, if it does not depend on the input. */
export function fixedLaneOf({ lane = "keys" }: Pick<Operation<never, unknown>, "lane">): LaneName | undefined {
  return typeof lane === "string" ? lane : undefined;
}

/** An RPC that streams its responses. If it also streams its requests, its input is undefined. */
export interface StreamOperation<Input, Request, Response> extends AccessRule<Input> {
  /** The stream ends when the promise settles. */
  readonly serve: (context: RequestContext, input: Input, stream: Stream<Request, Response>) => Promise<void>;
}

/** The server's end of a streaming call, independent of the transport. */
export interface Stream<Request, Response> {
  /** How long the client waits; Infinity if it set no deadline. */
  readonly timeoutMs: number;
  /** The number of responses that were written and not sent yet. */
  readonly unsent: number;
  /** Whether the call was cancelled or has ended. */
  isClosed(): boolean;
  /** Calls the listener when the call is cancelled or ends, unless the returned function was called before. */
  onClose(listener: () => void): () => void;
  /** Starts to deliver requests. `onEnd` follows the last one. */
  read(onRequest: (request: Request) => void, onEnd: () => void): void;
  pause(): void;
  resume(): void;
  write(response: Response, onSent?: () => void): void;
  /** Ends the call at once, and discards the unsent responses. */
  abort(): void;
  /**
   * Reports the progress of large messages, and closes `unsent` when no response is left, which can be long after the
   * call has ended. Absent without a network.
   */
  track?(unsent: Unsent): void;
}

/** Counts the unsent responses of a stream until it closes. */
export function countUnsent(
  responses: Responses,
  stream: Pick<Stream<never, never>, "abort" | "onClose" | "track">,
): Unsent {
  const unsent = responses.open(() => stream.abort());
  if (stream.track === undefined) stream.onClose(() => unsent.close());
  else stream.track(unsent);
  return unsent;
}

type Definitions = typeof services;

/** The decoded request of an RPC. */
export type RequestOf<Method> = Method extends { requestDeserialize(bytes: Buffer): infer Request } ? Request : never;

/** The input type of an RPC's response encoder. */
export type ResponseOf<Method> = Method extends { responseSerialize(response: infer Response): Buffer }
  ? Encodable<Response>
  : never;

export type Encodable<Value> = Value extends Uint8Array | string | number | boolean | null | undefined
  ? Value
  : { readonly [Field in keyof Value]: Encodable<Value[Field]> | null | undefined };

/** The operations of a gRPC service. An RPC without an entry is a compile error. */
export type Service<Name extends keyof Definitions> = {
  readonly [Rpc in keyof Definitions[Name] as string extends Rpc ? never : Rpc]: Handler<Definitions[Name][Rpc]>;
};

type Handler<Method> =
  Operation<RequestOf<Method>, ResponseOf<Method>> | StreamOperation<RequestOf<Method>, never, ResponseOf<Method>>;

type Reporter = Pick<Services, "log" | "random">;

/** Converts anything thrown into the error that the client sees. An unexpected error is logged and becomes INTERNAL. */
export function toClientError({ log, random }: Reporter, method: string, thrown: unknown): ServiceError {
  return toServiceError(thrown, random, (errorId, err) => log.error({ err, errorId, method }, "internal error"));
}

/** Like {@link toClientError}, in the form that gRPC, sessions and embedded calls send. */
export function toWireError(services: Reporter, method: string, thrown: unknown): SessionFailure {
  return toSessionFailure(toClientError(services, method, thrown));
}

/** Creates the error for a request message that cannot be decoded, or passes on that of a message that was refused. */
export function malformedError(error: Error): ServiceError {
  if (error instanceof ServiceError) return error;
  return new ServiceError("INVALID_ARGUMENT", `the request message cannot be decoded: ${error.message}`);
}
