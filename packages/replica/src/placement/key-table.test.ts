import type { StoreId } from "@quorate/synod";
import { describe, expect, it } from "vitest";
import { KeyTable } from "./key-table.ts";

const [self, b, c] = ["a", "b", "c"] as [StoreId, StoreId, StoreId];
const at = (nowMs: number) => ({ nowMs, windowMs: 1_000, transactionMs: 30 });

function tableAfterStreak(): KeyTable {
  const table = new KeyTable(self);
  for (let count = 0; count < 3; count++) table.record("k", "alone", 0);
  return table;
}

describe("the owner of a key", () => {
  it("reports contention if two nodes overlap, and sharing until the other has been absent for a window", () => {
    const table = new KeyTable(self);
    const uses = [
      [b, 0],
      [c, 100],
      [b, 110],
      [b, 200],
      [b, 1_200],
    ] as const;
    const reports = uses.map(([user, nowMs]) => table.recordUse("k", user, at(nowMs)));
    expect(reports).toEqual(["alone", "shared", "contended", "shared", "alone"]);
  });

  it("reports sharing if another node used the key last, however long ago", () => {
    const table = new KeyTable(self);
    table.recordUse("k", b, at(0));
    expect(table.recordUse("k", c, at(60_000))).toBe("shared");
  });
});

describe("the only user of a key", () => {
  it("takes it over at its next use, however late", () => {
    expect(tableAfterStreak().isSoleUser("k", true, at(60_000))).toBe(true);
  });

  it("does not take it back from a node that took it without forwarding", () => {
    const table = tableAfterStreak();
    expect(table.isSoleUser("k", true, at(0))).toBe(true);
    expect(table.isSoleUser("k", false, at(2_000))).toBe(true);
    expect(table.isSoleUser("k", true, at(2_000))).toBe(false);
  });

  it("stops counting as that when another node forwards an operation on it", () => {
    const table = tableAfterStreak();
    table.recordUse("k", b, at(0));
    expect(table.isSoleUser("k", false, at(0))).toBe(false);
  });
});
