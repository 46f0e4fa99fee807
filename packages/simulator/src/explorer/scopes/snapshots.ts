import type { SnapshotScope } from "../snapshots.ts";
import type { NamedScope } from "./scope.ts";

/**
 * Scopes for a backup snapshot of three stores during concurrent writes (R25), each explored to a fixpoint. By
 * symmetry, the choice of the two stores to read does not matter.
 */
export const snapshotScopes: readonly (SnapshotScope & NamedScope)[] = [
  {
    name: "S10",
    about: "a backup snapshot of two stores, and two causally ordered writes",
    statesMax: 100_000,
    named: [0, 1],
    goesOn: false,
  },
  {
    name: "S10 given up",
    about: "a backup snapshot that members may abandon by advancing to the next epoch",
    statesMax: 1_000_000,
    named: [0, 1],
    goesOn: true,
  },
];
