export {
  type Cluster,
  type ClusterOptions,
  createCluster,
  type InitialMember,
  type NodeSettings,
  startCluster,
} from "./cluster.ts";
export { withTimeout } from "./deadline.ts";
export { machineFiles } from "./machine-files.ts";
export {
  type Exit,
  type NodeOptions,
  type NodeProcess,
  resolveCliScript,
  type ReadyInfo,
  type ReadyNode,
  spawnNode,
  startNode,
} from "./node-process.ts";
export { freePort } from "./ports.ts";
