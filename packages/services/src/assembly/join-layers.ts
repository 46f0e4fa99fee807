import type {
  ChangeAssessor,
  Commands,
  Indexer,
  PeerChannelHandler,
  Replica,
  WriteSubscription,
} from "@quorate/replica";
import type { ClusterLayer, ClusterServices } from "../cluster/create-cluster.ts";
import type { CodeStatus } from "../cluster/health/condition.ts";
import { dispatchCommands } from "../store/base/commands.ts";
import { machinePrefix } from "../store/base/instance-register.ts";
import type { Layer, LayerIndexer, LocalNode, PeerHandler } from "../store/base/layer.ts";
import type { StoreLayer, StoreServices } from "../store/create-store.ts";
import { runForwardedTxn } from "../store/idempotency/coordinator.ts";
import { timePrefix } from "../store/leases/content.ts";
import { handOverCountdowns } from "../store/leases/handover.ts";

/** How a program connects the services to a replica. */
export interface ReplicaBinding {
  /**
   * Callbacks that must be passed to `openReplica`. They execute forwarded commands and transactions, and observe
   * writes to the local store.
   */
  readonly replicaOptions: {
    readonly commands: Commands;
    readonly attention: WriteSubscription;
    readonly onRelay: PeerChannelHandler;
    readonly changeAssessor?: ChangeAssessor;
    readonly watchBytesMax?: () => number;
  };
  /** Attaches the replica and starts lease expiry, alarms and the health check, which refreshes the user index. */
  readonly start: (replica: Replica) => void;
  /** Stops the background work and wakes all lock waiters. The replica stays open. */
  readonly stop: () => void;
}

/** The services of all three layers. */
type Joined<Actors> = StoreServices & ClusterServices & Actors;

/** The layers of a node, lowest first. */
export interface Layers<Actors> {
  readonly node: LocalNode;
  readonly store: StoreLayer;
  readonly cluster: ClusterLayer;
  readonly actors: Layer<Actors, Joined<Actors>>;
}

/** Returns one object with the services of all layers, and with the callbacks through which a replica reaches them. */
export function joinLayers<Actors extends { readonly code: CodeStatus }>(
  layers: Layers<Actors>,
): Joined<Actors> & ReplicaBinding {
  const { node, store, cluster, actors } = layers;
  const peerHandlers: Readonly<Record<number, PeerHandler<Joined<Actors>> | undefined>> = {
    ...store.peerHandlers,
    ...cluster.peerHandlers,
    ...actors.peerHandlers,
  };
  // This listener comes after those of all layers, so that a client is interrupted only once they have adapted to the role.
  cluster.services.role.onRelayingChange(cluster.interruptClients);
  const services: Joined<Actors> & ReplicaBinding = {
    ...store.services,
    ...cluster.services,
    ...actors.services,
    replicaOptions: {
      changeAssessor: {
        ...cluster.changeAssessor,
        beforeCommit: (change) => handOverCountdowns(store.services, change),
      },
      watchBytesMax: store.services.heap.watchBytesMax,
      attention: joinSubscriptions(layers),
      commands: dispatchCommands({ ...store.commands, ...cluster.commands, ...actors.commands }),
      // The transaction handler rejects a request with an unknown first byte as an unknown format.
      onRelay: (request, origin, deadline) =>
        (peerHandlers[request[0] ?? 0] ?? runForwardedTxn)(services, request, origin, deadline),
    },
    start(replica: Replica) {
      node.attach(replica);
      cluster.followRole();
      // The health check comes last, because it reports that the node serves.
      for (const layer of [store, actors, cluster]) layer.start(services);
    },
    stop() {
      // The health check comes first, so that waiting clients move to another node.
      for (const layer of [cluster, actors, store]) layer.stop();
    },
  };
  return services;
}

function joinSubscriptions<Actors>({ store, cluster, actors }: Layers<Actors>): WriteSubscription {
  const { countdowns } = store.services.ttlExpiry;
  return {
    prefix: timePrefix,
    taggedPrefix: machinePrefix,
    selects: (key) => store.tracks(key) || cluster.tracks(key) || actors.tracks(key),
    indexer: { ...joinIndexers(store.indexer, cluster.indexer, actors.indexer), countdowns },
    stored(key, current, isOwn) {
      store.stored(key, current, isOwn);
      cluster.stored(key, current, isOwn);
      actors.stored(key, current, isOwn);
    },
  };
}

/** Returns the indexer of a node (R46), without the clock for its countdowns. */
export function joinIndexers(
  store: LayerIndexer,
  cluster: LayerIndexer,
  actors: LayerIndexer,
): Omit<Indexer, "countdowns"> {
  return {
    // Raise it whenever the entries of an existing register change, so that every node rebuilds its index.
    version: "1",
    startupQueues: [store, cluster, actors].flatMap(({ startupQueues = [] }) => startupQueues),
    selects: (key, isTagged) =>
      store.selects(key, isTagged) || cluster.selects(key, isTagged) || actors.selects(key, isTagged),
    itemsOf: (key, current) =>
      actors.itemsOf(key, current) ?? cluster.itemsOf(key, current) ?? store.itemsOf(key, current) ?? [],
  };
}
