import type { Current, IndexItem, PeerChannelHandler, WriteSubscription } from "@quorate/replica";
import type { CommandHandlers } from "./commands.ts";
import type { PeerProtocol } from "./peer-protocols.ts";

/**
 * What the store, the cluster and the actors each contribute to a node. `Context` is what the layer needs from the
 * assembled node, which has the services of all three.
 */
export interface Layer<Services, Context> {
  readonly services: Services;
  /** Executes the commands that other nodes forward. */
  readonly commands: CommandHandlers;
  /** Serves the requests on the peer channel, by their first byte. */
  readonly peerHandlers: Readonly<Partial<Record<PeerProtocol, PeerHandler<Context>>>>;
  readonly indexer: LayerIndexer;
  /** Selects the registers to pass to `stored`, besides leases, locks and instances. It is called for every write. */
  readonly tracks: (register: string) => boolean;
  /** Receives the writes of the local store that any layer tracks. */
  readonly stored: WriteSubscription["stored"];
  /** Starts the background work, once the replica is attached. */
  readonly start: (node: Context) => void;
  readonly stop: () => void;
}

/** Serves one request on the peer channel. */
export type PeerHandler<Context> = (node: Context, ...request: Parameters<PeerChannelHandler>) => Promise<Uint8Array>;

/** The entries that a layer's registers have in the index of pending work (R46). A change needs a new index version. */
export interface LayerIndexer {
  /** Whether a register can have entries. It is called for every write, so it must be cheap. */
  readonly selects: (register: string, isTagged: boolean) => boolean;
  /** Returns the entries of a register; undefined to leave it to a lower layer. */
  readonly itemsOf: (register: string, current: Current) => readonly IndexItem[] | undefined;
  /** The queues whose registers are passed to `stored` at startup. */
  readonly startupQueues?: readonly string[];
}

/** The entry of a register that a service tracks in memory, and must therefore be told of at startup. */
export const startupEntry: IndexItem = { queue: "startup" };
