export {
  type Cluster,
  type ClusterOptions,
  createCluster,
  type InitialMember,
  type NodeSettings,
  startCluster,
} from "./cluster.ts";
export {
  type Exit,
  formatExit,
  formatLastLogLines,
  type NodeOptions,
  type NodeProcess,
  resolveCliScript,
  type ReadyInfo,
  type ReadyNode,
  spawnNode,
  startNode,
} from "./node-process.ts";
