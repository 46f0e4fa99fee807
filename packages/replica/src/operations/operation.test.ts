import { type Ballot, type ProposerId, zeroBallot } from "@quorate/synod";
import { describe, expect, it } from "vitest";
import type { Change } from "../api/change.ts";
import { type Envelope, emptyEnvelope } from "../encoding/envelope.ts";
import { type InDoubtState, type QueuedOperation, applyOperations } from "./operation.ts";

const origin = "origin-a" as ProposerId;
const ballot = (counter: number): Ballot => ({ epoch: 1, counter, proposer: origin });
const append =
  (letter: string): Change<string> =>
  (current) => {
    const text = new TextDecoder().decode(current?.payload) + letter;
    return { kind: "write", payload: new TextEncoder().encode(text), output: text };
  };
const newAppend = (letter: string): QueuedOperation => ({ change: append(letter), doubt: undefined });
const applyAtBallot = (
  operations: readonly QueuedOperation[],
  envelope: Envelope | undefined,
  counter: number,
  lastNumber = 0,
) => applyOperations(operations, { envelope, floor: zeroBallot, ballot: ballot(counter), origin, lastNumber });
const textOf = ({ payload }: Envelope) => new TextDecoder().decode(payload);
const inDoubtStateOf = (step: { kind: string; doubt?: InDoubtState } | undefined): InDoubtState => step?.doubt;

describe("applyOperations", () => {
  it("applies each operation to the result of the previous one, with increasing revisions", () => {
    const { envelope, steps } = applyAtBallot([newAppend("a"), newAppend("b"), newAppend("c")], undefined, 4);
    expect(textOf(envelope)).toBe("abc");
    expect(envelope.version).toBe(3);
    expect(steps.map((step) => step.kind === "answer" && step.answer)).toEqual([
      { output: "a", revision: "1.4.origin-a.0", version: 1 },
      { output: "ab", revision: "1.4.origin-a.1", version: 2 },
      { output: "abc", revision: "1.4.origin-a.2", version: 3 },
    ]);
  });

  it("leaves the register unchanged for a no-op, and assigns it no operation number", () => {
    const keep: QueuedOperation = {
      change: (current) => ({ kind: "keep", output: current?.version }),
      doubt: undefined,
    };
    const { envelope, steps, changed, lastNumber } = applyAtBallot([keep], emptyEnvelope, 4);
    expect({ changed, lastNumber, envelope }).toEqual({ changed: false, lastNumber: 0, envelope: emptyEnvelope });
    expect(inDoubtStateOf(steps[0])).toBeUndefined();
  });

  it("stamps a transaction's write with the transaction and the revision that it replaces (R32)", () => {
    const locked: Envelope = {
      ...applyAtBallot([newAppend("a")], undefined, 4).envelope,
      transactionState: { lock: { transaction: "t", primaryKey: "k", attempt: 0 }, commitRecord: undefined },
    };
    const write = { payload: Uint8Array.of(1), assigned: { ballot: ballot(5), index: 0, version: 2 } };
    const commit: QueuedOperation = {
      ...newAppend(""),
      transactionStep: () => ({ kind: "mark", transactionState: undefined, write, output: undefined }),
    };
    const { envelope } = applyAtBallot([commit], locked, 6, 1);
    expect(envelope.stamp).toEqual({ transaction: "t", previous: { ballot: ballot(4), index: 0 } });
  });

  it("restarts the version at 1 after a delete", () => {
    const remove: QueuedOperation = { change: () => ({ kind: "delete", output: undefined }), doubt: undefined };
    const { envelope, steps } = applyAtBallot([newAppend("a"), remove, newAppend("b")], undefined, 4);
    expect(textOf(envelope)).toBe("b");
    expect(steps.map((step) => step.kind === "answer" && step.answer.version)).toEqual([1, 0, 1]);
  });
});

describe("R17: a retry never applies an operation twice", () => {
  const first = applyAtBallot([newAppend("a")], undefined, 4);
  const retriedAppend = (doubt: InDoubtState): QueuedOperation => ({ change: append("a"), doubt });

  it("returns the result of the attempt that was applied, without applying the operation again", () => {
    const again = applyAtBallot(
      [retriedAppend(inDoubtStateOf(first.steps[0])), newAppend("b")],
      first.envelope,
      9,
      first.lastNumber,
    );
    expect(textOf(again.envelope)).toBe("ab");
    expect(again.steps[0]).toMatchObject({ kind: "answer", answer: { output: "a", revision: "1.4.origin-a.0" } });
  });

  it("keeps the first attempt's lower-bound ballot, because an evicted entry may belong to that attempt", () => {
    const [second] = applyAtBallot(
      [retriedAppend(inDoubtStateOf(first.steps[0]))],
      emptyEnvelope,
      9,
      first.lastNumber,
    ).steps;
    const evicted: Envelope = { ...emptyEnvelope, payload: first.envelope.payload, forgotten: ballot(4) };
    const [third] = applyAtBallot([retriedAppend(inDoubtStateOf(second))], evicted, 20, first.lastNumber).steps;
    expect(third).toEqual({ kind: "unknown" });
  });

  it("applies the operation under its original number if the value shows that it was not applied", () => {
    const again = applyAtBallot([retriedAppend(inDoubtStateOf(first.steps[0]))], emptyEnvelope, 9, first.lastNumber);
    expect(textOf(again.envelope)).toBe("a");
    expect(again.envelope.entries).toEqual([{ origin, number: 1, ballot: ballot(9) }]);
  });

  it("returns the original results if a retry that was itself in doubt turns out to be chosen", () => {
    const second = applyAtBallot(
      [retriedAppend(inDoubtStateOf(first.steps[0])), newAppend("b")],
      first.envelope,
      9,
      first.lastNumber,
    );
    const operations = second.steps.map((step, index) => ({
      change: append("ab"[index] ?? ""),
      doubt: inDoubtStateOf(step),
    }));
    const third = applyAtBallot(operations, second.envelope, 12, second.lastNumber);
    expect(textOf(third.envelope)).toBe("ab");
    expect(third.steps.map((step) => step.kind === "answer" && step.answer.output)).toEqual(["a", "ab"]);
  });

  it("returns the result of the applied first attempt, even if a later attempt had another result", () => {
    const others: Envelope = { ...emptyEnvelope, payload: new TextEncoder().encode("x"), version: 1 };
    const [second] = applyAtBallot([retriedAppend(inDoubtStateOf(first.steps[0]))], others, 9, first.lastNumber).steps;
    expect(second).toMatchObject({ kind: "answer", answer: { output: "xa" } });
    const [third] = applyAtBallot([retriedAppend(inDoubtStateOf(second))], first.envelope, 12, first.lastNumber).steps;
    expect(third).toMatchObject({ kind: "answer", answer: { output: "a", revision: "1.4.origin-a.0" } });
  });

  it("reports unknown if the round that applied the operation is not among its attempts", () => {
    const doubt: InDoubtState = { number: 1, lowerBound: ballot(3), attempts: [], wasForwarded: false };
    const appliedAt = first.envelope.ballot;
    expect(applyAtBallot([retriedAppend(doubt)], first.envelope, 9, 1).steps).toEqual([{ kind: "unknown", appliedAt }]);
  });

  it("reports unknown and changes nothing if the register is absent two epochs later", () => {
    const later = applyOperations([retriedAppend(inDoubtStateOf(first.steps[0]))], {
      envelope: undefined,
      floor: zeroBallot,
      ballot: { epoch: 3, counter: 9, proposer: origin },
      origin,
      lastNumber: 1,
    });
    expect(later).toMatchObject({ changed: false, steps: [{ kind: "unknown" }] });
  });

  it("reports unknown and changes nothing if the register was collected and recreated since", () => {
    // The operation was applied at ballot 4. The key was deleted, collected at 6, and recreated by a proposer that
    // found only floors.
    const created = applyOperations([newAppend("new")], {
      envelope: undefined,
      floor: ballot(6),
      ballot: ballot(8),
      origin: "origin-b" as ProposerId,
      lastNumber: 0,
    });
    const again = applyAtBallot([retriedAppend(inDoubtStateOf(first.steps[0]))], created.envelope, 9, first.lastNumber);
    expect(again).toMatchObject({ changed: false, steps: [{ kind: "unknown" }] });
  });

  it("applies the operation to a new register if no garbage collection can have erased an earlier attempt", () => {
    const created = applyOperations([newAppend("new")], {
      envelope: undefined,
      floor: ballot(2),
      ballot: ballot(8),
      origin: "origin-b" as ProposerId,
      lastNumber: 0,
    });
    const again = applyAtBallot([retriedAppend(inDoubtStateOf(first.steps[0]))], created.envelope, 9, first.lastNumber);
    expect(textOf(again.envelope)).toBe("newa");
  });

  it.each([
    ["applies the operation to a register created in the next epoch, whose floors prove it absent", 2, "applied"],
    ["reports unknown for a register created two epochs later, whose floors prove nothing", 3, "unknown"],
  ])("%s", (_, epoch, expected) => {
    const created = applyOperations([newAppend("new")], {
      envelope: undefined,
      floor: zeroBallot,
      ballot: { ...ballot(2), epoch },
      origin: "origin-b" as ProposerId,
      lastNumber: 0,
    });
    const again = applyOperations([retriedAppend(inDoubtStateOf(first.steps[0]))], {
      envelope: created.envelope,
      floor: zeroBallot,
      ballot: { ...ballot(5), epoch },
      origin,
      lastNumber: 1,
    });
    expect(again.steps[0]?.kind === "unknown" ? "unknown" : "applied").toBe(expected);
  });

  it("returns a retry's no-op result if a later operation in the same round recorded a higher number", () => {
    const createIfAbsent: Change<string> = (current) =>
      current === undefined
        ? { kind: "write", payload: new Uint8Array([1]), output: "made" }
        : { kind: "keep", output: "there" };
    const made = applyAtBallot([{ change: createIfAbsent, doubt: undefined }], undefined, 4);
    // The first attempt was lost, another node created the key, and the retry is a no-op.
    const other: Envelope = { ...emptyEnvelope, ballot: ballot(6), payload: new Uint8Array([2]), version: 1 };
    const kept = applyAtBallot(
      [{ change: createIfAbsent, doubt: inDoubtStateOf(made.steps[0]) }, newAppend("b")],
      other,
      8,
      made.lastNumber,
    );
    const third = applyAtBallot(
      [{ change: createIfAbsent, doubt: inDoubtStateOf(kept.steps[0]) }],
      kept.envelope,
      11,
      kept.lastNumber,
    );
    expect(third.steps[0]).toMatchObject({ kind: "answer", answer: { output: "there" } });
  });
});
