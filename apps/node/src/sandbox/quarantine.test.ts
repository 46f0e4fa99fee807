import { describe, expect, it } from "vitest";
import type { Step } from "@quorate/services/actors/transitions/job";
import { Quarantine, type TransitionAttempt } from "./quarantine.ts";

function createAttempt(input: string, state: string): TransitionAttempt {
  const step: Step = ["match", input];
  return { machine: "m", step, on: { state } };
}

describe("a transition that was killed while running in isolation", () => {
  it("is blocked for every input if it has never completed", () => {
    const suspects = new Quarantine();
    suspects.block(createAttempt("1", "a"));
    expect(suspects.isBlocked(createAttempt("2", "b"))).toBe(true);
  });

  it("is blocked only for the same input and state if it has completed before", () => {
    const suspects = new Quarantine();
    suspects.recordCompletion("m", "match", "good");
    suspects.block(createAttempt("1", "a"));
    const attempts = [createAttempt("1", "a"), createAttempt("2", "a"), createAttempt("1", "b")];
    expect(attempts.map((each) => suspects.isBlocked(each))).toEqual([true, false, false]);
  });
});
