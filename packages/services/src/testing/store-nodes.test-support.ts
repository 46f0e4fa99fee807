import type { Replica } from "@quorate/replica";
import { type ClientEnvironment, runWithFaults } from "./faults.test-support.ts";
import { bindStore, memoryNodeOptions } from "./memory-node.test-support.ts";
import { createServicesWithoutActors as create } from "./no-actors.test-support.ts";
import { type RoutedCluster, type RoutedClusterOptions, startRoutedClusterOf } from "./routed-cluster.test-support.ts";
import type { TestServices, WithCaller } from "./service-factory.test-support.ts";
import { VirtualCluster, type VirtualClusterOptions } from "./virtual-cluster.test-support.ts";

// The nodes and clusters for the tests of the store. None of them has actors.

export { fewerSeeds, seeds } from "./faults.test-support.ts";
export { farDeadline } from "./memory-cluster.test-support.ts";
export { MemoryReplica, stableConfigurationOf } from "./memory-node.test-support.ts";
export type { VirtualClusterOptions };

export type StoreNode = WithCaller<TestServices>;
export type StoreCluster = VirtualCluster<TestServices>;
export type RoutedStoreCluster = RoutedCluster<TestServices>;
export type StoreEnvironment = ClientEnvironment<TestServices>;

/** The store around a replica, without background work, for a caller without credentials. */
export function memoryStoreNode(replica: Replica, changes: Partial<StoreNode> = {}): StoreNode {
  return { ...bindStore(create(memoryNodeOptions), replica, changes.access), ...changes };
}

/** Starts a {@link VirtualCluster}. */
export function startStoreCluster(
  names: readonly [string, ...string[]],
  options?: VirtualClusterOptions,
): Promise<StoreCluster> {
  return VirtualCluster.running(create, names, options);
}

/** Starts a {@link RoutedCluster}. */
export function startRoutedStoreCluster(
  options: Omit<RoutedClusterOptions, "machines"> = {},
): Promise<RoutedStoreCluster> {
  return startRoutedClusterOf(create, options);
}

/** See {@link runWithFaults}. */
export function runStoreWithFaults(seed: number, clients: (environment: StoreEnvironment) => Promise<void>) {
  return runWithFaults(seed, create, clients);
}
