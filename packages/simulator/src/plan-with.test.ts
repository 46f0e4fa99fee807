import { describe, expect, it } from "vitest";
import { type Plan, planOfSeed, planWith } from "./index.ts";

const drawn = planOfSeed(1);

describe("planWith", () => {
  it("replaces the given fields, including nested ones, and keeps all others", () => {
    const plan = planWith(drawn, { clients: 1, birth: "form-with", faults: { loss: 1 }, storm: { crash: 2.5 } });
    expect(plan).toEqual({
      ...drawn,
      clients: 1,
      birth: "form-with",
      faults: { ...drawn.faults, loss: 1 },
      storm: { ...drawn.storm, crash: 2.5 },
    });
  });

  it("accepts the field values of every generated plan", () => {
    for (let seed = 0; seed < 2_000; seed++) {
      const { seed: _, ...parts }: Plan = planOfSeed(seed);
      expect(planWith(drawn, parts)).toEqual({ ...parts, seed: 1 });
    }
  });

  it.each([
    [{ losses: 1 }, 'plan has no field "losses"'],
    [{ toString: 1 }, 'plan has no field "toString"'],
    [{ faults: { losses: 1 } }, 'plan.faults has no field "losses"'],
    [{ seed: 7 }, "plan.seed cannot be overridden because the plan is generated from it, got 7"],
    [{ clients: "two" }, 'plan.clients must be a number, got "two"'],
    [{ faults: null }, "plan.faults must be an object, got null"],
    [{ faults: [1] }, "plan.faults must be an object, got [1]"],
    [{ formerDies: 1 }, "plan.formerDies must be a boolean, got 1"],
    [{ birth: "egg" }, 'plan.birth must be "form" or "form-with", got "egg"'],
    [{ keys: 0 }, "plan.keys must be an integer of at least 1, got 0"],
    [{ nodes: 0 }, "plan.nodes must be an integer of at least 1, got 0"],
    [{ clients: 1.5 }, "plan.clients must be an integer of at least 1, got 1.5"],
    [{ operations: -1 }, "plan.operations must be an integer of at least 0, got -1"],
    [{ changes: Number.NaN }, "plan.changes must be an integer of at least 0, got NaN"],
    [{ thinkMs: Number.POSITIVE_INFINITY }, "plan.thinkMs must be a finite number of at least 0, got Infinity"],
    [{ watchMs: 0 }, "plan.watchMs must be a finite number of at least 1, got 0"],
    [{ settleMs: 0 }, "plan.settleMs must be a finite number of at least 1, got 0"],
    [{ settleMs: undefined }, "plan.settleMs must be a number, got undefined"],
    [{ roundMs: 0.5 }, "plan.roundMs must be a finite number of at least 1, got 0.5"],
    [{ calmAtMs: -1 }, "plan.calmAtMs must be a finite number of at least 0, got -1"],
    [{ aborts: 1.01 }, "plan.aborts must be a probability from 0 to 1, got 1.01"],
    [{ faults: { loss: 2 } }, "plan.faults.loss must be a probability from 0 to 1, got 2"],
    [{ faults: { eio: -0.1 } }, "plan.faults.eio must be a probability from 0 to 1, got -0.1"],
    [{ storm: { wipe: -1 } }, "plan.storm.wipe must be a finite number of at least 0, got -1"],
    [{ mix: { read: Number.NaN } }, "plan.mix.read must be a finite number of at least 0, got NaN"],
  ])("throws a TypeError that names the field and its value for %j", (difference, message) => {
    expect(() => planWith(drawn, difference)).toThrow(TypeError);
    expect(() => planWith(drawn, difference)).toThrow(message);
  });
});

describe("planWith and the witness field", () => {
  it("throws if a witness is requested for an unsupported number of nodes", () => {
    expect(() => planWith(drawn, { witness: true, nodes: 5 })).toThrow(/plan.witness requires 2 or 3 nodes.*"nodes":5/);
  });

  it("drops a witness that the seed chose if an override conflicts with it", () => {
    expect(planOfSeed(9).witness).toBe(true);
    expect(planWith(planOfSeed(9), { nodes: 5 })).toMatchObject({ nodes: 5, witness: false });
  });
});
