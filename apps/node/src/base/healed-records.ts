import type { HealedRecord } from "@quorate/store-level";
import { pluralize } from "./text.ts";

/** The number of keys that a description names. */
const namedMax = 10;

/** Describes the records that opening a store has rewritten, and names the keys whose reads were wrong. */
export function describeHealedRecords(records: readonly HealedRecord[]): string {
  const healed = `healed ${pluralize(records.length, "record")} that had been misplaced in LevelDB`;
  const stale = records.filter(({ kind, wasStale }) => wasStale && kind === "register");
  if (stale.length === 0) return healed;
  const named = stale.slice(0, namedMax).map(({ key }) => JSON.stringify(key));
  const more = stale.length > namedMax ? ` and ${stale.length - namedMax} more` : "";
  return `${healed}; this store may have returned old values of ${named.join(", ")}${more}`;
}
