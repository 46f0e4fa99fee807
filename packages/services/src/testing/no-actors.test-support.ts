import { type ReplicaBinding, joinLayers } from "../assembly/join-layers.ts";
import type { ServicesOptions } from "../assembly/services.ts";
import { type ClusterLayer, createCluster } from "../cluster/create-cluster.ts";
import type { CodeStatus } from "../cluster/health/condition.ts";
import { type Layer, createLocalNode } from "../store/base/layer.ts";
import { type StoreServices, createStore } from "../store/create-store.ts";
import type { InstanceSteps } from "../store/txn/plan.ts";

/**
 * Like `createServices`, without actors. The cluster layer stays, because its health check keeps the store's copy of
 * the users current.
 */
export function createServicesWithoutActors(options: ServicesOptions): StoreServices & ReplicaBinding {
  const node = createLocalNode(options);
  const store = createStore(node, options, {
    instanceSteps: noInstances,
    users: () => cluster.users,
    storedBytesMaxElsewhere: () => cluster.services.surveyor.storedBytesMax,
  });
  const cluster: ClusterLayer = createCluster(node, store.services, options, {
    code: noCode,
    deployment: { condition: () => ({ isAllowed: false, hasOwnCode: false, hash: "" }) },
    failOver: () => {},
  });
  return joinLayers({ node, store, cluster, actors: noActors });
}

function rejectInstance(): never {
  throw new Error("a test of the store must not use instances of state machines");
}

const noInstances: InstanceSteps = {
  plan: rejectInstance,
  registerOf: rejectInstance,
  fingerprintOf: rejectInstance,
  commit: rejectInstance,
  visible: (_register, current) => current,
  runAttempts: async (_caller, _plan, _deadline, attempt) => await attempt(() => {}),
};

const noCode: CodeStatus = {
  machines: new Map(),
  reported: new Map(),
  loaded: [],
  withheld: undefined,
  isBrieflyWithheld: false,
  isReloadable: false,
  failure: () => undefined,
  waitForUpgrade: async () => {},
  subscribe: () => () => {},
};

const noActors: Layer<{ readonly code: CodeStatus }, unknown> = {
  services: { code: noCode },
  commands: {},
  peerHandlers: {},
  indexer: { selects: () => false, itemsOf: () => undefined },
  tracks: () => false,
  stored: () => {},
  start: () => {},
  stop: () => {},
};
