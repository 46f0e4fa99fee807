import { expect, it } from "vitest";
import { inheritableFlags } from "./inheritable-flags.ts";

it.each([
  ["--max-old-space-size=204 --initial-old-space-size=96 --max-heap-size=300 --no-warnings", "--no-warnings"],
  ["--inspect-port 9230 --require agent.cjs --cpu-prof --cpu-prof-dir profiles", "--require agent.cjs"],
  ["--input-type module -e start() --enable-source-maps", "--enable-source-maps"],
])("of %s, a machine process inherits %s", (given, inherited) => {
  expect(inheritableFlags(given.split(" ")).join(" ")).toBe(inherited);
});
