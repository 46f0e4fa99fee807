import type { CopyScope } from "../copies/system.ts";
import type { NamedScope } from "./scope.ts";

function scopeOf(name: string, layouts: string, keys: 1 | 2, proposals: number): CopyScope & NamedScope {
  const [members = "", ...changes] = layouts.split(" to ");
  const about = `reads across ${layouts}, with ${proposals} ${keys === 1 ? "writes" : "writes or transactions"}, aborts and repair`;
  return { name: `C ${name}`, about, statesMax: 1_000_000, members, changes, keys, proposals };
}

/** Scopes for reads of ballots from before a membership change (R43), each explored to a fixpoint. */
export const copyScopes: readonly (CopyScope & NamedScope)[] = [
  scopeOf("replace one", "abc to bcd", 1, 3),
  scopeOf("replace two", "abc to cde", 1, 3),
  scopeOf("shrink", "abcde to abc", 1, 3),
  scopeOf("grow and shrink", "abc to abcde to cde", 1, 2),
  scopeOf("witness", "abc to abw to abw to abc", 1, 3),
  scopeOf("transactions", "abc to bcd", 2, 2),
  scopeOf("transactions, shrink", "abc to ab to a", 2, 2),
  scopeOf("transactions, witness", "abw to abw to abw", 2, 3),
];
