import { isMalformed, lenient, operateMethod, services as definitions } from "@quorate/protos/codecs";
import type { RequestContext, Services } from "../../assembly/services.ts";
import type { Credentials } from "../../auth/caller.ts";
import { anyUser } from "../../auth/required-permissions.ts";
import { deadlineOf } from "../../base/deadline.ts";
import { headerOf } from "../../cluster/header.ts";
import { malformedError } from "../failure.ts";
import type { AccessRule, Call, Operation, Stream, StreamOperation } from "../operation.ts";
import { Auth } from "../operations/auth.ts";
import { Autopilot } from "../operations/autopilot.ts";
import { Cluster } from "../operations/cluster.ts";
import { KV } from "../operations/kv.ts";
import { Lease } from "../operations/leases.ts";
import { Lock } from "../operations/locks.ts";
import { Machine } from "../operations/machines.ts";
import { Maintenance } from "../operations/maintenance.ts";
import { Pipeline, authorize, rejection } from "../pipeline.ts";
import { Session } from "./session.ts";
import { WatchStream } from "./watch-stream.ts";
import { invalid } from "../../base/error.ts";

/** An RPC: its definition in the form that grpc-js uses, and its operation. */
export interface Method extends Definition {
  readonly operation: Operation<unknown, object> | StreamOperation<unknown, unknown, unknown>;
}

type Definition = (typeof lenient extends (service: Record<string, infer One>) => unknown ? One : never) & {};

/** One call as its transport presents it. Unary calls do not use the methods that read and write. */
export interface RpcCall extends Stream<unknown, unknown>, Pick<Call, "peer"> {
  /** The values of a metadata key. */
  metadata(key: string): readonly string[];
  credentials(): Credentials;
}

/** Serves the client RPCs of a node over any transport. The transport only decodes and encodes messages. */
export class RpcServer {
  readonly services: Services;
  readonly pipeline: Pipeline;
  /** All RPCs by path. */
  readonly methods: ReadonlyMap<string, Method>;
  readonly #sessions = new Set<Session>();
  #state: "open" | "draining" | "closed" = "open";

  constructor(services: Services) {
    this.services = services;
    this.pipeline = new Pipeline(services);
    // Each operation of a session, and each watch, is authorized separately.
    const Operate: StreamOperation<unknown, Buffer, Buffer> = {
      permission: () => anyUser,
      serve: (context, _, stream) => this.#serveSession(context, stream),
    };
    const Watch: StreamOperation<unknown, never, never> = {
      permission: () => anyUser,
      serve: (context, _, stream) => new WatchStream(context, stream).ended,
    };
    const table = { KV, Machine, Watch: { Watch }, Lease, Lock, Cluster, Maintenance, Auth, Autopilot };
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

  /** Serves a unary call. `bytes` is the size of the request, unless the transport has reserved memory for it. */
  async unary({ path, operation: declared }: Method, request: unknown, rpc: RpcCall, bytes = 0): Promise<object> {
    const error = requestError(request, rpc);
    const operation = (error === undefined ? declared : rejection) as Operation<unknown, object>;
    const { services, pipeline } = this;
    const cancellation = operation.blocks && new AbortController();
    const stopListening = cancellation && rpc.onClose(() => cancellation.abort());
    const call: Call = {
      name: path,
      deadline: deadlineOf(services.clock, operation.timeoutMs?.(services) ?? services.requestTimeoutMs, rpc.timeoutMs),
      peer: rpc.peer,
      signal: cancellation?.signal,
      isClosed: () => rpc.isClosed(),
      traceparent: services.tracing && rpc.metadata("traceparent"),
      tracestate: services.tracing && rpc.metadata("tracestate"),
    };
    try {
      const output = await pipeline.invoke(
        pipeline.contextFor(operation, rpc),
        operation,
        error ?? request,
        call,
        bytes,
      );
      return { header: headerOf(services), ...output };
    } finally {
      // A call that ends normally closes too, which must not count as a cancellation.
      stopListening?.();
    }
  }

  /** Serves a streaming call. The transport ends the stream when the promise settles. */
  async stream({ path, operation: declared }: Method, request: unknown, rpc: RpcCall): Promise<void> {
    const error = requestError(request, rpc);
    const operation = declared as StreamOperation<unknown, unknown, unknown>;
    const context = await this.open(
      path,
      (error === undefined ? operation : rejection) as typeof operation,
      request,
      rpc,
    );
    if (error !== undefined) throw error;
    if (!rpc.isClosed()) await operation.serve(context, request, rpc);
  }

  /** Authorizes the start of a stream. The caller is always identified, since authentication may be enabled while it is open. */
  async open<Input>(path: string, rule: AccessRule<Input>, input: Input, rpc: RpcCall): Promise<RequestContext> {
    const context = this.pipeline.contextFor({ needsCaller: true }, rpc);
    await authorize(context, rule, input, { name: path, peer: rpc.peer });
    return context;
  }

  /** Tells the clients of all current and future sessions to move to another node. */
  drain(): void {
    if (this.#state === "open") this.#state = "draining";
    for (const session of this.#sessions) session.drain();
  }

  /** Ends all current and future sessions. */
  close(): void {
    this.#state = "closed";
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

function requestError(request: unknown, rpc: RpcCall): Error | undefined {
  if (isMalformed(request)) return malformedError(request.malformed);
  // Older nodes ignore this metadata, so honouring it would be unsafe in a mixed cluster.
  if (rpc.metadata("idempotency-key").length === 0) return undefined;
  return invalid("idempotency_key", "idempotency-key is not supported as gRPC metadata; call KV.Write or KV.TxnOnce");
}
