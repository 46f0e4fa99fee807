import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { readMachineFacts } from "../report/machine-facts.ts";
import { createSample } from "../samples/sample.test-support.ts";
import type { Cell } from "../suite.ts";
import type { Plan } from "./plan.ts";
import { runPlan } from "./run.ts";

let folder = "";
let logged: string[];
let measured: string[];
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "quorate-run-"));
  logged = [];
  measured = [];
});
afterEach(() => rmSync(folder, { recursive: true }));

async function measure({ id }: Cell) {
  measured.push(id);
  if (id === "broken") throw new Error("no quorum");
  return { metrics: { perSecond: 5 }, errors: {} };
}

function runSuites(name: Plan["name"], ...groups: readonly string[][]): Promise<readonly string[]> {
  const timing = { repetitions: 1, slices: 1, warmUpMs: 1, measureMs: 1, jitWarmUpMs: 0 };
  const suite = { supports: ["quorate"], timing, deploy: async () => ({ measure }) } as const;
  const suites = groups.map((ids) => ({ ...suite, cells: ids.map((id) => ({ id, title: id })) }));
  // No suite supports etcd, so it must not be measured.
  const systems = [
    { name: "current", version: "", kind: "quorate" },
    { name: "etcd", version: "", kind: "etcd" },
  ] as const;
  const log = (line: string): void => void logged.push(line);
  return runPlan({ name, systems: ["current", "etcd"], suites }, { systems, machine: readMachineFacts(), folder, log });
}

it("runPlan reports the cells that a failure left unmeasured, and continues with the next suite", async () => {
  expect(await runSuites("normal", ["put", "broken", "list"], ["get"])).toEqual(["broken", "list"]);
  expect(logged.join("\n")).toContain("no quorum");
  expect(readFileSync(join(folder, "normal.txt"), "utf8")).toMatch(/^broken: [^]*^get +current/m);
});

it("runPlan skips the cells that an earlier full run finished", async () => {
  await runSuites("full", ["get", "broken"]);
  await runSuites("full", ["get", "put", "broken"]);
  expect(measured).toEqual(["get", "broken", "put", "broken"]);
  expect(readFileSync(join(folder, "full.txt"), "utf8")).toMatch(/^get [^]*^put /m);
});

it("runPlan writes the tables, and a JSON file with every sample", async () => {
  await runSuites("quick", ["get"]);
  expect(readdirSync(folder).toSorted()).toEqual(["quick.json", "quick.txt"]);
  expect(JSON.parse(readFileSync(join(folder, "quick.json"), "utf8"))).toMatchObject({
    machine: { node: process.versions.node },
    cells: { get: [createSample("current", 1, 5)] },
  });
});
