import { connect, type Socket } from "node:net";
import { bothWays, type Fault, type Impairment, noImpairment } from "./fault.ts";
import { Pipe } from "./pipe.ts";

/** All connections from one source (a node or the clients) to one node, and their current fault. */
export class Link {
  /** The number of connections so far, including closed ones. */
  accepted = 0;
  readonly #random: () => number;
  readonly #connections = new Set<Connection>();
  #fault: Fault | undefined;

  constructor(random: () => number) {
    this.#random = random;
  }

  get connections(): number {
    return this.#connections.size;
  }

  get fault(): Fault | undefined {
    return this.#fault;
  }

  /** Heals the current fault and then applies this one, to both existing and new connections. */
  set(fault: Fault): void {
    this.heal();
    this.#fault = fault;
    for (const connection of this.#connections) connection.applyFault(fault);
  }

  /** Ends the fault, and resets connections that lost bytes or were never established. */
  heal(): void {
    this.#fault = undefined;
    for (const connection of this.#connections) connection.heal();
  }

  /** Silences the existing connections permanently without closing them, as when a firewall forgets their state. */
  freeze(): void {
    for (const connection of this.#connections) connection.freeze();
  }

  /** Takes over a connection that was just accepted. */
  accept(inbound: Socket, port: number): void {
    const connection = new Connection(inbound, () => this.#connections.delete(connection));
    this.accepted++;
    this.#connections.add(connection);
    if (this.#fault !== undefined) connection.applyFault(this.#fault);
    if (this.#fault?.kind !== "half-open" && this.#fault?.kind !== "refuse") connection.open(port, this.#random);
  }

  close(): void {
    for (const connection of this.#connections) connection.reset();
  }
}

/** One proxied connection: the socket from the connecting side, and the socket to the node. */
class Connection {
  readonly #inbound: Socket;
  readonly #onEnd: () => void;
  #outbound: Socket | undefined;
  #there: Pipe | undefined;
  #back: Pipe | undefined;
  #fault: Fault | undefined;
  #isFrozen = false;

  constructor(inbound: Socket, onEnd: () => void) {
    this.#inbound = inbound;
    this.#onEnd = onEnd;
    inbound.on("error", () => undefined);
    inbound.on("close", () => this.#onClose(inbound, this.#outbound));
  }

  /** Connects to the node. */
  open(port: number, random: () => number): void {
    const outbound = connect({ port, host: "127.0.0.1", allowHalfOpen: true, noDelay: true });
    this.#outbound = outbound;
    outbound.on("error", () => {
      if (!this.#isFrozen) resetSocket(this.#inbound);
    });
    outbound.on("close", () => this.#onClose(outbound, this.#inbound));
    this.#there = new Pipe(this.#inbound, outbound, random);
    this.#back = new Pipe(outbound, this.#inbound, random);
    if (this.#fault !== undefined) this.applyFault(this.#fault);
    // The socket has been paused since it was accepted, so no data arrived before the listeners were attached.
    this.#inbound.resume();
  }

  freeze(): void {
    this.applyFault(bothWays({ kind: "hold" }));
    this.#isFrozen = true;
  }

  applyFault(fault: Fault): void {
    if (this.#isFrozen) return;
    this.#fault = fault;
    switch (fault.kind) {
      case "impair":
        this.#impair(fault.there, fault.back);
        return;
      case "half-open":
        this.#impair({ kind: "drop" }, { kind: "drop" });
        return;
      case "reset":
        this.#there?.resetAfter(fault.afterBytes, () => this.reset());
        return;
      case "refuse":
        this.reset();
    }
  }

  heal(): void {
    if (this.#isFrozen) return;
    this.#fault = undefined;
    const isAlive = this.#outbound !== undefined && !this.#inbound.destroyed && !this.#outbound.destroyed;
    if (!isAlive || this.#there?.lossy || this.#back?.lossy) {
      this.reset();
      return;
    }
    this.#impair(noImpairment, noImpairment);
    this.#there?.cancelReset();
  }

  /** Resets the connection so that both sides see an error, whatever their state. */
  reset(): void {
    resetSocket(this.#inbound);
    resetSocket(this.#outbound);
    this.#propagateClose(undefined);
  }

  #impair(there: Impairment, back: Impairment): void {
    this.#there?.impair(there);
    this.#back?.impair(back);
  }

  /** After an orderly close, the pipe ends the other side once it has forwarded the delayed bytes. */
  #onClose(closed: Socket, other: Socket | undefined): void {
    const isOrderly = closed.readableEnded && closed.writableFinished;
    if (!isOrderly || other?.destroyed !== false) this.#propagateClose(other);
  }

  /** Propagates a close to the other side. If the fault drops the close too, the other side stays half-open. */
  #propagateClose(other: Socket | undefined): void {
    const isLost = this.#fault?.kind === "half-open" || (this.#fault?.kind === "impair" && blocksTraffic(this.#fault));
    if (isLost && other !== undefined && !other.destroyed) return;
    this.#there?.close();
    this.#back?.close();
    resetSocket(other);
    this.#onEnd();
  }
}

function resetSocket(socket: Socket | undefined): void {
  if (socket === undefined || socket.destroyed) return;
  // libuv cannot reset a socket whose shutdown is in progress.
  if (socket.writableEnded && !socket.writableFinished) socket.destroy();
  else socket.resetAndDestroy();
}

function blocksTraffic({ there, back }: { readonly there: Impairment; readonly back: Impairment }): boolean {
  return [there, back].some(({ kind }) => kind === "drop" || kind === "hold");
}
