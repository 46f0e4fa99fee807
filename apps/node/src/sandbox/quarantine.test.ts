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

  it.each([1, 1_000])("is isolated in all instances after three kills, with ids of %d bytes", (length) => {
    const suspects = new Quarantine();
    const isSuspect = (letter: string) => suspects.isSuspect("m", "match", letter.repeat(length));
    suspects.recordCompletion("m", "match", "good");
    for (const letter of ["a", "b"]) suspects.recordKill("m", "match", letter.repeat(length));
    expect(["a", "b", "z"].map(isSuspect)).toEqual([true, true, false]);
    suspects.recordKill("m", "match", "c".repeat(length));
    expect(isSuspect("z")).toBe(true);
  });
});
