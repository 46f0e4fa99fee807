export { type Cgroup, createCpuCgroup, createMemoryCgroup } from "./cgroup.ts";
export { atExit, cleanUpOnSignals, createTempDirectory } from "./cleanup.ts";
export {
  type Cluster,
  type ClusterOptions,
  createCluster,
  type InitialMember,
  type NodeSettings,
  startCluster,
} from "./cluster.ts";
export {
  type EtcdPlan,
  type EtcdProcess,
  type GatewayProcess,
  planEtcdMember,
  resolveGatewayScript,
  spawnEtcd,
  spawnEtcdMember,
  startGateway,
} from "./etcd.ts";
export { type MemberPlan, type MemberProcess, planMember, spawnMember, startMembers } from "./etcd-members.ts";
export { httpRequest } from "./http.ts";
export {
  type NodeOptions,
  type NodeProcess,
  quorate,
  type ReadyInfo,
  type ReadyNode,
  readReadyLine,
  resolveCliScript,
  spawnNode,
  startNode,
  waitUntilReady,
} from "./node-process.ts";
export {
  type CommandOptions,
  type CommandResult,
  type Exit,
  formatExit,
  formatLastLogLines,
  type ManagedProcess,
  type ProcessOptions,
  runCommand,
  spawnProcess,
} from "./process.ts";
export { createMemoryProbe, type MemoryProbe, readDirectoryMiB } from "./resources.ts";
