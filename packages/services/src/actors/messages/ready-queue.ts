import { MultiMap } from "@quorate/primitives";
import type { Route } from "./routes.ts";

// Groups routes (sender and receiver pairs) into batches that are delivered in one transaction each. It performs no
// I/O.

/** The maximum number of routes in a batch, and the number of messages after which it takes no further route. */
const routesMax = 64;
const messagesMax = 256;

/**
 * After this many skips a route is batched anyway, because a route between two busy registers might never find both
 * free.
 */
const skipsMax = 3;

/** Routes that share a register. */
export interface Batch {
  readonly routes: readonly Route[];
  /** The approximate size of their registers and messages. */
  readonly bytes: number;
}

export interface BatchLimits {
  readonly bytesMax: number;
  /** The size of a register, if it is known. */
  readonly sizeOf: (register: string) => number | undefined;
}

/**
 * The routes that this node is about to deliver. Fair-queuing groups (flows) take turns, so the backlog of a message
 * loop does not delay other messages. While a batch uses a register, the other routes of that register accumulate for
 * the next batch.
 */
export class ReadyQueue {
  /** The routes that may start a batch, by flow. */
  readonly #byFlow = new MultiMap<number, Route>();
  /** The fair-queuing groups that have a route which may start a batch, in round-robin order. */
  readonly #flows = new Set<number>();
  readonly #bySender = new MultiMap<string, Route>();
  readonly #byReceiver = new MultiMap<string, Route>();
  /** The routes of the running batches, by register. */
  readonly #busy = new MultiMap<string, Route>();

  add(route: Route): void {
    route.skips = 0;
    this.#bySender.add(route.sender, route);
    this.#byReceiver.add(route.receiver, route);
    this.#enqueueInFlow(route);
  }

  remove(route: Route): void {
    this.#unindexRoute(route);
    // Other routes that waited for the removed route's registers may have been queued behind it.
    this.#requeueRoutesOf(route.sender);
    this.#requeueRoutesOf(route.receiver);
  }

  #unindexRoute(route: Route): void {
    this.#bySender.delete(route.sender, route);
    this.#byReceiver.delete(route.receiver, route);
    this.#byFlow.delete(route.flow, route);
    if (this.#byFlow.get(route.flow).size === 0) this.#flows.delete(route.flow);
  }

  #enqueueInFlow(route: Route): void {
    this.#byFlow.add(route.flow, route);
    this.#flows.add(route.flow);
  }

  #isBusy(register: string): boolean {
    return this.#busy.get(register).size > 0;
  }

  /** Removes the next batch from the queue, and marks its registers as busy until {@link release}. */
  take(limits: BatchLimits): Batch | undefined {
    for (const flow of this.#flows) {
      const first = this.#byFlow.get(flow).values().next().value as Route;
      this.#byFlow.delete(flow, first);
      this.#flows.delete(flow);
      // The iteration reaches the flow again after the others.
      if (this.#byFlow.get(flow).size > 0) this.#flows.add(flow);
      const batch = this.#buildBatch(first, limits);
      if (batch.routes.length === 0) continue;
      for (const route of batch.routes) {
        this.#unindexRoute(route);
        this.#busy.add(route.sender, route);
        this.#busy.add(route.receiver, route);
      }
      return batch;
    }
    return undefined;
  }

  /** Frees the registers of a batch. */
  release({ routes }: Batch): void {
    for (const route of routes) {
      for (const register of [route.sender, route.receiver]) {
        this.#busy.delete(register, route);
        this.#requeueRoutesOf(register);
      }
    }
  }

  /** Queues the first routes of a register that has become free. Their batch collects the others. */
  #requeueRoutesOf(register: string): void {
    if (this.#isBusy(register)) return;
    for (const [next] of [this.#bySender.get(register), this.#byReceiver.get(register)]) {
      if (next !== undefined) this.#enqueueInFlow(next);
    }
  }

  #buildBatch(first: Route, { bytesMax, sizeOf }: BatchLimits): Batch {
    const routes = new Set<Route>();
    const registers = new Set<string>();
    let [bytes, messages] = [0, 0];
    const isFull = (): boolean => routes.size >= routesMax || messages >= messagesMax;
    const addToBatch = (route: Route): boolean => {
      if (routes.has(route)) return true;
      const { sender, receiver } = route;
      if ((this.#isBusy(sender) || this.#isBusy(receiver)) && ++route.skips <= skipsMax) return true;
      const senderBytes = registers.has(sender) ? 0 : route.senderBytes;
      const added = route.bytes + senderBytes + (registers.has(receiver) ? 0 : (sizeOf(receiver) ?? 0));
      if (routes.size > 0 && (route.isAlone || bytes + added > bytesMax)) return false;
      routes.add(route);
      registers.add(sender).add(receiver);
      bytes += added;
      messages += route.isAlone ? messagesMax : route.count;
      return !isFull();
    };
    const free = [...new Set([first.receiver, first.sender])].filter((register) => !this.#isBusy(register));
    // Outgoing messages go before incoming ones, whose replies would otherwise fill the outbox.
    const candidates = [
      [first],
      ...free.flatMap((register) => [this.#bySender.get(register), this.#byReceiver.get(register)]),
    ];
    for (const list of candidates) {
      for (const route of list) if (!addToBatch(route)) return { routes: [...routes], bytes };
    }
    return { routes: [...routes], bytes };
  }
}
