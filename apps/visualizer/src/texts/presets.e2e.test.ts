import { fileURLToPath } from "node:url";
import { runCommand } from "@quorate/harness";
import { describe, expect, it } from "vitest";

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
    ["plain-types.d.ts", "plain.ts", "shopping.ts"],
    ["copies-types.d.ts", "copies.ts", "shopping.ts"],
  ])("%s, %s and %s pass the TypeScript type check together", async (...files) => {
    const flags =
      "--noEmit --strict --target es2024 --lib es2024 --moduleDetection legacy --module nodenext --ignoreConfig";
    const args = [...flags.split(" "), "--types", "", "runtime-types.d.ts", ...files];
    expect(await runCommand(process.execPath, [compiler, ...args], { cwd: shown })).toMatchObject({
      code: 0,
      stdout: "",
    });
  });
});
