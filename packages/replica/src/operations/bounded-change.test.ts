import { type Ballot, type ProposerId, zeroBallot } from "@quorate/synod";
import { describe, expect, it } from "vitest";
import { type Bounded, enforceLimits, unwrapResult } from "./bounded-change.ts";
import type { Applied, Change } from "../api/change.ts";
import { type Envelope, emptyEnvelope } from "../encoding/envelope.ts";
import { type QueuedOperation, applyOperations } from "./operation.ts";

const origin = "origin-a" as ProposerId;
const ballot = (counter: number): Ballot => ({ epoch: 1, counter, proposer: origin });
const max = 4;
/** Doubles the length of the payload; writes one byte if there is none. */
const doubleLength: Change<number> = (current) => {
  const length = (current?.payload.length ?? 0) * 2 || 1;
  return { kind: "write", payload: new Uint8Array(length), output: length };
};
const envelopeOfLength = (length: number, counter: number): Envelope => ({
  ...emptyEnvelope,
  ballot: ballot(counter),
  payload: new Uint8Array(length),
  version: 1,
});
const applyAtBallot = (operation: QueuedOperation, envelope: Envelope | undefined, counter: number, lastNumber = 0) =>
  applyOperations([operation], { envelope, floor: zeroBallot, ballot: ballot(counter), origin, lastNumber });
const resultOf = ({ steps }: ReturnType<typeof applyAtBallot>): Applied<number> => {
  const [step] = steps;
  if (step?.kind !== "answer") throw new Error("no answer");
  const result = unwrapResult(step.answer as Applied<Bounded<number>>, max);
  if (result instanceof Error) throw result;
  return result;
};
const bounds = { payloadBytesMax: max, hasSpace: () => true, mayTag: () => true };
const fresh: QueuedOperation = { change: enforceLimits(doubleLength, bounds), doubt: undefined };

/** A byte array whose `slice` returns a view, like a Node.js Buffer. */
class Shared extends Uint8Array<ArrayBuffer> {
  override slice(): Uint8Array<ArrayBuffer> {
    return this;
  }
}

describe("a change with a value size limit", () => {
  it("writes a value within the size limit", () => {
    expect(resultOf(applyAtBallot(fresh, envelopeOfLength(2, 1), 5))).toMatchObject({ output: 4 });
  });

  it("keeps the old value if the new one is too large, and reports the size and the limit", () => {
    const result = applyAtBallot(fresh, envelopeOfLength(3, 1), 5);
    expect(result.changed).toBe(false);
    expect(() => resultOf(result)).toThrow(/at most 4 bytes, got 6/);
  });

  it.each<[string, () => unknown, RegExp]>([
    ["a promise", async () => ({ kind: "write", payload: new Uint8Array(1) }), /synchronous/],
    ["an unknown kind", () => ({ kind: "set", payload: new Uint8Array(1) }), /"keep", "write" or "delete", got set/],
    ["a string as the payload", () => ({ kind: "write", payload: "hi" }), /Uint8Array, got string/],
  ])("keeps the value if untyped code returns %s", (_, change, message) => {
    const result = applyAtBallot(
      { change: enforceLimits(change as Change<number>, bounds), doubt: undefined },
      envelopeOfLength(3, 1),
      5,
    );
    expect(result.changed).toBe(false);
    expect(() => resultOf(result)).toThrow(message);
  });

  it("keeps the old value if the change throws", () => {
    const broken: QueuedOperation = {
      change: enforceLimits(() => {
        throw new Error("broken");
      }, bounds),
      doubt: undefined,
    };
    const result = applyAtBallot(broken, envelopeOfLength(3, 1), 5);
    expect(result.changed).toBe(false);
    expect(() => resultOf(result)).toThrow(/nothing was changed: broken/);
  });

  it("passes a copy of the payload, so that the change cannot corrupt the cached value (R15)", () => {
    const mutatePayload: Change<undefined> = (current) => {
      current?.payload.fill(9);
      return { kind: "keep", output: undefined };
    };
    for (const payload of [Uint8Array.of(0, 0), Shared.of(0, 0)]) {
      applyAtBallot(
        { change: enforceLimits(mutatePayload, bounds), doubt: undefined },
        { ...envelopeOfLength(2, 1), payload },
        5,
      );
      expect([...payload]).toEqual([0, 0]);
    }
  });

  it("returns the result of the applied attempt, not that of a later one that was too large (R16)", () => {
    // The first attempt fits, and its outcome is unknown.
    const first = applyAtBallot(fresh, envelopeOfLength(2, 1), 5);
    const inDoubtStateOf = ({ steps }: ReturnType<typeof applyAtBallot>) =>
      steps[0]?.kind === "answer" ? steps[0].doubt : undefined;
    // The second attempt finds a competing proposer's value, for which the result is too large. It is not chosen
    // either.
    const second = applyAtBallot(
      { ...fresh, doubt: inDoubtStateOf(first) },
      envelopeOfLength(3, 8),
      9,
      first.lastNumber,
    );
    expect(() => resultOf(second)).toThrow(/at most 4 bytes/);
    // The third attempt finds that the first was chosen after all.
    const third = applyAtBallot({ ...fresh, doubt: inDoubtStateOf(second) }, first.envelope, 12, second.lastNumber);
    expect(resultOf(third)).toMatchObject({ output: 4, version: 2 });
  });
});
