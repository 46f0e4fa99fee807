import { createEtcdRescue } from "./etcd-rescue.ts";
import type { RescueScenario } from "./rescue.ts";
import { NativeRescue } from "./workloads/rescue/native.ts";

/** By millions of seeds: those from 5,000,000 to 5,999,999 rescue the native API, and the next million the etcd gateways. */
const rescueScenarios: Readonly<Record<number, (seed: number) => RescueScenario>> = {
  5: (seed) => new NativeRescue(seed),
  6: createEtcdRescue,
};

/** The scenario that a seed runs in place of the other workloads, if any. */
export function rescueScenarioOf(seed: number): RescueScenario | undefined {
  return rescueScenarios[Math.floor(seed / 1_000_000)]?.(seed);
}
