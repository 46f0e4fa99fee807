export { QuorateError } from "@quorate/client";
export type { Registers } from "./claim.ts";
export type { Transition } from "./fold.ts";
export { type Log, type LogEntry, openLog, type ReadOptions } from "./log.ts";
export { type LogMachine, logMachine, type LogMachineOptions } from "./machine.ts";
export { openRing, openRingRepair, type Ring, type RingRepair } from "./ring.ts";
export { type WriteOnce, writeOnce } from "./write-once.ts";
