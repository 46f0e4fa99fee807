import { checkOptions } from "@quorate/primitives";
import type { StoreId } from "@quorate/synod";
import type { Frame } from "../api/frame.ts";
import { type Clock, type FrameReceiver, type PeerConnection, type Transport, requiredProtocol } from "../api/ports.ts";

/** Decides whether to deliver or drop a frame between two addresses. */
export type FrameFilter = (frame: Frame, from: string, to: string) => "deliver" | "drop";

/** An in-process network. Frames are copied and delivered asynchronously, in order. */
export interface MemoryNetwork {
  /** Creates a transport at `address`, and disconnects any previous one there. */
  transport(address: string): Transport;
  /** Drops all frames between two addresses, in both directions, until {@link MemoryNetwork.heal} is called. */
  cut(a: string, b: string): void;
  /** Removes all partitions. */
  heal(): void;
  /** Sets the filter that is applied to each frame before delivery. Undefined removes it. */
  filter(frameFilter: FrameFilter | undefined): void;
  /** Disconnects the peer at `address` as if it had crashed. Frames that it has already sent are still delivered. */
  disconnect(address: string): void;
}

/** Creates an empty in-process network. `clock.defer` schedules the deliveries. */
export function createMemoryNetwork(options: { readonly clock: Pick<Clock, "defer"> }): MemoryNetwork {
  checkOptions(options, { clock: true });
  return new Network(options.clock);
}

const versions = { protocol: requiredProtocol, localProtocol: requiredProtocol };

interface Delivery {
  readonly frame: Frame;
  readonly from: Peer;
  /** The receiver, or an address that is resolved on delivery. */
  readonly to: Peer | string;
}

class Network implements MemoryNetwork {
  readonly #clock: Pick<Clock, "defer">;
  readonly #peers = new Map<string, Peer>();
  readonly #partitions = new Set<string>();
  #frameFilter: FrameFilter | undefined;
  readonly #deliveries: Delivery[] = [];

  constructor(clock: Pick<Clock, "defer">) {
    this.#clock = clock;
  }

  transport(address: string): Transport {
    this.disconnect(address);
    const peer = new Peer(address, this);
    this.#peers.set(address, peer);
    return peer;
  }

  cut(a: string, b: string): void {
    this.#partitions.add(routeKey(a, b)).add(routeKey(b, a));
  }

  heal(): void {
    this.#partitions.clear();
  }

  filter(frameFilter: FrameFilter | undefined): void {
    this.#frameFilter = frameFilter;
  }

  disconnect(address: string): void {
    void this.#peers.get(address)?.close();
    this.#peers.delete(address);
  }

  /** The store of the peer at an address: null if there is no peer, undefined if it has not sent a frame yet. */
  storeAt(address: string): StoreId | null | undefined {
    const peer = this.#peers.get(address);
    return peer === undefined ? null : peer.store;
  }

  post(delivery: Delivery): void {
    this.#deliveries.push(delivery);
    if (this.#deliveries.length === 1) this.#clock.defer(() => this.#deliverFrames());
  }

  #deliverFrames(): void {
    for (const { frame, from, to } of this.#deliveries.splice(0)) {
      const receiver = typeof to === "string" ? this.#peers.get(to) : to;
      // A frame in flight is lost if a partition begins or its receiver stops, but not if its sender stops.
      if (receiver === undefined || !receiver.isUp) continue;
      if (this.#partitions.has(routeKey(from.address, receiver.address))) continue;
      if (this.#frameFilter?.(frame, from.address, receiver.address) === "drop") continue;
      receiver.receive(frame, from);
    }
  }
}

class Peer implements Transport {
  readonly address: string;
  readonly #network: Network;
  readonly #connections = new Map<string, PeerConnection>();
  readonly #replyConnections = new WeakMap<Peer, PeerConnection>();
  #receive: FrameReceiver | undefined;
  store: StoreId | undefined;
  isUp = true;

  constructor(address: string, network: Network) {
    this.address = address;
    this.#network = network;
  }

  connect(address: string): PeerConnection {
    const network = this.#network;
    return this.#connections.getOrInsertComputed(address, () => ({
      send: (frame) => this.#post(frame, address),
      ...versions,
      get store() {
        return network.storeAt(address);
      },
    }));
  }

  listen(receive: FrameReceiver): void {
    this.#receive = receive;
  }

  async close(): Promise<void> {
    this.isUp = false;
  }

  /** The reply connection is bound to the sending peer, and not to a later peer at the same address. */
  receive(frame: Frame, from: Peer): void {
    const connect = (): PeerConnection => ({ send: (reply) => this.#post(reply, from), ...versions });
    this.#receive?.(frame, this.#replyConnections.getOrInsertComputed(from, connect));
  }

  #post(frame: Frame, to: Peer | string): void {
    this.store = frame.from.store;
    if (this.isUp) this.#network.post({ frame: deepCopy(frame), from: this, to });
  }
}

function routeKey(from: string, to: string): string {
  return JSON.stringify([from, to]);
}

/** Returns a deep copy of plain data and bytes. */
function deepCopy<Value>(value: Value): Value {
  // Avoid `slice`, which shares memory for a Node.js Buffer.
  if (value instanceof Uint8Array) return new Uint8Array(value) as Value;
  if (Array.isArray(value)) return value.map((item: unknown) => deepCopy(item)) as Value;
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, part]) => [key, deepCopy(part)])) as Value;
}
