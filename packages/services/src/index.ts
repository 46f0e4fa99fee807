export { type RequestContext, type Services, type ServicesOptions, createServices } from "./assembly/services.ts";
export { type Caller, type Credentials, system } from "./store/auth/caller.ts";
export { withCaller } from "./store/auth/context.ts";
export type { Logger } from "./store/base/context.ts";
export { type ErrorReason, ServiceError } from "./store/base/error.ts";
export type { HostedMachine, Machines } from "./actors/transitions/hosted-machine.ts";
export { inlineMachines } from "./actors/transitions/inline.ts";
export { type Put, type WriteOptions, put, remove } from "./store/writes/write.ts";
