import { fileURLToPath } from "node:url";
import { runCommand } from "@quorate/harness";
import { expect, it } from "vitest";

const main = fileURLToPath(new URL("main.ts", import.meta.url));

it.each([
  [["--help"], 0],
  [["-h"], 0],
  [["--nonsense"], 64],
])("given the arguments %j, the demo prints its usage, starts no node and exits with %i", async (argv, expected) => {
  const { code, stdout, stderr } = await runCommand(process.execPath, ["--conditions=@quorate/source", main, ...argv]);
  expect(code).toBe(expected);
  const usage = expected === 0 ? stdout : stderr;
  for (const words of ["usage: npm start", "--report FILE", "--keep"]) expect(usage).toContain(words);
  expect(expected === 0 ? stderr : stdout).toBe("");
});
