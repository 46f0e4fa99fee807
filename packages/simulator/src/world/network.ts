import type { Frame, FrameReceiver, PeerConnection, Transport } from "@quorate/replica";
import type { Faults } from "../plan.ts";
import type { Stream } from "../random.ts";
import type { Bandwidth } from "./bandwidth.ts";
import type { MessageFaults } from "./message-faults.ts";
import type { Owner, VirtualTime } from "./virtual-time.ts";

/** The peer protocol version of every connection. */
const protocol = 9;

/** One process on the network. */
export class Endpoint {
  readonly node: string;
  readonly address: string;
  readonly owner: Owner;
  receive: FrameReceiver | undefined;
  readonly links: Map<string, PeerConnection> = new Map();
  readonly waysBack: Map<Endpoint, PeerConnection> = new Map();
  readonly #directions = new Map<string, string>();
  /**
   * The current broadcast: its event loop turn, the addresses that it must not reach, and how many more frames it may
   * send.
   */
  turn = -1;
  muted: readonly string[] = [];
  framesLeft: number = Number.POSITIVE_INFINITY;

  constructor(node: string, address: string, owner: Owner) {
    this.node = node;
    this.address = address;
    this.owner = owner;
  }

  /** Returns the key `from>to` of the link to `address`. Cached, because every frame needs it. */
  wayTo(address: string): string {
    return this.#directions.getOrInsertComputed(address, () => `${this.address}>${address}`);
  }
}

/** A frame in flight. */
export interface Flight {
  readonly frame: Frame;
  readonly from: Endpoint;
  readonly to: Endpoint;
  readonly delayMs: number;
  /** Delivers the frame. Call it in a task of the receiving process, once for each delivery. */
  readonly arrive: () => void;
}

/** Schedules the delivery of a frame. */
export type Carry = (flight: Flight) => void;

export interface NetworkOptions {
  readonly time: VirtualTime;
  readonly stream: Stream;
  readonly delayMs: number;
  /** The time that is added to the delay of every frame. Default: 0. */
  readonly latencyMs?: number;
  readonly faults: () => Faults;
  readonly onFault: (kind: string) => void;
  /** Called when a process sends a frame, whether or not it arrives. */
  readonly onSent: (frame: Frame, from: Endpoint, to: string) => void;
  /** Called before a frame is received. Returning false drops it. */
  readonly onArrival: (frame: Frame, to: Endpoint) => boolean;
  /** Schedules deliveries; undefined for the network's own delay. */
  readonly carry: Carry | undefined;
  /** Crashes a process during a broadcast. */
  readonly die: (endpoint: Endpoint, why: string) => void;
}

function firstHalfOf<Item>(items: readonly Item[]): readonly Item[] {
  return items.slice(0, Math.floor(items.length / 2));
}

/** The fraction of delayed duplicates that are held until the end of the run, and their maximum number. */
const heldDuplicateShare = 0.3;
const heldDuplicatesMax = 200;
/** The time it takes to deliver all held duplicates. */
export const heldDeliveryMsMax = 100;

/**
 * A network that silently drops, duplicates, delays and reorders frames, and has partitions. Frames are immutable, so
 * they are not copied.
 */
export class Network {
  /** While set, single messages of a frame are dropped, delayed or duplicated too. */
  messageFaults: MessageFaults | undefined;
  /** While set, links have a limited rate. */
  bandwidth: Bandwidth | undefined;
  /** While set, a connection reports the store that it reaches, which lets replicas route around a wrong address. */
  storeOf?: (node: string) => PeerConnection["store"];
  readonly #options: NetworkOptions;
  readonly #endpoints = new Map<string, Endpoint>();
  /** The partitioned directions, as `from>to`. */
  readonly #cuts = new Set<string>();
  /** The sets of addresses that are cut off from all others. */
  readonly #isolated = new Set<readonly string[]>();
  readonly #delayLink = new Map<string, number>();
  readonly #lastAtMs = new Map<string, number>();
  /** The duplicates held until the end of the run. */
  #heldDuplicates: (() => void)[] = [];

  constructor(options: NetworkOptions) {
    this.#options = options;
  }

  /** Creates the transport of a new process, which takes over the address. */
  connect(node: string, address: string, owner: Owner): Transport {
    const endpoint = new Endpoint(node, address, owner);
    const endpoints = this.#endpoints;
    endpoints.set(address, endpoint);
    const storeAt = (to: string): PeerConnection["store"] => {
      if (this.storeOf === undefined) return undefined;
      const peer = endpoints.get(to);
      return peer?.owner.alive === true ? this.storeOf(peer.node) : null;
    };
    return {
      connect: (to) =>
        endpoint.links.getOrInsertComputed(to, () => ({
          send: (frame) => this.#send(frame, endpoint, to, undefined),
          localProtocol: protocol,
          get store() {
            return storeAt(to);
          },
          get protocol() {
            return endpoints.has(to) ? protocol : undefined;
          },
        })),
      listen: (receive) => {
        endpoint.receive = receive;
      },
      close: () => Promise.resolve(),
    };
  }

  cut(from: string, to: string): void {
    this.#cuts.add(`${from}>${to}`);
  }

  slow(from: string, to: string, delayMs: number): void {
    this.#delayLink.set(`${from}>${to}`, delayMs);
  }

  /** Cuts these addresses off from all others, until the returned function is called. */
  isolate(addresses: readonly string[]): () => void {
    this.#isolated.add(addresses);
    return () => void this.#isolated.delete(addresses);
  }

  /** Removes all link partitions and added delays. Addresses cut off by `isolate` stay cut off. */
  heal(): void {
    this.#cuts.clear();
    this.#delayLink.clear();
  }

  /** Delivers the held duplicates within {@link heldDeliveryMsMax}. Returns false if there are none. */
  deliverKept(): boolean {
    const heldDuplicates = this.#heldDuplicates;
    this.#heldDuplicates = [];
    for (const deliver of heldDuplicates) {
      this.#options.onFault("very-late-duplicate");
      deliver();
    }
    return heldDuplicates.length > 0;
  }

  #send(frame: Frame, from: Endpoint, address: string, process: Endpoint | undefined): void {
    const { faults, stream, onFault, onSent, time } = this.#options;
    time.stir();
    if (!from.owner.alive || !this.#survivesBroadcastFaults(frame, from, address)) return;
    onSent(frame, from, address);
    for (const side of this.#isolated) {
      if (side.includes(from.address) !== side.includes(address)) return onFault("cut-frame");
    }
    const { loss, duplicate, late } = faults();
    const direction = from.wayTo(address);
    if (stream.chance(late)) {
      const deliver = (delayMs: number) => this.#deliver(frame, from, address, undefined, delayMs);
      if (stream.chance(heldDuplicateShare)) {
        const delayMs = stream.below(heldDeliveryMsMax);
        if (this.#heldDuplicates.length < heldDuplicatesMax) this.#heldDuplicates.push(() => deliver(delayMs));
      } else {
        onFault("late-duplicate");
        deliver(stream.between(100, 3_000));
      }
    }
    if (this.#cuts.has(direction)) return onFault("cut-frame");
    if (stream.chance(loss)) return onFault("loss");
    const receiver = process ?? this.#endpoints.get(address);
    if (receiver === undefined || !receiver.owner.alive) return;
    const rest =
      this.messageFaults === undefined
        ? frame
        : this.messageFaults.apply(frame, direction, (part, delayMs) =>
            this.#deliver(part, from, address, receiver, delayMs),
          );
    if (rest === undefined) return;
    const sendMs = this.bandwidth === undefined ? 0 : this.bandwidth.admit(direction, rest, time.nowMs);
    if (sendMs === undefined) return onFault("full-queue");
    this.#deliver(rest, from, address, receiver, this.#delayOf(direction, sendMs));
    if (!stream.chance(duplicate)) return;
    onFault("duplicate");
    this.#deliver(rest, from, address, receiver, this.#delayOf(direction, sendMs) + stream.below(50));
  }

  /**
   * The frames of one flush form a broadcast, which may reach only some peers, or be cut short by the sender's crash.
   */
  #survivesBroadcastFaults({ messages }: Frame, from: Endpoint, address: string): boolean {
    const { time, stream, faults, onFault, die } = this.#options;
    if (from.turn !== time.turn) {
      from.turn = time.turn;
      const { thrifty, broadcastDeath } = faults();
      from.muted = stream.chance(thrifty) ? firstHalfOf(stream.shuffled([...from.links.keys()])) : [];
      from.framesLeft = stream.chance(broadcastDeath) ? stream.below(3) : Number.POSITIVE_INFINITY;
    }
    if (from.framesLeft-- <= 0) {
      onFault("broadcast-death");
      die(from, "within a broadcast");
      return false;
    }
    if (messages[0]?.kind !== "question" || !from.muted.includes(address)) return true;
    onFault("thrifty");
    return false;
  }

  #delayOf(direction: string, sendMs: number): number {
    const { time, stream, delayMs, latencyMs = 0, faults, onFault } = this.#options;
    let tookMs = 1 + sendMs + latencyMs + stream.below(delayMs) + (this.#delayLink.get(direction) ?? 0);
    if (stream.chance(faults().reorder)) {
      onFault("reorder");
      return tookMs + stream.below(4 * delayMs + 4);
    }
    // Each link is one stream, so its frames stay in order.
    const lastMs = this.#lastAtMs.get(direction) ?? 0;
    if (time.nowMs + tookMs < lastMs) tookMs = lastMs - time.nowMs;
    this.#lastAtMs.set(direction, time.nowMs + tookMs);
    return tookMs;
  }

  /** Delivers to a specific process, or to the one that has the address on arrival. */
  #deliver(frame: Frame, from: Endpoint, address: string, to: Endpoint | undefined, delayMs: number): void {
    const { time, carry } = this.#options;
    if (to !== undefined) {
      const arrive = () => this.#arrive(frame, from, to);
      if (carry === undefined) time.after(delayMs, arrive, to.owner);
      else carry({ frame, from, to, delayMs, arrive });
      return;
    }
    time.after(delayMs, () => {
      const present = this.#endpoints.get(address);
      if (present !== undefined) time.after(0, () => this.#arrive(frame, from, present), present.owner);
    });
  }

  #arrive(frame: Frame, from: Endpoint, to: Endpoint): void {
    if (!this.#options.onArrival(frame, to)) return;
    const replyLink = to.waysBack.getOrInsertComputed(from, () => ({
      send: (response) => this.#send(response, to, from.address, from),
      protocol,
      localProtocol: protocol,
    }));
    to.receive?.(frame, replyLink);
  }
}
