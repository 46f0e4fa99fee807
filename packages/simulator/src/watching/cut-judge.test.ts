import { type Envelope, encodeEnvelope } from "@quorate/replica/steps";
import { type Ballot, zeroBallot } from "@quorate/synod";
import { describe, expect, it } from "vitest";
import { ballot } from "../invariants/observations.test-support.ts";
import { bytesOf } from "../text.ts";
import { type Fact, causeMissing, settled } from "./cut-judge.ts";

function envelope(at: Ballot, text?: string): Envelope {
  const payload = text === undefined ? undefined : bytesOf(text);
  return { ballot: at, index: 0, version: payload ? 1 : 0, payload, entries: [], forgotten: zeroBallot };
}

const facts: readonly Fact[] = [
  { key: "cause", revision: "3.39.p.0", call: 1, return: 2, isNew: true },
  { key: "effect", revision: "3.175.p.0", call: 3, return: 4, isNew: true },
];

/** Judges a cut that contains the effect, and this register for the key of its cause. */
function problemWith(cause: Envelope, wasCollected = false): string | undefined {
  const registers = Object.entries({ cause, effect: envelope(ballot(3, 175), "y") });
  return causeMissing(
    settled(
      registers.map(([key, each]) => ({ key, ballot: ballot(4, 1), content: encodeEnvelope(each) })),
      () => wasCollected,
    ),
    facts,
  );
}

describe("a cut that contains an effect", () => {
  it("may hold the empty register that a round wrote after the cause was deleted and collected", () => {
    expect(problemWith(envelope(zeroBallot), true)).toBeUndefined();
  });

  it("must not hold an empty register for a cause whose key was never collected", () => {
    expect(problemWith(envelope(zeroBallot))).toContain("3.39.p.0 of cause");
  });

  it("may hold the cause, or a later tombstone", () => {
    expect(problemWith(envelope(ballot(3, 39), "x"))).toBeUndefined();
    expect(problemWith(envelope(ballot(3, 119)))).toBeUndefined();
  });

  it("must not hold a value or a tombstone older than the cause", () => {
    expect(problemWith(envelope(ballot(3, 38), "w"))).toContain("3.39.p.0 of cause");
    expect(problemWith(envelope(ballot(3, 38)))).toContain("3.39.p.0 of cause");
  });
});
