import { describe, expect, it } from "vitest";
import { explore } from "./explore.ts";
import { type GroupReadScope, groupReadSystem } from "./group-reads.ts";

const bounds = { statesMax: 100_000, depthMax: 1_000 };
const scope: GroupReadScope = { groups: { G: { "1": "ab" } }, writes: [["b", "w"]], read: "ab" };

describe("lock-free read model (R23)", () => {
  it("returns a consistent snapshot in every reachable state of a small group", () => {
    expect(explore(groupReadSystem(scope), bounds)).toMatchObject({ ended: "fixpoint", violation: undefined });
  });

  it.each(["answers a late reader", "reads behind a sent commit", "reads once"] as const)(
    "finds a violation with the injected bug '%s'",
    (flaw) => {
      expect(explore(groupReadSystem({ ...scope, flaw }), bounds).violation?.reason).toMatch(
        /were never .* during the read/,
      );
    },
  );
});
