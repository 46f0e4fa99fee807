import { clusterIdKey, etcdKeysKey, services } from "@quorate/protos/calls";
import { healthCheck } from "./health.ts";
import type { CallMetadata } from "./transport.ts";

const { Deployment, Maintenance } = services;

/** The calls that only describe a node. Diagnostics need their response from a node of any cluster, or of none. */
const describingPaths: ReadonlySet<string> = new Set(
  [Maintenance.Status, Maintenance.Examine, Maintenance.Inspect, Deployment.Status, healthCheck].map(
    ({ path }) => path,
  ),
);

/** The cluster that a client belongs to. All its endpoints share one. */
export interface ExpectedCluster {
  /** Undefined until the client has learned it. It never changes afterwards. */
  id: string | undefined;
  /** Whether the client asks for the keys of quorate-etcd. */
  readonly allowEtcdKeys?: boolean;
}

/**
 * Adds the cluster ID to the metadata of a call, so that a node of another cluster rejects it before it acts. A client
 * also says that it does not ask for the keys of quorate-etcd, or a node could take it for an older gateway.
 */
export function withClusterId(
  { id, allowEtcdKeys = false }: ExpectedCluster,
  path: string,
  metadata?: CallMetadata,
): CallMetadata {
  const stated = { ...metadata, [etcdKeysKey]: String(allowEtcdKeys) };
  return id === undefined || describingPaths.has(path) ? stated : { ...stated, [clusterIdKey]: id };
}
