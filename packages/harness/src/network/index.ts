export { bothWays, type Fault, formatFault, type Impairment, noImpairment } from "./fault.ts";
export { Network, startProxy } from "./network.ts";
export { Wire } from "./wire.ts";
