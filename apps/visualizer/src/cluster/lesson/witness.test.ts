import type { StageView } from "@quorate/simulator/stage";
import { beforeAll, describe, expect, it } from "vitest";
import { roleOf } from "../roles.ts";
import { playScript } from "./play.test-support.ts";
import { storedValue, witnessScript } from "./witness.ts";

const nodes = ["n1", "n2", "n3"];
/** The view after each step, starting with the initial one. */
let views: readonly StageView[] = [];
const viewAfter = (step: number): StageView => views[step] ?? expect.unreachable();
const valuesAfter = (step: number) => nodes.map((name) => storedValue(viewAfter(step), name));
const rolesAfter = (step: number) => nodes.map((name) => roleOf(viewAfter(step), name));
const epochsAfter = (step: number) => viewAfter(step).nodes.map(({ adopted }) => adopted?.epoch);
const firstEpoch = (): number => viewAfter(0).chain.at(-1)?.epoch ?? expect.unreachable();

describe("witness lesson", () => {
  beforeAll(async () => {
    views = await playScript(witnessScript);
  });

  it("stores an acknowledged write on both voters", () => {
    expect(rolesAfter(1)).toEqual(["voter", "voter", "witness"]);
    expect(valuesAfter(1)).toEqual(["apple", "apple", undefined]);
    expect(viewAfter(1).operations.at(-1)?.state).toBe("applied");
  });

  it("does not acknowledge a write that only one voter has stored", () => {
    expect(rolesAfter(2)).toEqual(["voter", "voter", "witness"]);
    expect(valuesAfter(2)).toEqual(["pear", "apple", undefined]);
    expect(viewAfter(2).operations.at(-1)?.state).toBe("waiting");
  });

  it("fails over in one epoch, without a joint configuration", () => {
    expect(rolesAfter(3)).toEqual(["voter", "suspended", "witness"]);
    expect(viewAfter(3).chain.at(-1)).toMatchObject({ kind: "stable", epoch: firstEpoch() + 1 });
    expect(epochsAfter(3)).toEqual([firstEpoch() + 1, firstEpoch(), firstEpoch() + 1]);
    expect(viewAfter(3).operations.at(-1)?.state).toBe("applied");
  });

  it("fails a read through the suspended voter, which still has the old value", () => {
    expect(valuesAfter(4)).toEqual(["pear", "apple", undefined]);
    expect(viewAfter(4).operations.at(-1)).toMatchObject({ node: "n2", state: "not-applied" });
  });

  it("brings the voter back through a joint configuration that copies the data", () => {
    expect(viewAfter(5).chain.at(-1)).toMatchObject({ kind: "joint", oldRoles: { n2: "suspended" } });
    expect(valuesAfter(5)).toEqual(["pear", "apple", undefined]);
    expect(rolesAfter(6)).toEqual(["voter", "voter", "witness"]);
    expect(valuesAfter(6)).toEqual(["pear", "pear", undefined]);
    expect(viewAfter(7).operations.at(-1)).toMatchObject({ node: "n2", state: "applied", answer: "pear" });
  });

  it("violates no invariant", () => {
    expect(viewAfter(witnessScript.steps.length).violation).toBeUndefined();
  });
});
