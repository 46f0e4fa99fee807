import { describe, expect, it } from "vitest";
import { explore } from "../explore.ts";
import { multiKeyScopes } from "../scopes/multi-key.ts";
import { multiKeySystem } from "./system.ts";

const depthMax = 1_000;

/** The larger scopes run to their end only in `npm run explore`. */
const statesMax = 200_000;

describe("model checking of transactions in one accept", () => {
  const small = multiKeyScopes.filter((scope) => scope.statesMax <= statesMax);
  const large = multiKeyScopes.filter((scope) => scope.statesMax > statesMax);

  it.each(small)("visits every state of the scope $name, and finds no violation", (scope) => {
    const found = explore(multiKeySystem(scope), { statesMax: scope.statesMax, depthMax });
    expect(found).toMatchObject({ ended: "fixpoint", violation: undefined });
  });

  it.each(large)("finds no violation in the first 50,000 states of the scope $name", (scope) => {
    const found = explore(multiKeySystem(scope), { statesMax: 50_000, depthMax });
    expect(found).toMatchObject({ ended: "states", violation: undefined });
  });
});
