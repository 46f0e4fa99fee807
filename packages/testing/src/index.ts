export { type Participant, type TestCluster, type TestClusterOptions, testCluster } from "./cluster.ts";
export type { Duration } from "./duration.ts";
export type { Fault, InjectedFault } from "./faults.ts";
export type { ClusterOptions } from "./options.ts";
export {
  type Replay,
  type ReplayCrash,
  type ReplayDifference,
  type ReplayOptions,
  type ReplayStep,
  replay,
} from "./replay.ts";
export {
  type SimulateOptions,
  type SimulatedCluster,
  SimulationError,
  type SimulationSummary,
  simulate,
} from "./simulate.ts";
export type { Incompatibility } from "@quorate/services/internal";
