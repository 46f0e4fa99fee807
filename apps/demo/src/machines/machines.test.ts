import { decodeState, runTransition, transitionChange } from "@quorate/machine";
import { describe, expect, it } from "vitest";
import counter, { type CounterState } from "./counter.ts";
import icbm, { type LaunchState } from "./icbm.ts";

/** Applies transitions to a register and returns the resulting state. */
function applyTransitions<State>(
  machine: Parameters<typeof transitionChange>[0],
  steps: readonly (readonly [string, object])[],
): State {
  let payload: Uint8Array | undefined;
  for (const [transition, input] of steps) {
    const current = payload === undefined ? undefined : { payload, revision: "r", version: 1 };
    const decision = transitionChange(machine, transition, input)(current);
    expect(decision.output.kind).toBe("applied");
    if (decision.kind === "write") payload = decision.payload;
  }
  return decodeState(machine, payload) as State;
}

describe("the missile launch state machine", () => {
  const lee = { general: "Lee" };
  const ross = { general: "Ross" };

  it("launches at the second sign-off and records both signers", () => {
    expect(applyTransitions<LaunchState>(icbm, [["sign", lee]]).launchedBy).toBeNull();
    expect(
      applyTransitions<LaunchState>(icbm, [
        ["sign", lee],
        ["sign", ross],
      ]).launchedBy,
    ).toEqual(["Lee", "Ross"]);
  });

  it("does not launch if one person signs twice, or if the first sign-off was revoked", () => {
    expect(
      applyTransitions<LaunchState>(icbm, [
        ["sign", lee],
        ["sign", lee],
      ]).launchedBy,
    ).toBeNull();
    expect(
      applyTransitions<LaunchState>(icbm, [
        ["sign", lee],
        ["unsign", lee],
        ["sign", ross],
      ]).launchedBy,
    ).toBeNull();
  });

  it("keeps an order's expiry alarm until the launch, even if a sign-off is revoked and repeated", () => {
    let state: string | undefined;
    const run = (transition: string, input?: object) => {
      const made = runTransition(icbm, transition, state, input && JSON.stringify(input), { now: 1_000, seed: 1 });
      if (made.kind !== "applied") throw new Error(made.message);
      state = made.state ?? state;
      return made.alarms;
    };
    expect(run("order", { ...lee, withinMs: 5 })).toEqual({ expire: { at: 1_005, transition: "expire" } });
    expect([run("unsign", lee), run("sign", lee)]).toEqual([undefined, undefined]);
    const signedOnce = state;
    expect(run("sign", ross)).toEqual({ expire: null });
    expect(JSON.parse(state ?? "")).toMatchObject({ launchedBy: ["Lee", "Ross"] });
    state = signedOnce;
    run("expire");
    run("sign", ross);
    expect(JSON.parse(state ?? "")).toMatchObject({ launchedBy: null, limit: "passed" });
  });

  it("ignores further transitions after the launch", () => {
    const launched = [
      ["sign", lee],
      ["sign", ross],
    ] as const;
    expect(applyTransitions(icbm, [...launched, ["unsign", lee], ["sign", { general: "Kong" }]])).toEqual(
      applyTransitions(icbm, launched),
    );
  });
});

describe("counter machine", () => {
  it("records the applied increments as intervals", () => {
    const steps = [1, 2, 3, 5].map((sequence) => ["increment", { client: "a", sequence }] as const);
    expect(applyTransitions<CounterState>(counter, steps)).toEqual({
      value: 4,
      applied: {
        a: [
          [1, 3],
          [5, 5],
        ],
      },
      doubled: 0,
      doubledFirst: [],
    });
  });

  it("applies a duplicate increment again and records it as a duplicate", () => {
    const twice = [1, 2, 2].map((sequence) => ["increment", { client: "a", sequence }] as const);
    expect(applyTransitions<CounterState>(counter, twice)).toMatchObject({
      value: 3,
      doubled: 1,
      doubledFirst: ["a/2"],
    });
  });

  it("supports a client named like a property of Object.prototype", () => {
    const steps = [["increment", { client: "constructor", sequence: 1 }]] as const;
    expect(applyTransitions<CounterState>(counter, steps)).toMatchObject({
      applied: { constructor: [[1, 1]] },
      doubled: 0,
    });
  });
});
