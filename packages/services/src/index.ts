export { type RequestContext, type Services, type ServicesOptions, createServices } from "./assembly/services.ts";
export { type Caller, type Credentials, system } from "./auth/caller.ts";
export { withCaller } from "./auth/context.ts";
export type { Logger } from "./base/context.ts";
export { type ErrorReason, ServiceError } from "./base/error.ts";
export type { HostedMachine, Machines } from "./actors/transitions/hosted-machine.ts";
export { inlineMachines } from "./actors/transitions/inline.ts";
export { type Put, type WriteOptions, executeTransition, put, remove, removeState, runTxn } from "./writes/write.ts";
