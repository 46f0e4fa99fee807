import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  type Ballot,
  type ProposerId,
  type Register,
  type Slot,
  accept,
  collect,
  compareBallots,
  dropPromise,
  maxBallot,
  prepare,
  zeroBallot,
} from "./index.ts";

// Tests which registers a store may garbage-collect, and the promise floor that preserves their promises (R14).

const seed = Number(process.env["SEED"]);
const tombstone = Uint8Array.of(0);

function ballot(counter: number, proposer = "p"): Ballot {
  return { epoch: 1, counter, proposer: proposer as ProposerId };
}

function slotOf(promised: number, accepted: number, floor = 0): Slot {
  const low = floor === 0 ? zeroBallot : ballot(floor);
  const value = accepted === 0 ? undefined : tombstone;
  const register = { promised: ballot(promised), accepted: accepted === 0 ? zeroBallot : ballot(accepted), value };
  return { register, floor: low };
}

/**
 * Returns the effective promise for a key: that of its register, or the store's promise floor if there is no register.
 */
function promiseOf({ register, floor }: Slot): Ballot {
  return register === undefined ? floor : maxBallot(register.promised, register.accepted);
}

describe("R14: garbage collection of a tombstone (step b)", () => {
  it("removes a register that accepted exactly the requested ballot, and raises the promise floor to that ballot", () => {
    expect(collect(slotOf(5, 5), ballot(5))).toEqual({
      register: undefined,
      floor: ballot(5),
      removed: true,
      reply: { kind: "collected" },
    });
  });

  it("removes an earlier tombstone that is still under the promise of the requested ballot", () => {
    expect(collect(slotOf(5, 3), ballot(5))).toMatchObject({ register: undefined, floor: ballot(5), removed: true });
  });

  it("never lowers a higher promise floor", () => {
    expect(collect(slotOf(5, 5, 9), ballot(5)).floor).toEqual(ballot(9));
  });

  it.each([
    ["a later ballot is promised", slotOf(6, 5)],
    ["a later ballot was accepted", slotOf(6, 6)],
    ["an earlier ballot was accepted", slotOf(4, 4)],
    ["the tombstone's ballot was promised but never accepted", slotOf(5, 0)],
  ])("keeps the register if %s", (_, slot) => {
    const { register, floor } = slot;
    expect(collect(slot, ballot(5))).toEqual({ register, floor, removed: false, reply: { kind: "kept" } });
  });

  it("replies `collected` to a duplicate request, and changes nothing", () => {
    const after = collect(slotOf(5, 5), ballot(5));
    expect(collect(after, ballot(5))).toEqual({ ...after, removed: false });
  });

  it("replies `kept` for an absent register if the promise floor is below the requested ballot", () => {
    expect(collect({ register: undefined, floor: ballot(4) }, ballot(5)).reply).toEqual({ kind: "kept" });
  });

  it("keeps a key that was recreated", () => {
    const { register, floor } = collect(slotOf(5, 5), ballot(5));
    const again = accept({ register, floor }, { ballot: ballot(8), value: tombstone, next: undefined });
    expect(collect({ register: again.register, floor }, ballot(5)).reply).toEqual({ kind: "kept" });
  });

  it("rejects delayed prepares and accepts up to the collected ballot", () => {
    const after = collect(slotOf(5, 5), ballot(5));
    expect(accept(after, { ballot: ballot(5), value: tombstone, next: undefined }).reply.kind).toBe("conflict");
    expect(accept(after, { ballot: ballot(4), value: tombstone, next: undefined }).reply.kind).toBe("conflict");
    expect(prepare(after, ballot(5)).reply).toEqual({ kind: "conflict", highest: ballot(5) });
  });
});

describe("R14: dropPromise", () => {
  it("removes a register that holds only a promise, and raises the store's promise floor to cover it", () => {
    expect(dropPromise(slotOf(5, 0, 3))).toEqual({ register: undefined, floor: ballot(5), removed: true });
    expect(dropPromise(slotOf(5, 0, 9))).toEqual({ register: undefined, floor: ballot(9), removed: true });
  });

  it("changes nothing if the register has an accepted value or is absent", () => {
    const accepted = slotOf(6, 5);
    expect(dropPromise(accepted)).toEqual({ ...accepted, removed: false });
    const absent = { register: undefined, floor: ballot(5) };
    expect(dropPromise(absent)).toEqual({ ...absent, removed: false });
  });
});

interface Step {
  readonly kind: "prepare" | "accept" | "collect" | "drop" | "elsewhere";
  readonly ballot: Ballot;
  readonly piggyback: boolean;
}

describe("R14: a store under any sequence of requests", () => {
  const step: fc.Arbitrary<Step> = fc.record({
    kind: fc.constantFrom<Step["kind"][]>("prepare", "accept", "collect", "drop", "elsewhere"),
    ballot: fc.record({
      epoch: fc.constant(1),
      counter: fc.integer({ min: 1, max: 6 }),
      proposer: fc.constantFrom("p" as ProposerId, "q" as ProposerId),
    }),
    piggyback: fc.boolean(),
  });

  function applyStep(slot: Slot, { kind, ballot: asked, piggyback }: Step): Slot {
    const { floor } = slot;
    const next = piggyback ? { ...asked, counter: asked.counter + 1 } : undefined;
    switch (kind) {
      case "prepare":
        return { floor, register: prepare(slot, asked).register };
      case "accept":
        return { floor, register: accept(slot, { ballot: asked, value: tombstone, next }).register };
      case "collect":
        return collect(slot, asked);
      case "drop":
        return dropPromise(slot);
      default:
        // All keys share one promise floor, so raising it simulates the garbage collection of another key.
        return { ...slot, floor: maxBallot(floor, asked) };
    }
  }

  it(`never lowers the promise floor, a key's promise or its accepted ballot (seed ${seed})`, async () => {
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 14 }), (steps) => {
        let slot: Slot = { register: undefined, floor: zeroBallot };
        let accepted: Ballot = zeroBallot;
        for (const each of steps) {
          const before: Slot = slot;
          slot = applyStep(before, each);
          expect(compareBallots(slot.floor, before.floor)).toBeGreaterThanOrEqual(0);
          expect(compareBallots(promiseOf(slot), promiseOf(before))).toBeGreaterThanOrEqual(0);
          const register: Register | undefined = slot.register;
          // An older value never reappears, even if the register was removed in between.
          if (register !== undefined && register.value !== undefined) {
            expect(compareBallots(register.accepted, accepted)).toBeGreaterThanOrEqual(0);
            accepted = register.accepted;
          }
        }
      }),
      { seed, numRuns: 3_000 },
    );
  });
});
