import { type Command, stageLimits } from "./command.ts";
import type { Wall } from "./network.ts";

/** Returns the reason why a membership change is invalid for these nodes, or undefined if it is valid. */
export function validateChange(
  nodes: readonly string[],
  { target, replace }: Pick<Extract<Command, { readonly kind: "change" }>, "target" | "replace">,
): string | undefined {
  if (target.length === 0) return "a cluster must have at least one member";
  if (target.length > stageLimits.members) return `a simulated cluster can have at most ${stageLimits.members} members`;
  if (new Set(target).size < target.length) return "each member must be listed only once";
  const notInTarget = replace.find((name) => !target.includes(name));
  if (notInTarget !== undefined) return `${notInTarget} must be in the target membership to be replaced`;
  const fresh = target.filter((name) => !nodes.includes(name));
  const next = fresh.map((_, index) => `n${nodes.length + 1 + index}`);
  if (fresh.join() !== next.join()) return `new nodes must be named ${next.join(", ")}, got ${fresh.join(", ")}`;
  if (nodes.length + fresh.length > stageLimits.nodes) return `a run can have at most ${stageLimits.nodes} nodes`;
  return undefined;
}

/** Returns the reason why a partition cannot be added, or undefined if it can. */
export function validatePartition(
  walls: readonly Wall[],
  { from, to }: Pick<Extract<Command, { readonly kind: "wall" }>, "from" | "to">,
): string | undefined {
  if (from.length === 0 || to.length === 0) return "a partition must have at least one node on each side";
  if (from.some((name) => to.includes(name))) return "a node cannot be on both sides of a partition";
  if (walls.length >= stageLimits.walls) return `at most ${stageLimits.walls} partitions can exist at a time`;
  return undefined;
}
