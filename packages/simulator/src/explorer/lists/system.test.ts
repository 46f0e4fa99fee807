import { describe, expect, it } from "vitest";
import { explore } from "../explore.ts";
import { listScopes } from "../scopes/lists.ts";
import type { Flaw } from "./lists.ts";
import { listSystem } from "./system.ts";

function exploreScope(name: string, flaw?: Flaw) {
  const scope = listScopes.find((each) => each.name === name) ?? expect.unreachable();
  return explore(listSystem(scope, flaw), { statesMax: scope.statesMax, depthMax: 1_000 });
}

describe("the model of a list", () => {
  it.each(["L ordered", "L independent", "L5 ordered", "L5 transaction"])(
    "returns a state that existed in %s",
    (name) => {
      expect(exploreScope(name)).toMatchObject({ ended: "fixpoint", violation: undefined });
    },
  );

  it.each<[Flaw, string]>([
    ["subscribes late", "L ordered"],
    ["skips confirmation", "L independent"],
    ["ignores locks", "L locks"],
    ["ignores local writes", "L5 independent"],
    ["scans once", "L5 five"],
  ])("returns one that never did if it %s", (flaw, name) => {
    expect(exploreScope(name, flaw).violation?.reason).toMatch(/^the list returns/);
  });
});
