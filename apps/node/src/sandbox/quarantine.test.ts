import { describe, expect, it } from "vitest";
import type { Step } from "@quorate/services/transitions/job";
import { Quarantine, type Try } from "./quarantine.ts";

function tryOf(input: string, state: string): Try {
  const step: Step = ["match", input];
  return { machine: "m", step, on: { state } };
}

describe("a transition that was killed while running in isolation", () => {
  it("is blocked for every input if it has never completed", () => {
    const suspects = new Quarantine();
    suspects.bar(tryOf("1", "a"));
    expect(suspects.isBarred(tryOf("2", "b"))).toBe(true);
  });

  it("is blocked only for the same input and state if it has completed before", () => {
    const suspects = new Quarantine();
    suspects.clear("m", "match", "good");
    suspects.bar(tryOf("1", "a"));
    const tries = [tryOf("1", "a"), tryOf("2", "a"), tryOf("1", "b")];
    expect(tries.map((each) => suspects.isBarred(each))).toEqual([true, false, false]);
  });
});
