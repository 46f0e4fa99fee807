import { once, setMaxListeners } from "node:events";
import type { Socket } from "node:net";
import type { Logger } from "../base/log.ts";

/** How many connections a node takes. */
export interface CrowdLimits {
  /** Of clients, over gRPC and HTTP together. */
  readonly clients: number;
  /** Beyond these, for the other nodes, and for telling a client that it is one too many. */
  readonly spare: number;
}

/** Where a new connection belongs. */
export type Place = "served" | "spare" | "none";

/** Who has connected and said nothing for this long gives way to others, as does who was refused. */
const patienceMs = 1_000;
/** However many are refused, the log says so this often. */
const tellMs = 60_000;

/** Counts connections, so that neither the store nor the other nodes find every descriptor taken. */
export class Crowd {
  readonly #limits: CrowdLimits;
  readonly #log: Logger;
  /** The oldest first, with the time at which it came. */
  readonly #open: Map<Socket, number> = new Map();
  /** Those that were refused, by their remote address: a place for others, should they not leave by themselves. */
  readonly #refused: Map<string, Socket> = new Map();
  #toldAt = Number.NEGATIVE_INFINITY;

  constructor(limits: CrowdLimits, log: Logger) {
    this.#limits = limits;
    this.#log = log;
  }

  /** Counts a connection until it is closed, unless there is no place for it. */
  admit(socket: Socket): Place {
    const { clients, spare } = this.#limits;
    // Those that never said a word go first.
    if (this.#open.size >= clients) this.#close(this.#open.keys(), ({ bytesRead }) => bytesRead === 0);
    if (this.#open.size >= clients) this.#tell();
    if (this.#open.size >= clients + spare) this.#close(this.#refused.values(), () => true);
    if (this.#open.size >= clients + spare) return "none";
    this.#open.set(socket, performance.now());
    const place = this.#open.size > clients ? "spare" : "served";
    const remote = `${socket.remoteAddress}:${socket.remotePort}`;
    if (place === "spare") this.#refused.set(remote, socket);
    socket.once("close", () => {
      this.#open.delete(socket);
      if (this.#refused.get(remote) === socket) this.#refused.delete(remote);
    });
    return place;
  }

  /** Resolves when all of them are closed, on both sides. Those that are not when the time is over are cut. */
  async gone(timeoutMs: number): Promise<void> {
    // Who never said a word hears no answer that might be lost.
    for (const socket of this.#open.keys()) if (socket.bytesRead === 0) socket.destroy();
    const late = new AbortController();
    setMaxListeners(0, late.signal);
    // A timer that keeps the process: a program that has nothing else to do would end in the middle of this.
    const timer = setTimeout(() => late.abort(), timeoutMs);
    await Promise.allSettled([...this.#open.keys()].map((socket) => once(socket, "close", { signal: late.signal })));
    clearTimeout(timer);
    this.cut();
  }

  /** Closes all of them, those also that no server has heard of, since nothing or half a handshake came on them. */
  cut(): void {
    for (const socket of this.#open.keys()) socket.destroy();
  }

  /** The connection from this address (`HOST:PORT`) is another node's, and stays. */
  keep(remote: string): void {
    this.#refused.delete(remote);
  }

  /** Closes such connections, the oldest first, unless they have only just come. */
  #close(sockets: Iterable<Socket>, isSuch: (socket: Socket) => boolean): void {
    const since = performance.now() - patienceMs;
    for (const socket of sockets) {
      if ((this.#open.get(socket) ?? 0) > since) return;
      if (!isSuch(socket)) continue;
      socket.destroy();
      this.#open.delete(socket);
    }
  }

  #tell(): void {
    const now = performance.now();
    if (now - this.#toldAt < tellMs) return;
    this.#toldAt = now;
    this.#log.warn(
      { connections: this.#open.size },
      "too many connections: further clients are refused; allow more open files (ulimit -n) or more memory",
    );
  }
}
