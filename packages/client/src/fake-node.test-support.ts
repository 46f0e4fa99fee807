import { constants } from "node:http2";
import type { ServerHttp2Stream } from "node:http2";
import { promisify } from "node:util";
import { Metadata, Server, ServerCredentials, status } from "@grpc/grpc-js";
import type {
  ServerDuplexStream,
  ServerUnaryCall,
  ServerWritableStream,
  UntypedServiceImplementation,
  sendUnaryData,
} from "@grpc/grpc-js";
import { freePort } from "@quorate/harness/ports";
import { hasWriteOptions } from "@quorate/protos/calls";
import {
  WireWriter,
  decodeErrorDetails,
  encodeErrorDetails,
  errorDetailsKey,
  operateMethod,
  readRequests,
  services,
  writeDraining,
  writeHeader,
  writeOwnerUrl,
  writeResponse,
} from "@quorate/protos/contract";
import { addHealthService } from "./connection/health.test-support.ts";
import { FakeWatches } from "./watching/fake-watches.test-support.ts";
import type {
  ChangeProgress,
  ListRequestReceived,
  SessionFailure,
  SessionHeader,
  SessionOperation,
  SessionResult,
} from "@quorate/protos/contract";

/** An error response with the trailers that a real node sends. */
export class NodeRejection extends Error {
  readonly code: number;
  readonly metadata = new Metadata();

  constructor(code: number, reason?: string, outcome?: string, facts: Readonly<Record<string, string>> = {}) {
    super(`refused with ${reason ?? "no reason"}`);
    this.code = code;
    if (reason !== undefined) {
      this.metadata.set("quorate-reason", reason);
      const details = encodeErrorDetails({ code, message: this.message, reason, metadata: facts });
      this.metadata.set(errorDetailsKey, details);
    }
    if (outcome !== undefined) this.metadata.set("quorate-outcome", outcome);
  }
}

/** The context of a call, as passed to a handler. */
export interface CallContext {
  /** The time remaining until the client's deadline when the call arrives. */
  readonly deadlineMs: number;
  /** Resolves when the client cancels the call. */
  readonly cancelled: Promise<void>;
}

type Handler = (request: never, incoming: CallContext) => object | Promise<object>;
type StreamHandler = (request: never, send: (progress: ChangeProgress) => void) => void | Promise<void>;

/** A handler that never responds. */
export const neverRespond = (): Promise<never> => new Promise(() => {});

type SessionStream = ServerDuplexStream<Buffer, Buffer>;

/** A fake node that listens on a real socket and stores values in memory. Tests can override any method. */
export class FakeNode {
  /** Whether nodes started from now on support sessions. */
  static hasSessions = true;

  readonly name: string;
  /** The open sessions. */
  readonly sessions: Set<SessionStream> = new Set();
  /** The number of requests and bytes of each message received on a session. */
  readonly messages: { readonly requests: number; readonly bytes: number }[] = [];
  clusterId = "c1";
  epoch = 1;
  members: readonly { readonly name: string; readonly peerUrl: string }[] = [];
  joining: readonly { readonly name: string; readonly peerUrl: string }[] = [];
  /** The names of the methods called so far, such as "Put" or "MemberList". */
  readonly calls: string[] = [];
  /** While true, calls are recorded but get no response, as with a paused process. */
  paused = false;
  /** The error with which new sessions are rejected. */
  sessionFailure: NodeRejection | undefined;
  /** The URL that every session response suggests as the node to send writes to. */
  ownerUrl = "";
  /** The result of health checks. */
  isServing = true;
  /** Handler overrides by method name, such as `Put`. */
  readonly on: Record<string, Handler> = {};
  readonly onStream: Record<string, StreamHandler> = {};
  readonly values: Map<string, Buffer>;
  readonly watches: FakeWatches;
  private server = new Server();
  private port = 0;

  private constructor(name: string, values: Map<string, Buffer>) {
    this.name = name;
    this.values = values;
    this.watches = new FakeWatches(values, () => (this.paused ? undefined : this.header()));
  }

  static async start(name = "n1", values: Map<string, Buffer> = new Map()): Promise<FakeNode> {
    const node = new FakeNode(name, values);
    await node.listen();
    return node;
  }

  get url(): string {
    return `http://127.0.0.1:${this.port}`;
  }

  /** Returns how often a method was called. */
  callCount(method: string): number {
    return this.calls.filter((name) => name === method).length;
  }

  /** Breaks all connections and frees the port. */
  kill(): void {
    this.server.forceShutdown();
  }

  /** Shuts down gracefully: completes the calls in flight, rejects new ones, and frees the port. */
  stop(): Promise<void> {
    this.announceDraining();
    return promisify(this.server.tryShutdown.bind(this.server))();
  }

  /** Restarts the server on the same port. */
  async restart(): Promise<void> {
    this.kill();
    this.server = new Server();
    await this.listen();
  }

  private async listen(): Promise<void> {
    const { KV, Machine, Cluster, Maintenance } = services;
    for (const service of [KV, Machine, Cluster, Maintenance]) {
      const methods = Object.entries(service).filter(([method]) => method !== "MemberWatch");
      const handlers = methods.map(([method, { responseStream }]) => [
        method,
        responseStream
          ? this.createStreamHandler(method)
          : this.createUnaryHandler(service === Machine && method !== "Execute" ? `Machine.${method}` : method),
      ]);
      this.server.addService(service, Object.fromEntries(handlers) as UntypedServiceImplementation);
    }
    this.server.addService(services.Watch, { Watch: this.watches.handler });
    addHealthService(this.server, () => {
      this.calls.push("Check");
      return Buffer.from([0x08, this.isServing ? 1 : 2]);
    });
    if (FakeNode.hasSessions) {
      this.server.addService({ Operate: operateMethod }, { Operate: (call: SessionStream) => this.serveSession(call) });
    }
    const bind = promisify(this.server.bindAsync.bind(this.server));
    this.port = await bind(`127.0.0.1:${this.port}`, ServerCredentials.createInsecure());
  }

  private createUnaryHandler(method: string) {
    return (call: ServerUnaryCall<never, object>, callback: sendUnaryData<object>): void => {
      this.calls.push(method);
      if (this.paused) return;
      const cancelled = new Promise<void>((resolve) => call.on("cancelled", resolve));
      const incoming = { deadlineMs: Number(call.getDeadline()) - Date.now(), cancelled };
      const handler = this.on[method] ?? this.defaultHandlers[method];
      if (handler === undefined) {
        callback(new NodeRejection(status.UNIMPLEMENTED));
        return;
      }
      void (async () => handler(call.request, incoming))().then(
        (response) => callback(null, { header: this.header(), ...response }),
        (error: Error) => callback(error),
      );
    };
  }

  /** Notifies all open sessions that the node is draining. */
  announceDraining(): void {
    for (const serveSession of this.sessions) {
      const writer = new WireWriter();
      writeDraining(writer);
      serveSession.write(writer.finish());
    }
  }

  /** Resets all sessions with REFUSED_STREAM even though requests were processed, as a faulty proxy may. */
  refuseSessions(): void {
    for (const serveSession of this.sessions) {
      const { call } = serveSession as unknown as { readonly call: { readonly stream: ServerHttp2Stream } };
      call.stream.close(constants.NGHTTP2_REFUSED_STREAM);
    }
  }

  private serveSession(call: SessionStream): void {
    if (this.sessionFailure !== undefined) return void call.emit("error", this.sessionFailure);
    this.sessions.add(call);
    const cancelled = new Promise<void>((resolve) => call.on("cancelled", resolve));
    void cancelled.then(() => this.sessions.delete(call));
    let running = 0;
    let isEnded = false;
    const endIfDone = (): void => {
      if (isEnded && running === 0) call.end();
    };
    call.on("end", () => {
      this.sessions.delete(call);
      isEnded = true;
      endIfDone();
    });
    call.on("data", (message: Buffer) => {
      const requests = readRequests(message);
      this.messages.push({ requests: requests.length, bytes: message.length });
      for (const { id, timeoutMs, operation } of requests) {
        if (operation === undefined) throw new Error("a request has no operation");
        const method = hasWriteOptions(operation) ? this.methodNameFor(operation) : methodOf[operation.kind];
        this.calls.push(method);
        if (this.paused) continue;
        const handler = this.on[method] ?? this.defaultHandlers[method];
        running++;
        void (async () => {
          if (handler === undefined) throw new NodeRejection(status.UNIMPLEMENTED);
          return handler(toUnaryRequest(operation) as never, { deadlineMs: timeoutMs, cancelled });
        })()
          .then(
            (response) => toSessionResult(operation.kind, response),
            (error: Error): SessionResult => toSessionFailure(error),
          )
          .then((result) => {
            const writer = new WireWriter();
            writeHeader(writer, this.header());
            writeOwnerUrl(writer, this.ownerUrl);
            writeResponse(writer, id, result);
            call.write(writer.finish());
            running--;
            endIfDone();
          });
      }
    });
  }

  private methodNameFor({ kind }: SessionOperation): string {
    return kind === "txn" ? "TxnOnce" : "Write";
  }

  private createStreamHandler(method: string) {
    return (call: ServerWritableStream<never, ChangeProgress>): void => {
      this.calls.push(method);
      if (this.paused) return;
      const handler = this.onStream[method] ?? ((_request, send) => send({ phase: "DONE", epoch: this.epoch }));
      void (async () => handler(call.request, (progress) => call.write(progress)))().then(
        () => call.end(),
        (error: Error) => call.emit("error", error),
      );
    };
  }

  private readonly defaultHandlers: Record<string, Handler> = {
    Get: ({ key }: { key: string }) => {
      const value = this.values.get(key);
      return value === undefined ? {} : { value, revision: `r-${key}`, version: 1 };
    },
    Put: ({ key, value }: { key: string; value: Buffer }) => {
      const created = !this.values.has(key);
      this.values.set(key, Buffer.from(value));
      FakeWatches.notifyChange(this.values, key);
      return { revision: `r-${key}`, version: 1, created };
    },
    Delete: ({ key }: { key: string }) => {
      const deleted = this.values.delete(key) ? 1 : 0;
      FakeWatches.notifyChange(this.values, key);
      return { deleted };
    },
    /** Returns at most three keys per page, even if the limit is higher. */
    List: ({ prefix, after, limit, keys: wanted }: ListRequestReceived) => {
      if (wanted.length > 0) {
        const found = wanted.filter((key) => this.values.has(key));
        const entries = found.map((key) => ({ key, value: this.values.get(key), revision: `r-${key}`, version: 1 }));
        return { entries, next: "", mark: "" };
      }
      const keys = [...this.values.keys()].filter((key) => key.startsWith(prefix) && key > after).toSorted();
      const some = keys.slice(0, Math.min(limit || 3, 3));
      const entries = some.map((key) => ({ key, value: this.values.get(key), revision: `r-${key}`, version: 1 }));
      const next = keys.length > some.length ? some.at(-1) : "";
      return { entries, next, mark: "" };
    },
    CompareAndSet: ({ key, value }: { key: string; value: Buffer }) => {
      this.values.set(key, Buffer.from(value));
      return { revision: `r-${key}`, version: 2 };
    },
    Status: () => ({
      version: "1.2.3",
      storeId: `store-${this.name}`,
      stage: "member",
      members: this.members.length,
      standings: [{ name: "n9", storeId: "s9", state: "whole", missing: "0", comparedMs: "12" }],
    }),
    MemberList: () => ({ members: this.members, joining: this.joining, joint: this.joining.length > 0 }),
    ReconfigurationStatus: () => ({ inProgress: false }),
    Abort: () => ({ members: this.members }),
  };

  private header(): SessionHeader {
    return { clusterId: this.clusterId, member: this.name, epoch: this.epoch };
  }
}

const methodOf = {
  get: "Get",
  put: "Put",
  delete: "Delete",
  compareAndSet: "CompareAndSet",
  execute: "Execute",
  readState: "Machine.Get",
  deleteState: "Machine.Delete",
  list: "List",
  listStates: "Machine.List",
  completeEffect: "Effect.Complete",
  pollEffects: "Effect.Poll",
  txn: "Txn",
} as const;

const emptyAnswer = {
  value: undefined,
  revision: "",
  version: 0,
  created: false,
  deleted: 0,
  outputJson: "",
  stateJson: "",
};

/** Converts a session operation to the request of the equivalent unary call. */
function toUnaryRequest(received: SessionOperation): object {
  const { kind: _, ...operation } = received;
  if ("ifRevision" in operation) {
    const { ifRevision, ...rest } = operation;
    return ifRevision === undefined ? rest : { ...rest, ifRevision, _ifRevision: "ifRevision" };
  }
  if (!("expected" in operation) || operation.expected === undefined) return operation;
  const { expected, ...rest } = operation;
  return expected.kind === "absent"
    ? { ...rest, expected: "absent", absent: {} }
    : { ...rest, expected: "revision", revision: expected.revision };
}

/** Converts a unary response, whose uint64 fields may be strings, to a session result. */
function toSessionResult(kind: SessionOperation["kind"], response: object): SessionResult {
  const { version, deleted, ...rest }: Record<string, unknown> = { ...emptyAnswer, ...response };
  return { ...rest, version: Number(version), deleted: Number(deleted), kind } as unknown as SessionResult;
}

function toSessionFailure(error: Error): SessionFailure {
  const { code, metadata } = error instanceof NodeRejection ? error : new NodeRejection(status.UNKNOWN);
  const details = metadata.get(errorDetailsKey)[0];
  return {
    kind: "error",
    code,
    message: error.message,
    reason: String(metadata.get("quorate-reason")[0] ?? ""),
    outcome: String(metadata.get("quorate-outcome")[0] ?? ""),
    metadata: (details instanceof Uint8Array ? decodeErrorDetails(details) : undefined)?.metadata ?? {},
  };
}

/** Returns a URL at which no server listens. */
export async function findUnusedUrl(): Promise<string> {
  return `http://127.0.0.1:${await freePort()}`;
}
