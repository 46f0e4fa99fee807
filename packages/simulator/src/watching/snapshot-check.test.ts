import { type Envelope, encodeEnvelope } from "@quorate/replica/internal";
import { type Ballot, zeroBallot } from "@quorate/synod";
import { describe, expect, it } from "vitest";
import { ballot } from "../invariants/invariant-harness.test-support.ts";
import { bytesOf } from "../text.ts";
import { type ObservedRevision, findCausalityViolation, resolveSnapshot } from "./snapshot-check.ts";

function envelope(at: Ballot, text?: string): Envelope {
  const payload = text === undefined ? undefined : bytesOf(text);
  return { ballot: at, index: 0, version: payload ? 1 : 0, payload, entries: [], forgotten: zeroBallot };
}

const facts: readonly ObservedRevision[] = [
  { key: "cause", revision: "3.39.p.0", call: 1, return: 2, isNew: true },
  { key: "effect", revision: "3.175.p.0", call: 3, return: 4, isNew: true },
];

/**
 * Checks a snapshot that contains the later write (the effect), and the given register for the key of the earlier write
 * (the cause).
 */
function findViolation(cause: Envelope, wasCollected = false): string | undefined {
  const registers = Object.entries({ cause, effect: envelope(ballot(3, 175), "y") });
  return findCausalityViolation(
    resolveSnapshot(
      registers.map(([key, each]) => ({ key, ballot: ballot(4, 1), content: encodeEnvelope(each) })),
      () => wasCollected,
    ),
    facts,
  );
}

describe("causality check of a backup snapshot that contains the later of two ordered writes", () => {
  it("allows an empty register for the earlier write's key if that key was deleted and garbage-collected", () => {
    expect(findViolation(envelope(zeroBallot), true)).toBeUndefined();
  });

  it("reports an empty register for the earlier write's key if that key was never garbage-collected", () => {
    expect(findViolation(envelope(zeroBallot))).toContain("3.39.p.0 of cause");
  });

  it("allows the earlier write itself, or a later tombstone of its key", () => {
    expect(findViolation(envelope(ballot(3, 39), "x"))).toBeUndefined();
    expect(findViolation(envelope(ballot(3, 119)))).toBeUndefined();
  });

  it("reports a value or tombstone that is older than the earlier write", () => {
    expect(findViolation(envelope(ballot(3, 38), "w"))).toContain("3.39.p.0 of cause");
    expect(findViolation(envelope(ballot(3, 38)))).toContain("3.39.p.0 of cause");
  });
});
