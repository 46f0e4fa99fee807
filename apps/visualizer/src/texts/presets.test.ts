import { describe, expect, it } from "vitest";
import { compileScenario } from "../world/index.ts";
import { replaceOnce, presets } from "./presets.ts";

describe("example programs", () => {
  it("keep the default engine within 45 lines", () => {
    const [launch] = presets;
    expect(launch?.engine.trimEnd().split("\n").length).toBeLessThanOrEqual(45);
  });

  it.each(presets)("$id compiles", ({ engine, machine, generals, acceptors }) => {
    expect(compileScenario({ texts: { engine, machine }, generals, acceptors }).kind).toBe("stage");
  });

  const broken = ["no-comparison", "quorum-of-one", "ballot-reused", "flat-ballots", "list-switch"];
  it.each(presets.filter(({ id }) => !broken.includes(id)))(
    "$id is not a broken variant of another engine",
    ({ engine, rightEngine }) => {
      expect(engine).toBe(rightEngine);
    },
  );

  it("cannot be derived with replaceOnce if the search text occurs more than once", () => {
    expect(() => replaceOnce("a b a", "a", "c")).toThrow('the text has 2 places "a", not one');
  });
});
