export type { Clock } from "@quorate/replica";
export { type Stream, streamOf } from "../random.ts";
export type { Guest, GuestOf } from "../world/guest.ts";
export { ProcessDied } from "../world/node.ts";
export { type Service, type Surroundings, runService } from "./run-service.ts";
export { Simulation, type SimulationOptions } from "./simulation.ts";
export { type TraceEvent, renderTrace } from "../trace.ts";
export type { Violation } from "../watching/watch.ts";
export { Owner, type VirtualTime } from "../world/virtual-time.ts";
