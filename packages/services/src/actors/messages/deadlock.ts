import type { MultiMap } from "@quorate/primitives";
import type { Route } from "./routes.ts";

/** The maximum number of instances that one search visits. */
const visitsMax = 10_000;

/** Whether the receiver waits for space in the sender, directly or through other instances of the wait-for graph. */
export function isDeadlocked(waitsFor: MultiMap<string, string>, { sender, receiver }: Route): boolean {
  // The iteration also visits the instances that are added during it.
  const reached = new Set([receiver]);
  for (const instance of reached) {
    if (instance === sender) return true;
    if (reached.size < visitsMax) for (const next of waitsFor.get(instance)) reached.add(next);
  }
  return false;
}
