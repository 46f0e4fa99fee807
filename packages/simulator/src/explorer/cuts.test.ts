import { describe, expect, it } from "vitest";
import { cutSystem } from "./cuts.ts";
import { explore } from "./explore.ts";
import { cutScopes } from "./scopes/cuts.ts";

const depthMax = 1_000;
const [staying, leaving] = cutScopes as [(typeof cutScopes)[number], (typeof cutScopes)[number]];

describe("backup snapshot model with three stores (R25)", () => {
  it("is causally consistent and includes every write acknowledged before the snapshot", () => {
    const found = explore(cutSystem(staying), { statesMax: staying.statesMax, depthMax });
    expect(found).toMatchObject({ ended: "fixpoint", violation: undefined });
  });

  it("finds no violation if members may advance to the next epoch before the snapshot is complete", () => {
    const found = explore(cutSystem(leaving), { statesMax: 20_000, depthMax });
    expect(found.violation).toBeUndefined();
  });
});
