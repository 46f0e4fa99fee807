import { execFile } from "node:child_process";
import { copyFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, it } from "vitest";
import { install } from "./support/fixture.ts";

/** Runs a program of `support` with the current packages. */
async function run(program: string): Promise<{ stdout: string; stderr: string }> {
  const { project: cwd } = await install();
  copyFileSync(join(import.meta.dirname, "support", program), join(cwd, program));
  return await promisify(execFile)(process.execPath, [program], { cwd, timeout: 100_000 });
}

it("R28: input without an effect is ignored, and logs one warning per case", async () => {
  const current = await run("harmless-input.js");
  expect(JSON.parse(current.stdout)).toMatchObject({
    embedded: { mapped: ["embedded/a", "embedded/b"], executed: 1 },
    rest: [201, 200, 200, 200, 201, 200, 204, 404],
  });
  const warnings = current.stderr.split("\n").filter((line) => line.includes("ignored"));
  expect(warnings).toEqual([...new Set(warnings)]);
  for (const name of ["poolSize", "ttlMs", "retries", "audit"]) {
    expect(
      warnings.filter((line) => new RegExp(`unknown \\w+ "?${name}`).test(line)),
      name,
    ).toHaveLength(1);
  }
});

it("R28: a node starts with an XState machine that has an inline action", async () => {
  expect((await run("inline-action.js")).stdout).toBe("open\n");
});
