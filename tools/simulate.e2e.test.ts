import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { hangMs } from "@quorate/harness/wait";
import { planOfSeed, planWith, runSeed } from "@quorate/simulator";
import { emptySummary } from "@quorate/simulator/internal";
import { afterAll, describe, expect, it } from "vitest";
import { run } from "./run.ts";
import { writeTrace } from "./simulate/one.ts";
import { loadProgress, noProgress, saveProgress, addCompletedRange } from "./simulate/state.ts";
import { root } from "./workspace.ts";

const folder = mkdtempSync(join(tmpdir(), "quorate-simulate-"));
afterAll(() => rmSync(folder, { recursive: true }));

function simulate(...args: readonly string[]) {
  const script = join(root, "tools/simulate.ts");
  return run(process.execPath, ["--conditions=@quorate/source", script, ...args], { deadlineMs: hangMs });
}
const finding = { seed: 4, invariant: "i", rule: "R0", detail: "d" };

describe("npm run simulate", () => {
  it("runs seeds on several threads, resumes from its progress file, and exits with 0", async () => {
    const file = join(folder, "resumed.json");
    const first = await simulate("--seeds", "4", "--resume", file);
    expect(first.output).toMatch(/violations +0/);
    expect(first.code).toBe(0);
    const second = await simulate("--seeds", "6", "--resume", file);
    expect(second.stdout).toMatch(/^seeds +6,/m);
    expect(loadProgress(file).done).toEqual([[1, 7]]);
  });

  it("stops after ten violations, and prints the reason", async () => {
    const file = join(folder, "failed.json");
    const summary = { ...emptySummary, seeds: 10, findings: Array.from({ length: 10 }, () => finding) };
    saveProgress(file, addCompletedRange(noProgress, [1, 11], summary));
    const { code, output } = await simulate("--seeds", "40", "--resume", file);
    expect(output).toContain(`no seed is run: ${file} holds 10 violations or more already`);
    expect(output).toContain("stopped after 10 violations; 30 seeds were not run");
    expect(output).toContain("VIOLATION in seed 4");
    expect(loadProgress(file).done).toEqual([[1, 11]]);
    expect(code).toBe(1);
  });

  it("writes the trace of one seed as JSON and as text", async () => {
    const file = join(folder, "trace.json");
    const { code } = await simulate("--seed", "3", "--trace", file, "--plan", '{"operations":5}');
    expect(code).toBe(0);
    const trace = JSON.parse(readFileSync(file, "utf8"));
    expect(trace).toMatchObject({ format: 1, seed: 3, plan: { operations: 5 } });
    expect(trace.events.length).toBeGreaterThan(20);
    expect(readFileSync(`${file}.txt`, "utf8").split("\n")).toHaveLength(trace.events.length + 1);
    expect(existsSync(`${file}.html`)).toBe(false);
  });

  it("writes the HTML timeline of a non-linearizable history next to its trace", async () => {
    const file = join(folder, "seen.json");
    const plan = planWith(planOfSeed(1), { operations: 0, changes: 0 });
    const files = writeTrace(file, { ...(await runSeed(1, { plan })), timeline: "<p>a picture</p>" });
    expect(files).toEqual([file, `${file}.txt`, `${file}.html`]);
    expect(readFileSync(`${file}.html`, "utf8")).toBe("<p>a picture</p>");
    expect(readFileSync(file, "utf8")).not.toContain("picture");
  });

  it("prints the error and the usage, and exits with 64, for an invalid flag", async () => {
    const { code, output } = await simulate("--seed", "3", "--plan", '{"sedes":5}');
    expect(output).toContain('simulate: --plan: plan has no field "sedes"');
    expect(output).toContain("Usage: npm run simulate");
    expect(code).toBe(64);
  });

  it.each([
    ["--resume", join(folder, "none", "r.json")],
    ["--resume", folder],
    ["--seed", "1", "--trace", join(folder, "none", "t.json")],
  ])("exits with 2 and a one-line error before running anything if a file is unusable: %j %j", async (...args) => {
    const { code, output } = await simulate(...args);
    expect(output.trim().split("\n")).toHaveLength(1);
    expect(output).toContain(`simulate: ${args.at(-1)} cannot be`);
    expect(code).toBe(2);
  });

  it.each(["--help", "-h"])("prints the usage and exits with 0 for %s", async (flag) => {
    const { code, stdout } = await simulate(flag);
    expect(stdout).toMatch(/^Usage: npm run simulate/);
    expect(code).toBe(0);
  });
});
