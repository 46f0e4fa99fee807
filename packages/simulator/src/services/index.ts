export type { Clock } from "@quorate/replica";
export { type Stream, streamOf } from "../random.ts";
export type { Guest, GuestOf } from "../world/guest.ts";
export { ProcessDied } from "../world/node.ts";
export { type Service, type ServiceEnvironment, runService } from "./run-service.ts";
export { Simulation, type SimulationOptions } from "./simulation.ts";
export { type TraceEvent, renderTrace } from "../trace.ts";
export type { Violation } from "../watching/invariant-monitor.ts";
export { distantNodesOf, noFaults } from "../plan.ts";
export { Network } from "../world/network.ts";
export { Owner, VirtualTime } from "../world/virtual-time.ts";

// The names under which earlier releases exported these symbols.
export {
  /** @deprecated Use `ServiceEnvironment`. */
  type ServiceEnvironment as Surroundings,
} from "./run-service.ts";
