import { join } from "node:path";
import { hangMs } from "@quorate/harness/wait";
import { describe, expect, it } from "vitest";
import { run } from "./run.ts";
import { root } from "./workspace.ts";

function explore(...args: readonly string[]) {
  const script = join(root, "tools/explore.ts");
  return run(process.execPath, ["--conditions=@quorate/source", script, ...args], { deadlineMs: hangMs });
}

describe("npm run explore", () => {
  it("explores the selected scopes, prints a table and exits with 0", async () => {
    const { code, output } = await explore("--scope", "S2 two", "--scope", "S4 abandoned");
    expect(output).toMatch(/S2 two rounds +3,142 +[\d,]+ +\d+ +fixpoint/);
    expect(output).toMatch(/S4 abandoned +[\d,]+ +[\d,]+ +\d+ +fixpoint/);
    expect(output).toMatch(/states in 2 scopes, .*: no violation in the production code/);
    expect(code).toBe(0);
  });

  it("stops each scope at the limit given by --states", async () => {
    const { code, output } = await explore("--scope", "S7", "--scope", "2016", "--states", "500");
    expect(output).toMatch(/^S7 +50\d +[\d,]+ +\d+ +cut short/m);
    expect(output).toMatch(/^2016 +50\d +[\d,]+ +\d+ +cut short/m);
    expect(output).toMatch(/: no violation in the production code; .*cut short by --states: .*2016/);
    expect(code).toBe(0);
  });

  it("lists the scopes with --list", async () => {
    const { code, output } = await explore("--list");
    for (const family of ["S1", "S2", "S3", "S4", "S5", "S6", "S7", "S8", "W", "2016"]) {
      expect(output).toMatch(new RegExp(`^${family}`, "m"));
    }
    expect(code).toBe(0);
  });

  it("prints the error and the usage, and exits with 64, for an invalid argument", async () => {
    const { code, output } = await explore("--scope", "S11");
    expect(output).toContain('explore: --scope must be a scope name or prefix, got "S11"');
    expect(output).toContain("Usage: npm run explore");
    expect(code).toBe(64);
  });

  it("prints the usage and exits with 0 for --help", async () => {
    const { code, stdout } = await explore("--help");
    expect(stdout).toMatch(/^Usage: npm run explore/);
    expect(code).toBe(0);
  });
});
