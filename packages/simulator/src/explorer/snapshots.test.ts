import { describe, expect, it } from "vitest";
import { snapshotSystem } from "./snapshots.ts";
import { explore } from "./explore.ts";
import { snapshotScopes } from "./scopes/snapshots.ts";

const depthMax = 1_000;
const [staying, leaving] = snapshotScopes as [(typeof snapshotScopes)[number], (typeof snapshotScopes)[number]];

describe("backup snapshot model with three stores (R25)", () => {
  it("is causally consistent and includes every write acknowledged before the snapshot", () => {
    const found = explore(snapshotSystem(staying), { statesMax: staying.statesMax, depthMax });
    expect(found).toMatchObject({ ended: "fixpoint", violation: undefined });
  });

  it("finds no violation if members may advance to the next epoch before the snapshot is complete", () => {
    const found = explore(snapshotSystem(leaving), { statesMax: 20_000, depthMax });
    expect(found.violation).toBeUndefined();
  });
});
