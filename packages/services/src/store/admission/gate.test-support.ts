import type { Gate } from "./gate.ts";
import type { LaneUsage } from "./lane.ts";
import { type MemoryPlan, planMemory } from "./plan.ts";

/** The plan of a large node, with some limits replaced. */
export function planWith(parts: Partial<MemoryPlan["parts"]>, limits: Partial<MemoryPlan> = {}): MemoryPlan {
  const plan = planMemory({ memoryBytes: 2 * 1024 ** 3 });
  return { ...plan, ...limits, parts: { ...plan.parts, ...parts } };
}

export function laneOf({ gate }: { readonly gate: Gate }, name: string): LaneUsage {
  return gate.usages.find((usage) => usage.name === name)!;
}

/** The names of the lanes that hold memory. */
export function busyLanes({ gate }: { readonly gate: Gate }): string[] {
  return gate.usages.filter(({ bytes, waiting }) => bytes !== 0 || waiting !== 0).map(({ name }) => name);
}
