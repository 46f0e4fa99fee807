import { MultiMap, WeightedMap, fnv1a } from "@quorate/primitives";
import { instanceRegister } from "../../store/base/instance-register.ts";
import type { PendingMessage } from "../transitions/tag.ts";

// The undelivered messages that this node knows of, by sender and receiver. They are hints only. This module performs
// no I/O.

/** One delivery takes at most this many messages of a route, and no further ones beyond this size. */
const messagesMax = 128;
const bytesMax = 128 * 1024;
/** The approximate size of a message without its input. */
const messageBytes = 200;
/** The memory for messages that wait for their delivery. Further ones are read again when their turn comes. */
const cachedBytesMax = 8 * 1024 * 1024;

/** The prefix of the queues of the index that hold routes. Their names are stored. */
export const routeQueuePrefix = "message.route/";
const routeQueuesMax = 1_024;

/** Returns the register of a message's receiver. */
export function receiverOf({ machine, id }: PendingMessage): string {
  return instanceRegister(machine, id);
}

/** The queue of a route with this first message. Messages that need the same code share one, since they wait together. */
export function routeQueueOf({ machine, code }: PendingMessage): string {
  return routeQueuePrefix + ((fnv1a(`${machine}/${code}`) >>> 0) % routeQueuesMax);
}

/** Identifies a route among scheduled tasks, and in inquiries. */
export function routeName(sender: string, receiver: string): string {
  return `${sender.length} ${sender}${receiver}`;
}

/** The messages that the next delivery of a route takes, and their approximate size. */
export function nextDeliveryOf(messages: readonly PendingMessage[]): { messages: PendingMessage[]; bytes: number } {
  let [count, bytes] = [0, 0];
  while (count < messages.length && count < messagesMax && bytes < bytesMax) {
    bytes += messageBytes + (messages[count++]?.input?.length ?? 0);
  }
  return { messages: messages.slice(0, count), bytes };
}

/** A sender and a receiver with undelivered messages between them. */
export class Route {
  readonly name: string;
  readonly sender: string;
  readonly receiver: string;
  /** `waiting` for a timer, `ready` for a free slot, `active` in a delivery, or `gone` from the table. */
  stage: "waiting" | "ready" | "active" | "gone" = "waiting";
  /** Whether this node delivers the messages, rather than wait for another node to do so. */
  isOwn = false;
  /** How often this node took the route over since it last saw another member make progress on it. */
  takeovers = 0;
  /** Whether this node is about to take the route over, unless another one is delivering it. */
  isInquiring = false;
  /**
   * The fair-queuing group of the route. Routes that originate from the same request share a group, and groups take
   * turns.
   */
  flow = 0;
  /** The key of the first message, and when this node first saw that message at the head of the route. */
  head = "";
  sinceMs = 0;
  count = 0;
  /** The queue of the index for the first message. */
  queue = "";
  /** The messages of the next delivery; undefined if they must be read first. */
  messages: readonly PendingMessage[] | undefined;
  /** The size of the next delivery's messages, and of the sender's register. */
  bytes = 0;
  senderBytes = 0;
  /** The number of consecutive deliveries that made no progress. */
  attempts = 0;
  /** How often a batch skipped the route because one of its registers was in use. */
  skips = 0;
  /** Whether to deliver only the first message, on its own, because a batch was too large for one transaction. */
  isAlone = false;
  /** Whether the last delivery found the receiver full, or its code missing. */
  isWaitingForReceiver = false;
  /** Since when the receiver has been too full for the first message. */
  blockedSinceMs: number | undefined;
  mayOverfill = false;
  /** No delivery starts before this time. */
  pausedUntilMs = 0;
  /**
   * The sequence number ({@link Routes.nextSequence}) at which the local store last reported the route, and its last
   * message then.
   */
  storedAt = 0;
  storedLast = "";
  /** The sequence number at which a transaction or read last confirmed the route. */
  confirmedAt = 0;

  constructor(sender: string, receiver: string) {
    this.name = routeName(sender, receiver);
    this.sender = sender;
    this.receiver = receiver;
  }
}

export interface RouteEvents {
  /** The route is new, or has a new first message. `isOwn` is true if this process wrote it. */
  readonly advanced: (route: Route, isOwn: boolean) => void;
  /** The route has no more messages, or was evicted. */
  readonly removed: (route: Route, isEvicted: boolean) => void;
  /** Whether to add a route that is not in memory. If not, it is loaded later. */
  readonly admits: (name: string, first: PendingMessage) => boolean;
}

/** The result of a transaction or read that began at the sequence number `startedAt`. */
export interface Confirmation {
  readonly startedAt: number;
  readonly delivered: ReadonlySet<string>;
  /** Whether this process wrote the outbox. */
  readonly isOwn: boolean;
}

/**
 * Merges two sources that can overtake each other: the local store, and this node's own transactions and reads. A route
 * that is kept too long costs one needless delivery, but one that is removed too early would never be delivered.
 */
export class Routes {
  readonly #events: RouteEvents;
  readonly #bySender = new MultiMap<string, Route>();
  readonly #byReceiver = new MultiMap<string, Route>();
  readonly #byName = new WeightedMap<string, Route>();
  #cachedBytes = 0;
  #sequence = 0;

  constructor(events: RouteEvents) {
    this.#events = events;
  }

  get size(): number {
    return this.#byName.size;
  }

  /** The number of routes, in which one with a long name counts as several. */
  get weight(): number {
    return this.#byName.weight;
  }

  get all(): Iterable<Route> {
    return this.#byName.values();
  }

  findByName(name: string): Route | undefined {
    return this.#byName.get(name);
  }

  /** The routes from and to a register. */
  *findByRegister(register: string): Iterable<Route> {
    yield* this.#byReceiver.get(register);
    yield* this.#bySender.get(register);
  }

  /** Returns a number that is higher than all earlier ones. */
  nextSequence(): number {
    return ++this.#sequence;
  }

  /** Replaces the routes of a sender with those in the local store. */
  stored(sender: string, outbox: readonly PendingMessage[], senderBytes: number, isOwn: boolean): void {
    if (outbox.length === 0 && this.#bySender.get(sender).size === 0) return;
    const groups = Map.groupBy(outbox, receiverOf);
    for (const route of this.#bySender.get(sender)) if (!groups.has(route.receiver)) this.#remove(route);
    for (const [receiver, messages] of groups) {
      if (this.#admits(sender, receiver, messages)) this.#store(sender, receiver, messages, senderBytes, isOwn);
    }
  }

  /** Adds the routes to these receivers from a read of the local store, unless they are in memory. Returns them. */
  load(sender: string, receivers: readonly string[], outbox: readonly PendingMessage[], senderBytes: number): Route[] {
    const groups = Map.groupBy(outbox, receiverOf);
    return receivers.flatMap((receiver) => {
      const messages = groups.get(receiver);
      if (messages === undefined || this.findByName(routeName(sender, receiver)) !== undefined) return [];
      return [this.#store(sender, receiver, messages, senderBytes, false)];
    });
  }

  /** Removes a route that still has messages. */
  evict(route: Route): void {
    this.#remove(route, true);
  }

  /**
   * Merges an outbox that a quorum confirmed. The local store does not report a register while it is locked, so this
   * may be the only update for a busy one.
   */
  mergeConfirmed(
    sender: string,
    outbox: readonly PendingMessage[],
    { startedAt, delivered, isOwn }: Confirmation,
  ): void {
    const groups = Map.groupBy(outbox, receiverOf);
    for (const route of this.#bySender.get(sender)) {
      if (groups.has(route.receiver)) continue;
      const mayHaveNewer = route.storedAt > startedAt && !delivered.has(route.storedLast);
      if (!mayHaveNewer && route.confirmedAt < startedAt) this.#remove(route);
      else this.cacheMessages(route, route.messages?.filter(({ key }) => !delivered.has(key)) ?? []);
    }
    for (const [receiver, messages] of groups) {
      if (!this.#admits(sender, receiver, messages)) continue;
      this.#update(sender, receiver, messages, isOwn).confirmedAt = this.nextSequence();
    }
  }

  /** Keeps the next messages of a route that this node delivers, if there is memory for them. */
  cacheMessages(route: Route, all: readonly PendingMessage[]): void {
    if (route.messages !== undefined) this.#cachedBytes -= route.bytes;
    route.messages = undefined;
    if (all.length === 0) return;
    const { messages, bytes } = nextDeliveryOf(all);
    route.bytes = bytes;
    if (!route.isOwn || this.#cachedBytes + bytes > cachedBytesMax) return;
    route.messages = messages;
    this.#cachedBytes += bytes;
  }

  #admits(sender: string, receiver: string, [first]: readonly PendingMessage[]): boolean {
    const name = routeName(sender, receiver);
    return this.findByName(name) !== undefined || this.#events.admits(name, first as PendingMessage);
  }

  #store(sender: string, receiver: string, messages: readonly PendingMessage[], bytes: number, isOwn: boolean): Route {
    const route = this.#update(sender, receiver, messages, isOwn);
    route.storedAt = this.nextSequence();
    route.storedLast = messages.at(-1)?.key ?? "";
    route.senderBytes = bytes;
    return route;
  }

  #update(sender: string, receiver: string, messages: readonly PendingMessage[], isOwn: boolean): Route {
    const route = this.findByName(routeName(sender, receiver)) ?? this.#add(new Route(sender, receiver));
    route.count = messages.length;
    const head = messages[0]?.key ?? "";
    if (head !== route.head) {
      route.head = head;
      route.queue = routeQueueOf(messages[0] as PendingMessage);
      this.#events.advanced(route, isOwn);
    }
    this.cacheMessages(route, messages);
    return route;
  }

  #add(route: Route): Route {
    this.#bySender.add(route.sender, route);
    this.#byReceiver.add(route.receiver, route);
    this.#byName.set(route.name, route);
    return route;
  }

  #remove(route: Route, isEvicted = false): void {
    this.#bySender.delete(route.sender, route);
    this.#byReceiver.delete(route.receiver, route);
    this.#byName.delete(route.name);
    this.cacheMessages(route, []);
    this.#events.removed(route, isEvicted);
    route.stage = "gone";
  }
}

/** The maximum number of instances that one search visits. */
const visitsMax = 10_000;

/** Whether the receiver waits for space in the sender, directly or through other instances of the wait-for graph. */
export function isDeadlocked(waitsFor: MultiMap<string, string>, { sender, receiver }: Route): boolean {
  // The iteration also visits the instances that are added during it.
  const reached = new Set([receiver]);
  for (const instance of reached) {
    if (instance === sender) return true;
    if (reached.size < visitsMax) for (const next of waitsFor.get(instance)) reached.add(next);
  }
  return false;
}
