import { describe, expect, it } from "vitest";
import { explore } from "./explore.ts";
import { type Core, shippedCore } from "./model/core.ts";
import { scopes } from "./scopes/index.ts";
import type { Scope } from "./scopes/scope.ts";
import {
  collectsByMajority,
  collectsPromises,
  copiesPastPromises,
  flatBallots,
  forgetsCollected,
  jointDecidesItself,
  readsCopies,
  unfencedListing,
} from "./faulty-cores.test-support.ts";

const depthMax = 1_000;

function findScope(start: string): Scope {
  const found = scopes.find(({ name }) => name === start) ?? scopes.find(({ name }) => name.startsWith(start));
  if (found === undefined) throw new Error(`no scope ${start}`);
  return found;
}

describe("model checking of the register protocol", () => {
  it.each(scopes.map(({ name }) => name))("%s: has no violation in its first 4,000 states", (name) => {
    const found = explore(findScope(name).system(shippedCore), { statesMax: 4_000, depthMax });
    expect(found.violation).toBeUndefined();
    expect(found.ended === "fixpoint" || found.states >= 4_000).toBe(true);
  });

  it("every scope has a unique name", () => {
    expect(new Set(scopes.map(({ name }) => name)).size).toBe(scopes.length);
  });

  it.each(["S2 two rounds", "S4 abandoned", "W delete"])("visits every reachable state of the scope %s", (name) => {
    const scope = findScope(name);
    expect(explore(scope.system(shippedCore), { statesMax: scope.statesMax, depthMax }).ended).toBe("fixpoint");
  });
});

describe("model checking of the register protocol with a witness", () => {
  /** Without W7: the catch-up acknowledges copies without storing them. */
  const dropsCopies: Core = {
    ...shippedCore,
    stepStore: (store, request) => {
      const step = shippedCore.stepStore(store, request);
      return request.body.kind === "fill" ? { ...step, store } : step;
    },
  };

  it.each(["W return", "W replace", "W from three voters"])(
    "%s detects a catch-up that acknowledges copies without storing them",
    (name) => {
      const scope = findScope(name);
      const { violation } = explore(scope.system(dropsCopies), { statesMax: scope.statesMax, depthMax });
      expect(violation?.reason).toMatch(/the later does not continue from the earlier/);
    },
  );
});

describe("model checking with one safety rule removed", () => {
  const cases: readonly (readonly [file: string, what: string, core: Core, scope: string])[] = [
    ["C1", "R1: ballots do not carry their epoch", flatBallots, "S3 copies, after c alone"],
    ["C2", "R5: a listing does not fence", unfencedListing, "S3 copies"],
    ["C3", "R8: a read returns what was only copied", readsCopies, "S8, after two writes"],
    ["C4", "R14(b): a collection forgets a later promise", collectsPromises, "S6 two creations"],
    ["C5", "R10: the joint configuration decides about itself", jointDecidesItself, "S4 abandoned"],
    ["C6", "R7: a copy goes past promises", copiesPastPromises, "S8, after a write of the joint epoch"],
    ["doubt", "R17: a register created again forgets what was collected", forgetsCollected, "S6 retried, after"],
    ["majority", "R14(a): a majority collects", collectsByMajority, "S6 two creations"],
  ];

  it.each(cases)("finds counterexample %s (%s)", async (file, what, core, name) => {
    const scope = findScope(name);
    const { violation, states } = explore(scope.system(core), { statesMax: scope.statesMax, depthMax });
    if (violation === undefined) throw new Error(`${name}: nothing found in ${states} states`);
    const text = `${what}\n${scope.name}\n\n${violation.reason}\n\n${violation.steps.join("\n")}\n`;
    await expect(text).toMatchFileSnapshot(`scripts/${file}.txt`);
  });
});
