import type { HealedRecord } from "@quorate/store-level";
import { describe, expect, it } from "vitest";
import { describeHealedRecords } from "./healed-records.ts";

function staleRegister(key: string): HealedRecord {
  return { kind: "register", key, wasStale: true };
}

describe("describeHealedRecords", () => {
  it("names no key if no read was wrong", () => {
    expect(describeHealedRecords([{ kind: "register", key: "kv/a", wasStale: false }])).toBe(
      "healed 1 record that had been misplaced in LevelDB",
    );
  });

  it("counts every record, but names only the stale registers", () => {
    const records: readonly HealedRecord[] = [
      staleRegister("kv/a"),
      { kind: "register", key: "kv/b", wasStale: false },
      { kind: "meta", key: "c", wasStale: true },
      { kind: "index", key: "d", wasStale: true },
      { kind: "internal", key: "0e", wasStale: true },
      staleRegister("kv/f"),
    ];
    expect(describeHealedRecords(records)).toBe(
      "healed 6 records that had been misplaced in LevelDB; " +
        'this store may have returned old values of "kv/a", "kv/f"',
    );
  });

  it("escapes quotes and line breaks in a key", () => {
    expect(describeHealedRecords([staleRegister('kv/"a"\n')])).toContain(String.raw`of "kv/\"a\"\n"`);
  });

  it.each([
    [10, /"kv\/9", "kv\/10"$/],
    [11, /"kv\/9", "kv\/10" and 1 more$/],
  ])("names the first ten of %i stale registers, and counts any others", (length, ending) => {
    const records = Array.from({ length }, (_, index) => staleRegister(`kv/${index + 1}`));
    expect(describeHealedRecords(records)).toMatch(ending);
  });
});
