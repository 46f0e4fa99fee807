import { execFileSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import { compileScenario } from "../world/index.ts";
import { replaceOnce, presets } from "./presets.ts";

const shown = fileURLToPath(new URL("./shown", import.meta.url));
const compiler = fileURLToPath(new URL("bin/tsc", import.meta.resolve("typescript/package.json")));

describe("example programs", () => {
  it.each([
    ["engine-types.d.ts", "engine.ts", "generals.ts"],
    ["engine-types.d.ts", "engine.ts", "orders.ts"],
    ["members-types.d.ts", "members.ts", "operator.ts"],
    ["plain-types.d.ts", "plain.ts", "generals.ts"],
    ["plain-types.d.ts", "plain.ts", "learner.ts"],
    ["plain-types.d.ts", "plain.ts", "swaps.ts"],
    ["plain-types.d.ts", "plain.ts", "fence.ts"],
    ["plain-types.d.ts", "plain.ts", "log.ts"],
  ])("%s, %s and %s pass the TypeScript type check together", (...files) => {
    const flags =
      "--noEmit --strict --target es2024 --lib es2024 --moduleDetection legacy --module nodenext --ignoreConfig";
    const args = [...flags.split(" "), "--types", "", "runtime-types.d.ts", ...files];
    expect(execFileSync(process.execPath, [compiler, ...args], { cwd: shown, encoding: "utf8", timeout: 20_000 })).toBe(
      "",
    );
  });

  it("keep the default engine within 45 lines", () => {
    const [launch] = presets;
    expect(launch?.engine.trimEnd().split("\n").length).toBeLessThanOrEqual(45);
  });

  it.each(presets)("$id compiles", ({ engine, machine, generals, acceptors }) => {
    expect(compileScenario({ texts: { engine, machine }, generals, acceptors }).kind).toBe("stage");
  });

  it.each(
    presets.filter(({ id }) => !["no-comparison", "quorum-of-one", "ballot-reused", "flat-ballots"].includes(id)),
  )("$id uses the correct engine", ({ engine, rightEngine }) => {
    expect(engine).toBe(rightEngine);
  });

  it("cannot be derived with replaceOnce if the search text occurs more than once", () => {
    expect(() => replaceOnce("a b a", "a", "c")).toThrow('the text has 2 places "a", not one');
  });
});
