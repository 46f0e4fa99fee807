import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import icbm from "../examples/icbm.ts";
import type { Current } from "./change.ts";
import { decodeState, transitionChange } from "./transition.ts";

const seed = Number(process.env["SEED"]);

describe("the example missile-launch machine", () => {
  type Step = readonly ["sign" | "unsign", string];
  const generals = ["Lee", "Ross", "Grant"];

  function runTransitions(steps: readonly Step[]) {
    let current: Current | undefined;
    let writes = 0;
    for (const [transition, general] of steps) {
      const decision = transitionChange(icbm, transition, { general })(current);
      if (decision.kind !== "write") continue;
      current = { payload: decision.payload, revision: "r", version: 1 };
      writes++;
    }
    return { ...decodeState(icbm, current?.payload), writes };
  }

  it("launches the missile once two different officers have signed off", () => {
    expect(
      runTransitions([
        ["sign", "Lee"],
        ["sign", "Ross"],
      ]),
    ).toEqual({ signed: ["Lee", "Ross"], launched: true, writes: 2 });
    expect(
      runTransitions([
        ["sign", "Lee"],
        ["sign", "Lee"],
      ]),
    ).toEqual({ signed: ["Lee"], launched: false, writes: 1 });
    expect(
      runTransitions([
        ["sign", "Lee"],
        ["unsign", "Lee"],
        ["sign", "Ross"],
      ]),
    ).toMatchObject({ launched: false });
  });

  it("ignores all transitions after the launch", () => {
    const steps: Step[] = [
      ["sign", "Lee"],
      ["sign", "Ross"],
      ["unsign", "Lee"],
      ["sign", "Grant"],
    ];
    expect(runTransitions(steps)).toEqual({ signed: ["Lee", "Ross"], launched: true, writes: 2 });
  });

  it(`launches the missile exactly when two officers have unrevoked sign-offs, for any sequence of steps (seed ${seed})`, async () => {
    const step = fc.tuple(fc.constantFrom("sign" as const, "unsign" as const), fc.constantFrom(...generals));
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 30 }), (steps) => {
        const signed = new Set<string>();
        for (const [transition, general] of steps) {
          if (signed.size === 2) break;
          if (transition === "sign") signed.add(general);
          else signed.delete(general);
        }
        expect(runTransitions(steps)).toMatchObject({ launched: signed.size === 2, signed: [...signed] });
      }),
      { seed, numRuns: 500 },
    );
  });
});
