import { describe, expect, it } from "vitest";
import { HotRegisters } from "./contention.ts";

const calm = { isContended: () => false };

describe("a forwarded transaction on shared registers", () => {
  it("keeps a contended register marked as contended, and does not mark its other registers", () => {
    const hot = new HotRegisters();
    hot.recordShared(["busy", "quiet"], { isContended: (register) => register === "busy" }, 0);
    for (let index = 0; index < 100; index++) hot.recordShared(["busy", `other ${index}`], calm, 500);
    hot.recordShared(["busy", "quiet"], calm, 900);
    expect(hot.hasAny(["busy"], calm, 1_800)).toBe(true);
    expect(hot.hasAny(["quiet"], calm, 900)).toBe(false);
    expect(hot.hasAny(["busy"], calm, 2_000)).toBe(false);
  });

  it("marks a register as contended if it is repeatedly used together with a contended one", () => {
    const hot = new HotRegisters();
    for (const nowMs of [0, 10])
      hot.recordShared(["busy", "partner"], { isContended: (register) => register === "busy" }, nowMs);
    expect(hot.hasAny(["partner"], calm, 20)).toBe(true);
  });
});
