import { messageOf } from "@quorate/primitives";
import { type SessionFailure, operateMethod, services } from "@quorate/protos/codecs";
import { type Caller, type Credentials, system } from "../../store/auth/caller.ts";
import type { CallEvents, ClientCall, Ending, NodeConnection } from "../../cluster/standby/port.ts";
import { toWireError } from "../operation.ts";
import type { Method, RpcCall, RpcServer } from "./server.ts";

/** Has the shape of `Connection` in `@quorate/client/local`. */
export interface InProcessConnection extends NodeConnection {
  readonly isProxied: boolean;
  ping(onAlive: () => void): void;
}

export interface InProcessOptions {
  /** Returns the `authorization` metadata of each call. */
  readonly authorization?: () => string | undefined;
  /**
   * Whether the client is the program that embeds the node. Its sessions and watches then run as the node itself. Its
   * other calls present `authorization`, which names them in the audit log.
   */
  readonly isEmbedder?: boolean;
  /** The result of `grpc.health.v1.Health/Check`; true by default. */
  readonly isServing?: () => boolean;
}

const healthPath = "/grpc.health.v1.Health/Check";
const embedderPaths: ReadonlySet<string> = new Set([operateMethod.path, services.Watch.Watch.path]);

/** Connects a client to a node in the same process, without a socket. Messages are delivered through the node's clock. */
export function inProcessConnection(server: RpcServer, options: InProcessOptions = {}): InProcessConnection {
  const calls = new Set<InProcessCall>();
  let isOpen = true;
  return {
    get isOpen() {
      return isOpen;
    },
    isProxied: false,
    call(path, timeoutMs, events, trace) {
      const metadata = { authorization: options.authorization?.(), ...trace };
      const call: InProcessCall = new InProcessCall(server, path, timeoutMs ?? Number.POSITIVE_INFINITY, metadata, {
        message: (bytes) => events.message(bytes),
        drained: () => events.drained?.(),
        ended(ending) {
          calls.delete(call);
          events.ended(ending);
        },
      });
      if (options.isEmbedder === true && embedderPaths.has(path)) call.caller = system;
      calls.add(call);
      if (!isOpen) call.abort({ kind: "unsent" });
      else if (path === healthPath)
        call.finish({ kind: "ok" }, Buffer.of(0x08, options.isServing?.() === false ? 2 : 1));
      return call.client;
    },
    ping: (onAlive) => server.services.clock.defer(onAlive),
    destroy() {
      isOpen = false;
      for (const call of calls) call.abort(transportFailure(14, "Connection dropped"));
    },
    retire() {
      isOpen = false;
    },
  };
}

function transportFailure(code: number, message: string): SessionFailure {
  return { kind: "error", code, message, reason: "", outcome: "", metadata: {} };
}

/** The server's end of a call, with one queue in each direction. */
class InProcessCall implements RpcCall {
  readonly timeoutMs: number;
  readonly client: ClientCall;
  caller: Caller | undefined;
  readonly #server: RpcServer;
  readonly #method: Method | undefined;
  readonly #metadata: Readonly<Record<string, string | undefined>>;
  readonly #events: CallEvents;
  /** Undefined marks the end of the request stream. */
  readonly #requests: (Buffer | undefined)[] = [];
  readonly #responses: { readonly encode: () => Buffer; readonly onSent?: (() => void) | undefined }[] = [];
  readonly #closeListeners = new Set<() => void>();
  #reader: ((bytes: Buffer | undefined) => void) | undefined;
  #isServerPaused = false;
  #isClientPaused = false;
  #needsDrain = false;
  #isScheduled = false;
  #ending: Ending | undefined;
  #hasEnded = false;

  constructor(
    server: RpcServer,
    path: string,
    timeoutMs: number,
    metadata: Readonly<Record<string, string | undefined>>,
    events: CallEvents,
  ) {
    this.timeoutMs = timeoutMs;
    this.#server = server;
    this.#metadata = metadata;
    this.#events = events;
    const send = (bytes: Buffer | undefined): boolean => {
      if (!this.isClosed()) this.#requests.push(bytes);
      this.#scheduleDelivery();
      this.#needsDrain ||= this.#isServerPaused;
      return !this.#needsDrain;
    };
    const setPaused = (isPaused: boolean): void => {
      this.#isClientPaused = isPaused;
      this.#scheduleDelivery();
    };
    this.client = {
      // The message is copied, because the node keeps slices of a request and the client may reuse its buffer.
      write: (message) => send(Buffer.from(message)),
      end: () => void send(undefined),
      pause: () => setPaused(true),
      resume: () => setPaused(false),
      cancel: () => this.abort(),
    };
    const method = server.methods.get(path);
    this.#method = method;
    server.services.clock.defer(() => {
      if (this.isClosed()) return;
      if (method === undefined) return this.finish(transportFailure(12, `the node does not implement ${path}`));
      if (method.requestStream) return void this.#serve(method, undefined);
      this.#reader = (bytes) => {
        this.#reader = () => {};
        if (bytes === undefined) this.finish(transportFailure(12, "the call has no request message"));
        else void this.#serve(method, bytes);
      };
      this.#deliverQueued();
    });
  }

  get unsent(): number {
    return this.#responses.length;
  }

  metadata(key: string): readonly string[] {
    const value = this.#metadata[key];
    return value === undefined ? [] : [value];
  }

  credentials(): Credentials {
    return { authorization: this.#metadata["authorization"], certified: () => undefined, from: () => "in-process" };
  }

  isClosed(): boolean {
    return this.#ending !== undefined;
  }

  onClose(listener: () => void): () => void {
    this.#closeListeners.add(listener);
    return () => void this.#closeListeners.delete(listener);
  }

  read(onRequest: (request: unknown) => void, onEnd: () => void): void {
    this.#reader = (bytes) => (bytes === undefined ? onEnd() : onRequest(this.#method?.requestDeserialize(bytes)));
    this.#scheduleDelivery();
  }

  pause(): void {
    this.#isServerPaused = true;
  }

  resume(): void {
    if (this.#isServerPaused) this.#scheduleDelivery();
    this.#isServerPaused = false;
  }

  write(response: unknown, onSent?: () => void): void {
    if (this.isClosed()) return;
    this.#responses.push({ encode: () => (this.#method as Method).responseSerialize(response), onSent });
    this.#scheduleDelivery();
  }

  /** Ends the call after the queued responses. */
  finish(ending: Ending, last?: Buffer): void {
    if (this.isClosed()) return;
    if (last !== undefined) this.#responses.push({ encode: () => last });
    this.#ending = ending;
    this.#requests.length = 0;
    for (const listener of this.#closeListeners) listener();
    this.#scheduleDelivery();
  }

  /** Ends the call immediately and discards the queued responses. */
  abort(ending: Ending = transportFailure(1, "Call cancelled")): void {
    this.finish(ending);
    // The client must not see a complete stream if a response is missing.
    if (this.#responses.length > 0) this.#ending = ending;
    for (const { onSent } of this.#responses.splice(0)) onSent?.();
    this.#scheduleDelivery();
  }

  async #serve(method: Method, bytes: Buffer | undefined): Promise<void> {
    try {
      const request: unknown = bytes && method.requestDeserialize(bytes);
      if (method.responseStream) await this.#server.stream(method, request, this);
      else
        this.write(
          await new Promise((resolve, reject) => this.#server.unary(method, request, this, { resolve, reject })),
        );
      this.finish({ kind: "ok" });
    } catch (error) {
      this.finish(toWireError(this.#server.services, method.path, error));
    }
  }

  #scheduleDelivery(): void {
    if (this.#isScheduled || this.#hasEnded) return;
    this.#isScheduled = true;
    this.#server.services.clock.defer(() => {
      this.#isScheduled = false;
      this.#deliverQueued();
    });
  }

  #deliverQueued(): void {
    if (this.#hasEnded) return;
    while (this.#reader !== undefined && !this.#isServerPaused && this.#requests.length > 0) {
      this.#reader(this.#requests.shift());
    }
    if (this.#needsDrain && !this.#isServerPaused) {
      this.#needsDrain = false;
      this.#events.drained?.();
    }
    while (!this.#isClientPaused) {
      const response = this.#responses.shift();
      if (response === undefined) break;
      try {
        this.#events.message(response.encode());
      } catch (error) {
        this.#ending = undefined;
        this.abort(transportFailure(13, `the response cannot be read: ${messageOf(error)}`));
      }
      response.onSent?.();
    }
    if (this.#ending === undefined || this.#responses.length > 0) return;
    this.#hasEnded = true;
    this.#events.ended(this.#ending);
  }
}
