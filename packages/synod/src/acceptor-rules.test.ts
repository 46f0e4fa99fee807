import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  type Ballot,
  type ProposerId,
  type Register,
  accept,
  ballotBefore,
  compareBallots,
  drawBallot,
  fill,
  formatBallot,
  installChosen,
  isAbsent,
  isZeroBallot,
  maxBallot,
  observeCounter,
  prepare,
  sameBallot,
  zeroBallot,
} from "./index.ts";

// Tests the rules for ballots and acceptors: R1, the acceptor's rules, R3 and R15.

const seed = Number(process.env["SEED"]);
const p = "p" as ProposerId;
const q = "q" as ProposerId;

/** Parses a ballot such as `1.5` or `1.5.q`. */
function parseBallot(text: string): Ballot {
  const [epoch, counter, proposer = "p"] = text.split(".");
  return { epoch: Number(epoch), counter: Number(counter), proposer: proposer as ProposerId };
}

function bytes(text: string): Uint8Array {
  return Uint8Array.from(text, (character) => character.charCodeAt(0));
}

/** Builds a register whose value is derived from its accepted ballot. */
function register(promised: string, accepted?: string): Register {
  if (accepted === undefined) return { promised: parseBallot(promised), accepted: zeroBallot, value: undefined };
  return { promised: parseBallot(promised), accepted: parseBallot(accepted), value: bytes(accepted) };
}

describe("R1: ballots", () => {
  it.each([
    ["1.5", "1.5", 0],
    ["1.5", "1.6", -1],
    ["1.9", "2.1", -1],
    ["2.1.p", "2.1.q", -1],
    ["2.2.p", "2.1.q", 1],
    ["10.1", "9.1", 1],
    ["1.1.P", "1.1.p", -1],
  ])("compares %s with %s by epoch, then counter, then proposer", (left, right, sign) => {
    expect(Math.sign(compareBallots(parseBallot(left), parseBallot(right)))).toBe(sign);
    expect(Math.sign(compareBallots(parseBallot(right), parseBallot(left)))).toBe(-sign + 0);
    expect(sameBallot(parseBallot(left), parseBallot(right))).toBe(sign === 0);
    expect(maxBallot(parseBallot(left), parseBallot(right))).toEqual(sign < 0 ? parseBallot(right) : parseBallot(left));
  });

  it(`orders ballots totally (seed ${seed})`, async () => {
    const ballot = fc.record({ epoch: fc.nat(2), counter: fc.nat(2), proposer: fc.constantFrom(p, q) });
    await fc.assert(
      fc.property(ballot, ballot, ballot, (x, y, z) => {
        const [lowest, middle, highest] = [x, y, z].toSorted(compareBallots) as [Ballot, Ballot, Ballot];
        expect(compareBallots(lowest, middle)).toBeLessThanOrEqual(0);
        expect(compareBallots(lowest, highest)).toBeLessThanOrEqual(0);
        expect(compareBallots(zeroBallot, lowest)).toBeLessThan(0);
      }),
      { seed, numRuns: 500 },
    );
  });

  it("orders the zero ballot below every generated ballot", () => {
    expect(isZeroBallot(zeroBallot)).toBe(true);
    expect(isZeroBallot(parseBallot("0.0"))).toBe(false);
    const [, drawn] = drawBallot({ proposer: p, counter: 0 }, 1);
    expect(compareBallots(drawn, zeroBallot)).toBeGreaterThan(0);
  });

  it("formats a ballot as epoch.counter.proposer", () => {
    expect(formatBallot(parseBallot("3.14.p"))).toBe("3.14.p");
  });

  it("ballotBefore decrements the counter, and throws at zero", () => {
    expect(ballotBefore(parseBallot("3.14"))).toEqual(parseBallot("3.13"));
    expect(() => ballotBefore(parseBallot("3.0"))).toThrow("must be positive");
  });
});

describe("the acceptor's prepare rule", () => {
  const cases: readonly (readonly [string, Register | undefined, string, string, boolean])[] = [
    ["promises a ballot for an absent register without a floor", undefined, "0.0.", "1.1", true],
    ["promises a ballot above the floor of an absent register", undefined, "1.4", "1.5", true],
    ["rejects a ballot at the floor of an absent register", undefined, "1.5", "1.5", false],
    ["rejects a ballot below the floor of an absent register", undefined, "1.5", "1.4", false],
    ["promises a ballot above the current promise", register("1.5"), "0.0.", "1.6", true],
    [
      "rejects a ballot equal to the current promise, so that a ballot has one owner",
      register("1.5"),
      "0.0.",
      "1.5",
      false,
    ],
    ["rejects a ballot below the current promise", register("1.5"), "0.0.", "1.4", false],
    ["promises a ballot above the accepted one", register("1.5", "1.5"), "0.0.", "1.6", true],
    ["rejects a ballot equal to the accepted one", register("1.5", "1.5"), "0.0.", "1.5", false],
    ["rejects a ballot below the accepted one", register("1.5", "1.5"), "0.0.", "1.4.q", false],
    ["rejects a ballot between the accepted one and the promise", register("1.9", "1.5"), "0.0.", "1.7", false],
    ["ignores the floor if the register exists", register("1.5", "1.5"), "1.9", "1.6", true],
  ];

  it.each(cases)("%s", (_, before, floor, ballot, promises) => {
    const {
      register: after,
      changed,
      reply,
    } = prepare({ register: before, floor: parseBallot(floor) }, parseBallot(ballot));
    expect(changed).toBe(promises);
    if (promises) {
      const accepted = before?.accepted ?? zeroBallot;
      expect(after).toEqual({ promised: parseBallot(ballot), accepted, value: before?.value });
      expect(reply).toEqual({ kind: "promised", accepted, value: before?.value, floor: parseBallot(floor) });
    } else {
      expect(after).toBe(before);
      expect(reply).toEqual({ kind: "conflict", highest: before?.promised ?? parseBallot(floor) });
    }
  });
});

describe("the acceptor's accept rule", () => {
  const cases: readonly (readonly [string, Register | undefined, string, string, boolean])[] = [
    ["accepts a ballot for an absent register without a floor", undefined, "0.0.", "1.1", true],
    ["accepts a ballot above the floor", undefined, "1.4", "1.5", true],
    ["rejects a ballot at the floor", undefined, "1.5", "1.5", false],
    ["accepts the promised ballot", register("1.5"), "0.0.", "1.5", true],
    ["accepts a ballot above the promise", register("1.5"), "0.0.", "1.6", true],
    ["rejects a ballot below the promise", register("1.5"), "0.0.", "1.4", false],
    ["accepts a ballot above the accepted one", register("1.5", "1.5"), "0.0.", "1.6", true],
    ["rejects a ballot below the accepted one", register("1.5", "1.5"), "0.0.", "1.4", false],
    ["acknowledges a duplicate accept", register("1.5", "1.5"), "0.0.", "1.5", true],
    ["acknowledges a duplicate accept even after a later promise", register("1.9", "1.5"), "0.0.", "1.5", true],
    ["rejects a new ballot below a later promise", register("1.9", "1.5"), "0.0.", "1.6", false],
  ];

  it.each(cases)("%s", (_, before, floor, ballot, accepts) => {
    const step = accept(
      { register: before, floor: parseBallot(floor) },
      { ballot: parseBallot(ballot), value: bytes(ballot), next: undefined },
    );
    if (!accepts) {
      expect(step).toEqual({
        register: before,
        changed: false,
        reply: { kind: "conflict", highest: before?.promised ?? parseBallot(floor) },
      });
      return;
    }
    expect(step.reply).toEqual({ kind: "accepted", nextPromised: false });
    expect(step.register?.accepted).toEqual(parseBallot(ballot));
    expect(step.register?.value).toEqual(bytes(ballot));
    expect(step.register?.promised).toEqual(maxBallot(before?.promised ?? zeroBallot, parseBallot(ballot)));
    expect(step.changed).toBe(before === undefined || !sameBallot(before.accepted, parseBallot(ballot)));
  });

  it("rejects a different value at the accepted ballot (R15)", () => {
    const slot = { register: register("1.5", "1.5"), floor: zeroBallot };
    expect(accept(slot, { ballot: parseBallot("1.5"), value: bytes("other"), next: undefined }).reply.kind).toBe(
      "conflict",
    );
    expect(accept(slot, { ballot: parseBallot("1.5"), value: bytes("1.55"), next: undefined }).reply.kind).toBe(
      "conflict",
    );
  });

  const piggybacks: readonly (readonly [string, Register | undefined, string, string, boolean, string])[] = [
    ["promises the piggybacked next ballot", undefined, "1.5", "1.6", true, "1.6"],
    ["replaces this round's promise with the piggybacked ballot", register("1.5"), "1.5", "1.6", true, "1.6"],
    ["promises the piggybacked ballot on a duplicate accept", register("1.5", "1.5"), "1.5", "1.6", true, "1.6"],
    ["confirms a piggybacked ballot that is already promised", register("1.6", "1.5"), "1.5", "1.6", true, "1.6"],
    [
      "reports that the piggybacked ballot is not promised if a later one is",
      register("1.9", "1.5"),
      "1.5",
      "1.6",
      false,
      "1.9",
    ],
    [
      "does not lower the promise to the piggybacked ballot of a delayed duplicate",
      register("1.8", "1.5"),
      "1.5",
      "1.6",
      false,
      "1.8",
    ],
  ];

  it.each(piggybacks)("%s", (_, before, ballot, next, nextPromised, promised) => {
    const step = accept(
      { register: before, floor: zeroBallot },
      { ballot: parseBallot(ballot), value: bytes(ballot), next: parseBallot(next) },
    );
    expect(step.reply).toEqual({ kind: "accepted", nextPromised });
    expect(step.register?.promised).toEqual(parseBallot(promised));
    expect(step.changed).toBe(
      before === undefined || !sameBallot(before.promised, parseBallot(promised)) || isAbsent(before),
    );
  });
});

describe("an acceptor under any sequence of requests", () => {
  const ballot = fc.record({
    epoch: fc.constant(1),
    counter: fc.integer({ min: 1, max: 6 }),
    proposer: fc.constantFrom(p, q),
  });
  const message = fc.record({ kind: fc.constantFrom("prepare", "accept", "install"), ballot, piggyback: fc.boolean() });

  it(`never lowers a promise or an accepted ballot, and keeps one value per ballot (seed ${seed})`, async () => {
    await fc.assert(
      fc.property(ballot, fc.array(message, { maxLength: 12 }), (floor, messages) => {
        let slot: { register: Register | undefined; floor: Ballot } = { register: undefined, floor };
        for (const { kind, ballot: asked, piggyback } of messages) {
          const value = bytes(formatBallot(asked));
          const next = piggyback ? { ...asked, counter: asked.counter + 1 } : undefined;
          // The floor is the implied promise of an absent register.
          const before = slot.register ?? { promised: floor, accepted: zeroBallot, value: undefined };
          const step =
            kind === "prepare"
              ? prepare(slot, asked)
              : kind === "accept"
                ? accept(slot, { ballot: asked, value, next })
                : installChosen(slot, { ballot: asked, value });
          expect(step.changed).toBe(step.register !== slot.register);
          slot = { floor, register: step.register };
          const after = step.register ?? before;
          expect(compareBallots(after.promised, before.promised)).toBeGreaterThanOrEqual(0);
          expect(compareBallots(after.accepted, before.accepted)).toBeGreaterThanOrEqual(0);
          expect(compareBallots(after.promised, after.accepted)).toBeGreaterThanOrEqual(0);
          expect(after.value).toEqual(isAbsent(after) ? undefined : bytes(formatBallot(after.accepted)));
        }
      }),
      { seed, numRuns: 2_000 },
    );
  });
});

describe("R3: storing a value that is known to be chosen (installChosen)", () => {
  const value = bytes("chosen");

  it("writes a chosen value regardless of promises, and lowers none of them", () => {
    expect(
      installChosen({ register: register("1.9", "1.5"), floor: zeroBallot }, { ballot: parseBallot("1.7"), value }),
    ).toEqual({ register: { promised: parseBallot("1.9"), accepted: parseBallot("1.7"), value }, changed: true });
    expect(
      installChosen({ register: undefined, floor: parseBallot("1.4") }, { ballot: parseBallot("1.7"), value }),
    ).toEqual({
      register: { promised: parseBallot("1.7"), accepted: parseBallot("1.7"), value },
      changed: true,
    });
    expect(
      installChosen({ register: undefined, floor: parseBallot("1.9") }, { ballot: parseBallot("1.7"), value }),
    ).toEqual({
      register: { promised: parseBallot("1.9"), accepted: parseBallot("1.7"), value },
      changed: true,
    });
  });

  it.each(["1.7", "1.8"])("does not overwrite the equal or higher accepted ballot %s", (accepted) => {
    const before = register("1.9", accepted);
    const after = installChosen({ register: before, floor: zeroBallot }, { ballot: parseBallot("1.7"), value });
    expect(after).toEqual({ register: before, changed: false });
  });
});

describe("R7: storing a copy of another store's value (fill)", () => {
  const copyAt = (ballot: string, held: Register) =>
    fill({ register: held, floor: zeroBallot }, { ballot: parseBallot(ballot), value: bytes("copy") }, 2);

  it("bypasses a promise if the value is from an earlier epoch, and keeps that promise", () => {
    expect(copyAt("1.5", register("2.9"))).toMatchObject({
      filled: true,
      register: { promised: parseBallot("2.9"), accepted: parseBallot("1.5"), value: bytes("copy") },
    });
  });

  it("respects a promise if the value is from the current epoch", () => {
    expect(copyAt("2.5", register("2.9"))).toMatchObject({ filled: false, changed: false });
    expect(copyAt("2.5", register("2.4"))).toMatchObject({ filled: true, register: { value: bytes("copy") } });
  });
});

describe("R15: the ballot generator", () => {
  it("generates each ballot above every counter it has generated or observed", () => {
    const [second, first] = drawBallot({ proposer: p, counter: 4 }, 7);
    expect(first).toEqual(parseBallot("7.5"));
    const [third, higher] = drawBallot(observeCounter(second, 40), 7);
    expect(higher).toEqual(parseBallot("7.41"));
    expect(drawBallot(observeCounter(third, 3), 6)[1]).toEqual(parseBallot("6.42"));
  });

  it(`never generates a ballot twice, whatever counters it observes (seed ${seed})`, async () => {
    await fc.assert(
      fc.property(fc.array(fc.option(fc.nat(50)), { maxLength: 60 }), (steps) => {
        let source = { proposer: p, counter: 0 };
        const counters: number[] = [];
        for (const seen of steps) {
          if (seen === null) {
            const [next, drawn] = drawBallot(source, 1);
            source = next;
            counters.push(drawn.counter);
          } else source = observeCounter(source, seen);
        }
        expect(new Set(counters).size).toBe(counters.length);
        expect(counters.toSorted((x, y) => x - y)).toEqual(counters);
      }),
      { seed, numRuns: 300 },
    );
  });
});
