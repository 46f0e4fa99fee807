// What the simulation in this repository shares with this package. These exports may change in any release.

export { ClientNetwork, type Server, type SimulatedConnection } from "./client-network.ts";
export { drainMicrotasks } from "./timeline.ts";
