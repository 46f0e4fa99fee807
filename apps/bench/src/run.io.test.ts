import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import type { Plan } from "./plan.ts";
import { createSample } from "./samples/sample.test-support.ts";
import { runPlan } from "./run.ts";
import type { Cell } from "./workloads/cell.ts";

let folder = "";
let logged: string[];
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "quorate-run-"));
  logged = [];
});
afterEach(() => rmSync(folder, { recursive: true }));

function createCell(id: string, run: Cell["run"]): Cell {
  return { id, title: id, run };
}

function runCells(cells: readonly Cell[], mode: Plan["mode"] = "full"): Promise<readonly string[]> {
  const plan = { mode, cells, repetitions: 2, warmUpMs: 1, measureMs: 1, jitWarmUpMs: 0, keys: 1 };
  return runPlan(plan, { folder, log: (line) => logged.push(line) });
}

it("runPlan reports a failed benchmark and still measures the others", async () => {
  const broken = createCell("put/1/128B", () => Promise.reject(new Error("no quorum")));
  const good = createCell("get/1/128B", async ({ record }) => record(createSample("quorate session", 1, 5)));
  expect(await runCells([broken, good])).toEqual(["put/1/128B"]);
  expect(logged.join("\n")).toContain("no quorum");
  expect(readFileSync(join(folder, "full.txt"), "utf8")).toMatch(/get\/1\/128B +quorate session/);
});

it("runPlan skips the benchmarks that an earlier full run finished", async () => {
  let runs = 0;
  const good = createCell("get/1/128B", async ({ record }) => {
    runs += 1;
    record(createSample("quorate session", 1, 5));
  });
  const later = createCell("put/1/128B", async ({ record }) => record(createSample("quorate session", 1, 7)));
  await runCells([good]);
  await runCells([good, later]);
  expect(runs).toBe(1);
  expect(readFileSync(join(folder, "full.txt"), "utf8")).toMatch(/get\/1[^]*put\/1/);
});

it("runPlan writes a table, a JSON file with every sample, and a chart", async () => {
  await runCells(
    [createCell("get/1/128B", async ({ record }) => record(createSample("quorate session", 1, 5)))],
    "quick",
  );
  expect(readdirSync(folder).toSorted()).toEqual(["quick.json", "quick.svg", "quick.txt"]);
  const { machine, cells } = JSON.parse(readFileSync(join(folder, "quick.json"), "utf8")) as Record<string, unknown>;
  expect(machine).toMatchObject({ node: process.versions.node });
  expect(cells).toEqual([{ cell: "get/1/128B", samples: [createSample("quorate session", 1, 5)] }]);
});
