import type { IncomingMessage, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import { waitForCallback } from "@quorate/primitives";
import { systemClock } from "@quorate/transport-grpc/system";
import { type HttpError, invalidRequestError } from "./problem.ts";
import { onceResponseClosed } from "../net/response-close.ts";
import { splitTarget } from "./target.ts";
import { tryOrUndefined } from "../base/try.ts";

/** How long the headers of the next request may take to arrive after their first byte. */
const headersMsMax = 1_000;

/** A request and its response. */
export interface Exchange {
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
  /** Resolves when the response closes. Created by the first request that waits for it. */
  closed?: Promise<void>;
  /** Called if the parser fails before the body of the request is complete. */
  onBroken?: ((error: HttpError) => void) | undefined;
}

/** The last request and the last write for one resource on a connection. */
interface LatestExchanges {
  readonly any: Exchange;
  readonly change: Exchange | undefined;
}

/**
 * Tracks the pending requests of one connection to prevent two faults (R28): storing a truncated body because
 * Content-Length was too small, and reordering pipelined requests for the same resource.
 */
export class Connection {
  /** The pending exchanges in request order, which is also response order. */
  #open: Exchange[] = [];
  /** Indexes the first {@link #indexed} open requests by resource. It is unused without pipelining. */
  readonly #latest = new Map<string, LatestExchanges>();
  #indexed = 0;
  #broken: HttpError | undefined;
  #onNext: (() => void) | undefined;
  /** Another message has begun, but its headers are incomplete. */
  #hasMore = false;

  constructor(socket: Socket) {
    watchMessageBegin(socket, () => {
      this.#hasMore = true;
    });
  }

  /** The last request, if its response is not sent yet. */
  get last(): Exchange | undefined {
    const last = this.#open.at(-1);
    return last === undefined || isFinished(last) ? undefined : last;
  }

  /** The unfinished part of the last request: its response, or else its body. */
  get inProgress(): ServerResponse | IncomingMessage | undefined {
    const { last } = this;
    if (last !== undefined) return last.response;
    const request = this.#open.at(-1)?.request;
    return request === undefined || request.complete || request.destroyed ? undefined : request;
  }

  exchangeOf(request: IncomingMessage): Exchange | undefined {
    return this.#open.find((exchange) => exchange.request === request);
  }

  /** The error of the parser, if it has already failed within the body of the request. */
  bodyErrorOf(request: IncomingMessage): HttpError | undefined {
    return request.complete ? undefined : this.#broken;
  }

  /** Registers a request. Returns the earlier request that it must wait for, if any. */
  register(request: IncomingMessage, response: ServerResponse): Exchange | undefined {
    if (this.#open.length > 0) this.#dropFinished();
    this.#open.push({ request, response });
    this.#hasMore = false;
    this.#onNext?.();
    return this.#open.length === 1 ? undefined : this.#indexNewRequests();
  }

  /** Records that the last bytes received are not valid HTTP. */
  markBroken(error: HttpError): void {
    this.#broken = error;
    const { last } = this;
    if (last?.request.complete === false) last.onBroken?.(error);
    this.#onNext?.();
  }

  /** Throws unless the request is followed by nothing or by a valid request. Call it before a write. */
  async checkNoTrailingBytes(request: IncomingMessage): Promise<void> {
    if (this.#isLast(request) && this.#broken === undefined && this.#hasMore) await this.#waitForNextRequest();
    if (!this.#isLast(request)) return;
    if (this.#broken !== undefined) throw this.#broken;
    if (this.#hasMore) throw invalidRequestError(400, excessBytesMessage);
  }

  #dropFinished(): void {
    const waiting = this.#open.findIndex((exchange) => !isFinished(exchange));
    const closed = this.#open.splice(0, waiting < 0 ? this.#open.length : waiting);
    this.#indexed = Math.max(0, this.#indexed - closed.length);
    if (this.#latest.size === 0) return;
    for (const exchange of closed) {
      const resource = resourceOf(exchange.request);
      if (this.#latest.get(resource)?.any === exchange) this.#latest.delete(resource);
    }
  }

  /** Indexes the new requests, possibly thousands, and returns the one that the last must wait for. */
  #indexNewRequests(): Exchange | undefined {
    let before: Exchange | undefined;
    for (; this.#indexed < this.#open.length; this.#indexed++) {
      const exchange = this.#open[this.#indexed] as Exchange;
      const resource = resourceOf(exchange.request);
      const latest = this.#latest.get(resource);
      const change = isSafeMethod(exchange.request) ? latest?.change : exchange;
      before = isSafeMethod(exchange.request) ? latest?.change : latest?.any;
      this.#latest.set(resource, { any: exchange, change });
    }
    // A write may have finished while a later read has not.
    return before === undefined || isFinished(before) ? undefined : before;
  }

  #isLast(request: IncomingMessage): boolean {
    return this.#open.at(-1)?.request === request;
  }

  #waitForNextRequest(): Promise<void> {
    return waitForCallback<void>(systemClock, headersMsMax, (onNext) => {
      this.#onNext = onNext;
      return () => (this.#onNext = undefined);
    });
  }
}

const connections = new WeakMap<Socket, Connection>();

export function connectionOf(socket: Socket): Connection {
  return connections.getOrInsertComputed(socket, () => new Connection(socket));
}

/** The unfinished request or response on a connection, if any. It emits `close` when it finishes. */
export function getUnfinishedMessage(socket: Socket): ServerResponse | IncomingMessage | undefined {
  return connections.get(socket)?.inProgress;
}

/** The error for a request that is followed by bytes that are not a request. */
export const excessBytesMessage: string =
  "the request body is longer than its Content-Length; Content-Length must count all bytes of the body, not characters";

/** Uses a callback slot of the HTTP parser that Node.js leaves free. Does nothing if the socket has no such parser. */
function watchMessageBegin(socket: Socket, onBegin: () => void): void {
  const { parser } = socket as { readonly parser?: Record<number, unknown> | null };
  const { kOnMessageBegin: slot } = (parser?.constructor ?? {}) as { readonly kOnMessageBegin?: unknown };
  if (parser && typeof slot === "number") parser[slot] = onBegin;
}

function isFinished({ response }: Exchange): boolean {
  return response.writableFinished || response.destroyed;
}

export function isSafeMethod({ method }: Pick<IncomingMessage, "method">): boolean {
  return method === "GET" || method === "HEAD" || method === "OPTIONS";
}

function resourceOf({ url = "" }: IncomingMessage): string {
  const { path } = splitTarget(url);
  return tryOrUndefined(() => decodeURIComponent(path))?.replace(/^(\/v1\/machines\/.*)\/execute$/s, "$1") ?? path;
}

/** Resolves when the response to a request has been sent. */
export async function waitForResponseSent(exchange: Exchange): Promise<void> {
  const { request, response } = exchange;
  exchange.closed ??= new Promise((resolve) => onceResponseClosed(request.socket, response, resolve));
  await exchange.closed;
  // A pipelined request must not run if the client cannot learn the result of the previous one.
  if (!response.writableFinished || request.socket.destroyed) {
    throw invalidRequestError(
      400,
      "this pipelined request was not run, because the connection closed before the previous response was sent",
    );
  }
}
