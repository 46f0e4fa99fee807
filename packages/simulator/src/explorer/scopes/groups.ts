import type { GroupScope } from "../groups.ts";
import type { NamedScope } from "./scope.ts";

/** Scopes that check group commit using the production step functions (R23), each explored to a fixpoint. */
export const groupScopes: readonly (GroupScope &
  NamedScope & {
    /** The keys of a concurrent read without locks, if the scope has one. */
    readonly read?: string;
  })[] = [
  {
    name: "S9 group",
    about: "a group of three transactions that write each other's keys, and plain writes to two keys",
    statesMax: 1_000_000,
    groups: { G: { "1": "ab", "2": "bc", "3": "ab" } },
    writes: [
      ["a", "u"],
      ["b", "v"],
    ],
  },
  {
    name: "S9 rival groups",
    about: "two groups with different primary keys that compete for two keys, and a plain write",
    statesMax: 1_000_000,
    groups: { G: { "1": "ab", "2": "ac" }, H: { "3": "bc", "4": "bc" } },
    writes: [["c", "w"]],
  },
  {
    name: "S9 read without locks",
    about: "a read of two keys on a node whose group locks one of them, and a rival group that writes both",
    statesMax: 1_000_000,
    groups: { G: { "1": "ab" }, H: { "2": "bc" } },
    writes: [],
    read: "bc",
  },
];
