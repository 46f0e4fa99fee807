import {
  type MemberWatchRequestReceived,
  type RelayCallRequestReceived,
  clusterIdKey,
  isMalformed,
  lenient,
  operateMethod,
  services as definitions,
} from "@quorate/protos/codecs";
import { MemberWatches } from "@quorate/replica/internal";
import type { RequestContext, Services } from "../../assembly/services.ts";
import type { Caller, Credentials } from "../../store/auth/caller.ts";
import { anyUser, withCaller } from "../../store/auth/context.ts";
import { deadlineOf } from "../../store/base/context.ts";
import { headerOf } from "../../cluster/header.ts";
import { adminHostOf } from "../../cluster/membership.ts";
import { requireCluster } from "../expected-cluster.ts";
import {
  type AccessRule,
  type Call,
  type Operation,
  type Stream,
  type StreamOperation,
  malformedError,
} from "../operation.ts";
import { Auth } from "../operations/auth.ts";
import { Autopilot } from "../operations/autopilot.ts";
import { Cluster } from "../operations/cluster.ts";
import { Deployment } from "../operations/deployment.ts";
import { Effect } from "../operations/effects.ts";
import { Failure } from "../operations/failures.ts";
import { Instance } from "../operations/instances.ts";
import { KV } from "../operations/kv.ts";
import { Lease } from "../operations/leases.ts";
import { Lock } from "../operations/locks.ts";
import { Machine } from "../operations/machines.ts";
import { Maintenance } from "../operations/maintenance.ts";
import { Standby } from "../operations/standby.ts";
import { Pipeline, authorize, invalidRequestOperation } from "../pipeline.ts";
import { type ReceivedOperation, isProxied } from "../proxied.ts";
import { type Definition, decodeProxiedRpc, encodeProxiedRpc, proxyStream, readPathPattern } from "./proxied-rpc.ts";
import { memberWatchOperation } from "./member-watches.ts";
import { Session } from "./session.ts";
import { WatchStream } from "./watch-stream.ts";
import { ServiceError, invalidArgument } from "../../store/base/error.ts";
import { ProxiedClient, proxiedForKey } from "../../cluster/standby/identity.ts";

/** An RPC: its definition in the form that grpc-js uses, and its operation. */
export interface Method extends Definition {
  readonly operation: Operation<unknown, object> | StreamOperation<unknown, unknown, unknown>;
}

/** One call as its transport presents it. Unary calls do not use the methods that read and write. */
export interface RpcCall extends Stream<unknown, unknown>, Pick<Call, "peer"> {
  /** The values of a metadata key. */
  metadata(key: string): readonly string[];
  credentials(): Credentials;
  /** The principal of a stream that needs no credentials, because it comes from the node's own process. */
  readonly caller?: Caller | undefined;
}

/** Receives the result of a unary call, which saves the promises of an async function. */
interface Reply {
  resolve(response: object): void;
  reject(error: unknown): void;
}

interface Invocation<Output> extends Pick<Call, "name" | "idempotencyKey" | "toRelayed"> {
  readonly operation: Operation<unknown, Output>;
  readonly input: unknown;
}

export type ReceiveHttp = (request: Buffer) => ReceivedOperation;

/** Serves the client RPCs of a node over any transport. The transport only decodes and encodes messages. */
export class RpcServer {
  readonly services: Services;
  readonly pipeline: Pipeline;
  /** All RPCs by path. */
  readonly methods: ReadonlyMap<string, Method>;
  readonly #sessions = new Set<Session>();
  readonly #memberWatches: MemberWatches;
  #state: "open" | "draining" | "closed" = "open";

  readonly #receiveHttp: ReceiveHttp | undefined;

  /** `receiveHttp` decodes the REST requests that other nodes proxy. */
  constructor(services: Services, receiveHttp?: ReceiveHttp) {
    this.services = services;
    this.#receiveHttp = receiveHttp;
    this.pipeline = new Pipeline(services);
    this.#memberWatches = new MemberWatches(adminHostOf(services), () => services.role.current !== undefined);
    // Each operation of a session, and each watch, is authorized separately.
    const Operate: StreamOperation<unknown, Buffer, Buffer> = {
      permission: () => anyUser,
      serve: (context, _, stream) => this.#serveSession(context, stream),
    };
    const Watch: StreamOperation<unknown, never, never> = {
      permission: () => anyUser,
      serve: (context, _, stream) => new WatchStream(context, stream).ended,
    };
    const table = {
      KV,
      Machine,
      Effect,
      Watch: { Watch },
      Lease,
      Lock,
      Cluster: { ...Cluster, MemberWatch: memberWatchOperation(this.#memberWatches) },
      Maintenance,
      Auth,
      Autopilot,
      Deployment,
      Failure,
      Instance,
      Standby,
    };
    const methods = Object.entries(table).flatMap(([service, operations]) =>
      Object.entries(lenient(definitions[service as keyof typeof table] as Record<string, Definition>)).map(
        ([name, definition]) => ({ ...definition, operation: (operations as Record<string, unknown>)[name] }),
      ),
    );
    const all = [...methods, { ...operateMethod, operation: Operate }] as Method[];
    this.methods = new Map(all.map((method) => [method.path, method]));
    services.access.onChange(() => {
      for (const session of this.#sessions) if (session.context.caller.rights === undefined) session.endInput();
    });
  }

  /** Serves a unary call. Exactly one method of `reply` is called, except that `reject` follows a `resolve` that throws. */
  unary(method: Method, request: unknown, rpc: RpcCall, reply: Reply): void {
    try {
      this.#checkCluster(rpc);
      const error = validateRequest(method, request, rpc);
      const { services, pipeline } = this;
      if (error === undefined && method.operation === Standby.Call && rpc.metadata(proxiedForKey).length > 0)
        return this.#serveProxied(request as RelayCallRequestReceived, rpc, reply);
      const operation = (error === undefined ? method.operation : invalidRequestOperation) as Operation<
        unknown,
        object
      >;
      const canProxy = error === undefined && method.operation !== Standby.Call;
      const toRelayed = canProxy ? () => encodeProxiedRpc(services.name, method, request) : undefined;
      const call = { operation, input: error ?? request, name: method.path, toRelayed };
      this.#invoke(pipeline.contextFor(operation, rpc), call, this.#withHeader, rpc, reply);
    } catch (error) {
      reply.reject(error);
    }
  }

  readonly #withHeader = (output: object): object => ({ header: headerOf(this.services), ...output });

  #checkCluster(rpc: RpcCall): void {
    for (const id of rpc.metadata(clusterIdKey)) requireCluster(this.pipeline.contextFor({}, rpc), id);
  }

  /** Runs an operation for the client of a node that is not a voter (G2). */
  #serveProxied({ form, request }: RelayCallRequestReceived, rpc: RpcCall, reply: Reply): void {
    const context = this.#proxiedClientContext(rpc);
    const { encode, ...call } = this.#decodeProxied(form, request);
    this.#invoke(context, call, (output) => ({ response: encode(output) }), rpc, reply);
  }

  #decodeProxied(form: string, request: Buffer): ReceivedOperation {
    if (form === "http" && this.#receiveHttp !== undefined) return this.#receiveHttp(request);
    const method = this.methods.get(form);
    if (method === undefined || method.responseStream) {
      throw new ServiceError("MEMBER_OUTDATED", `${this.services.name} does not support the relayed call; update it`);
    }
    return decodeProxiedRpc(method, request, this.#withHeader);
  }

  /**
   * Returns the context of the client whose call another node proxies. The rights of the connection itself are ignored.
   */
  #proxiedClientContext(rpc: RpcCall): RequestContext {
    const { access, role, name } = this.services;
    if (role.current !== "voter") throw new ServiceError("NOT_READY", `${name} is not a voter`);
    const [presented = ""] = rpc.metadata(proxiedForKey);
    const caller = new ProxiedClient(access, access.callerWith(rpc.credentials()), presented);
    if (access.userIndex.users.isEnabled && !caller.hasTrustedRelay) {
      throw new ServiceError("NOT_READY", `the node that relays this call is not registered with ${name}`);
    }
    return withCaller(this.services, caller);
  }

  #invoke<Output>(
    context: RequestContext,
    { operation, input, name, idempotencyKey, toRelayed }: Invocation<Output>,
    toResponse: (output: Output) => object,
    rpc: RpcCall,
    reply: Reply,
  ): void {
    const { services, pipeline } = this;
    const cancellation = operation.blocks && new AbortController();
    const stopListening = cancellation && rpc.onClose(() => cancellation.abort());
    const limitMs = operation.timeoutMs?.(services) ?? services.requestTimeoutMs;
    const reject = (error: unknown): void => {
      // A call that ends normally closes too, which must not count as a cancellation.
      stopListening?.();
      reply.reject(error);
    };
    const resolve = (output: Output): void => {
      stopListening?.();
      try {
        reply.resolve(toResponse(output));
      } catch (error) {
        reply.reject(error);
      }
    };
    pipeline.start(context, operation, input, {
      name,
      deadline: deadlineOf(services.clock, limitMs, rpc.timeoutMs),
      idempotencyKey,
      toRelayed,
      peer: peerVerificationOf(context, rpc),
      signal: cancellation?.signal,
      isClosed: () => rpc.isClosed(),
      traceparent: services.tracing && rpc.metadata("traceparent"),
      tracestate: services.tracing && rpc.metadata("tracestate"),
      resolve,
      reject,
    });
  }

  /** Serves a streaming call. The transport ends the stream when the promise settles. */
  async stream(method: Method, request: unknown, rpc: RpcCall): Promise<void> {
    const { heap } = this.services;
    const release = method.path === definitions.Watch.Watch.path ? heap.openCall() : heap.openSession();
    try {
      await this.#serveStream(method, request, rpc);
    } finally {
      release();
    }
  }

  async #serveStream(method: Method, request: unknown, rpc: RpcCall): Promise<void> {
    const { path } = method;
    this.#checkCluster(rpc);
    const error = validateRequest(method, request, rpc);
    const operation = method.operation as StreamOperation<unknown, unknown, unknown>;
    // A session stays on this node, and its operations are proxied one by one. Every node knows the members, but
    // only they know the changes.
    const watchesMembers =
      path === definitions.Cluster.MemberWatch.path && !(request as MemberWatchRequestReceived).withChanges;
    const staysHere = path === operateMethod.path || watchesMembers;
    if (error === undefined && !staysHere && isProxied(this.services, operation, request)) {
      return await proxyStream(this.#streamContext(rpc), method, request, rpc);
    }
    const rule = (error === undefined ? operation : invalidRequestOperation) as AccessRule<unknown>;
    const context = await this.open(path, rule, request, rpc);
    if (error !== undefined) throw error;
    if (!rpc.isClosed()) await operation.serve(context, request, rpc);
  }

  /** Authorizes the start of a stream. The caller is always identified, since authentication may be enabled while it is open. */
  async open<Input>(path: string, rule: AccessRule<Input>, input: Input, rpc: RpcCall): Promise<RequestContext> {
    const context = this.#streamContext(rpc);
    await authorize(context, rule, input, { name: path, peer: peerVerificationOf(context, rpc) });
    return context;
  }

  #streamContext(rpc: RpcCall): RequestContext {
    if (rpc.caller !== undefined) return withCaller(this.services, rpc.caller);
    if (rpc.metadata(proxiedForKey).length > 0) return this.#proxiedClientContext(rpc);
    return this.pipeline.contextFor({ needsCaller: true }, rpc);
  }

  /** Notifies the clients of all current and future sessions that they must move to another node. */
  drain(): void {
    if (this.#state === "open") this.#state = "draining";
    this.#memberWatches.drain();
    for (const session of this.#sessions) session.drain();
  }

  /** Ends all current and future sessions. */
  close(): void {
    this.#state = "closed";
    this.#memberWatches.drain();
    for (const session of this.#sessions) session.close();
  }

  #serveSession(context: RequestContext, stream: Stream<Buffer, Buffer>): Promise<void> {
    const session = new Session(this.pipeline, context, stream);
    this.#sessions.add(session);
    if (this.#state !== "open") session.drain();
    if (this.#state === "closed") session.close();
    return session.ended.finally(() => this.#sessions.delete(session));
  }
}

/** The certificate of a proxying node does not identify its client, whose permissions must be current (R27). */
function peerVerificationOf({ caller }: RequestContext, rpc: RpcCall): Call["peer"] {
  return caller instanceof ProxiedClient ? undefined : rpc.peer;
}

function validateRequest({ path }: Method, request: unknown, rpc: RpcCall): Error | undefined {
  if (isMalformed(request)) return malformedError(request.malformed);
  // Ignoring this metadata would let the caller rely on a protection that it does not have.
  const isHonoured = (key: string): boolean =>
    readPathPattern.test(path) || key === (Object(request) as Pick<Call, "idempotencyKey">).idempotencyKey;
  if (rpc.metadata("idempotency-key").every(isHonoured)) return undefined;
  return invalidArgument(
    "idempotency_key",
    "idempotency-key is not supported as gRPC metadata; call KV.Write or KV.TxnOnce",
  );
}
