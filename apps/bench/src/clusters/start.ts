import type { System } from "../systems.ts";
import type { StoreCluster } from "./cluster.ts";
import { startEtcd } from "./etcd.ts";
import { startGateways, startMemberCluster } from "./gateways.ts";
import { type QuorateOptions, startQuorate } from "./quorate.ts";

/** Starts a cluster of a key-value store. etcd ignores the options that are specific to quorate. */
export function startStore(system: System, options: QuorateOptions = {}): Promise<StoreCluster> {
  if (system.kind === "etcd") return startEtcd(options);
  if (system.name === "member") return startMemberCluster(options);
  return system.kind === "gateway" ? startGateways(system, options) : startQuorate(system, options);
}
