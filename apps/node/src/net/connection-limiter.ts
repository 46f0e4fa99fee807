import { once } from "node:events";
import type { Socket } from "node:net";
import { ServiceError } from "@quorate/services/internal";
import { withTimeout } from "@quorate/primitives";
import { systemClock } from "@quorate/transport-grpc/system";
import type { Logger } from "../base/log.ts";
import { LogThrottle } from "../base/log-throttle.ts";
import { limitUnsent } from "./unsent-limit.ts";

/** The connection limits of a node. */
export interface ConnectionLimits {
  /** Client connections, gRPC and HTTP together. */
  readonly clients: number;
  /** The number of connections beyond the client limit, for peers and for returning OVERLOADED to clients. */
  readonly spare: number;
  /** What the kernel may queue for each connection. Default: its own limit. */
  readonly unsentBytes?: number | undefined;
}

/** Whether a new connection is served, takes a spare slot, or is closed. */
export type ConnectionSlot = "served" | "spare" | "none";

/** After this long, a connection that has sent nothing, or was rejected, may be closed to free its slot. */
const evictAfterMs = 1_000;

/** Limits connections, so that file descriptors remain for the store and for peers. */
export class ConnectionLimiter {
  readonly #limits: ConnectionLimits;
  readonly #log: Logger;
  /** Open connections with their arrival times, oldest first. */
  readonly #open: Map<Socket, number> = new Map();
  /** Rejected connections by remote address; they are closed when their slots are needed. */
  readonly #rejected: Map<string, Socket> = new Map();
  readonly #throttle = new LogThrottle();
  readonly #limitUnsent: ((socket: Socket) => void) | undefined;

  constructor(limits: ConnectionLimits, log: Logger) {
    this.#limits = limits;
    this.#log = log;
    this.#limitUnsent = limits.unsentBytes === undefined ? undefined : limitUnsent(limits.unsentBytes);
  }

  /** Tracks a connection until it closes, if a slot is free. */
  admit(socket: Socket): ConnectionSlot {
    const { clients, spare } = this.#limits;
    // First evict idle connections that have sent nothing.
    if (this.#open.size >= clients) this.#evict(this.#open.keys(), ({ bytesRead }) => bytesRead === 0);
    if (this.#open.size >= clients) this.#warnOfOverload();
    if (this.#open.size >= clients + spare) this.#evict(this.#rejected.values(), () => true);
    if (this.#open.size >= clients + spare) return "none";
    this.#open.set(socket, performance.now());
    this.#limitUnsent?.(socket);
    const slot = this.#open.size > clients ? "spare" : "served";
    const remote = remoteAddressOf(socket);
    if (slot === "spare") this.#rejected.set(remote, socket);
    socket.once("close", () => {
      this.#open.delete(socket);
      if (this.#rejected.get(remote) === socket) this.#rejected.delete(remote);
    });
    return slot;
  }

  /** Resolves when both sides have closed every connection. Connections still open at the timeout are destroyed. */
  async waitUntilClosed(timeoutMs: number): Promise<void> {
    // A connection that sent nothing has no response to lose.
    for (const socket of this.#open.keys()) if (socket.bytesRead === 0) socket.destroy();
    const closed = Promise.allSettled([...this.#open.keys()].map((socket) => once(socket, "close")));
    // This timer keeps the event loop alive; an otherwise idle process would exit here.
    await withTimeout(systemClock, timeoutMs, closed);
    this.destroyAll();
  }

  /** Destroys all connections, including those that have not completed a handshake. */
  destroyAll(): void {
    for (const socket of this.#open.keys()) socket.destroy();
  }

  /** Marks the connection from this address (`HOST:PORT`) as a peer's, so that it is never evicted. */
  markAsPeer(remote: string): void {
    this.#rejected.delete(remote);
  }

  /** Closes matching connections, oldest first, except recent ones. */
  #evict(sockets: Iterable<Socket>, matches: (socket: Socket) => boolean): void {
    const since = performance.now() - evictAfterMs;
    for (const socket of sockets) {
      if ((this.#open.get(socket) ?? 0) > since) return;
      if (!matches(socket)) continue;
      socket.destroy();
      this.#open.delete(socket);
    }
  }

  #warnOfOverload(): void {
    const message =
      "too many connections; rejecting new clients. Raise the open file limit (ulimit -n) or the memory limit";
    if (this.#throttle.shouldLog(message)) this.#log.warn({ connections: this.#open.size }, message);
  }
}

/** Identifies a connection, with or without TLS. */
export function remoteAddressOf({ remoteAddress, remotePort }: Socket): string {
  return `${remoteAddress}:${remotePort}`;
}

/** The error for a request on a connection beyond the client limit. */
export function tooManyConnectionsError({ name }: { readonly name: string }): ServiceError {
  return new ServiceError("OVERLOADED", `${name} has too many connections; use another node or open fewer connections`);
}
