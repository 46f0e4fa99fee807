import { expect, it } from "vitest";
import { readArguments, UsageError } from "../arguments.ts";
import { goals } from "../report/goals.ts";
import type { Tools } from "../report/machine-facts.ts";
import { buildPlan, type Plan } from "./plan.ts";

function planFor(line: string, tools: Tools = { etcd: "3.5", go: "1.19" }): Plan {
  const given = readArguments(line.match(/\S+/g) ?? []);
  if (given === "help") throw new Error("asked for help");
  return buildPlan(given, tools);
}

const idsOf = ({ suites }: Plan): string[] => suites.flatMap(({ cells }) => cells.map(({ id }) => id));

it("every cell has a unique ID, and every goal names existing cells and variants", () => {
  const tools = { etcd: "3.5", go: "1.19", exampleGo: "1.25" };
  const plans = [planFor("--full", tools), planFor("--compare gateway --only gateway/*")];
  const ids = plans.flatMap(idsOf);
  expect(ids).toEqual([...new Set(ids)]);
  for (const { cell, variant } of goals.flatMap((goal) => [goal, { ...goal, ...goal.over }])) {
    const suite = plans.flatMap(({ suites }) => suites).find(({ cells }) => cells.some(({ id }) => id === cell));
    expect(suite, cell).toBeDefined();
    expect(suite?.variants ?? [undefined], cell).toContain(variant);
  }
});

it.each([
  ["--only put/1/* --only faults", ["put/1/128B", "faults"]],
  ["--quick --only replication", ["replication"]],
  ["--full --only change/*", ["change/10000", "change/1000000"]],
  ["--full --only mixed/16/*", ["mixed/16/128B", "mixed/16/4KiB", "mixed/16/256KiB"]],
  ["--compare current,etcd,previous --only steady/* --only witness", ["steady/idempotent"]],
  ["--compare current,restate --only */hot", ["actors/hot"]],
  ["--compare gateway,etcd --only */get", ["gateway/get", "stock/get", "burst/get"]],
])("buildPlan selects the cells of %s", (line, ids) => {
  expect(idsOf(planFor(line))).toEqual(ids);
});

it("--overview compares four systems, although no cell supports them all", () => {
  const plan = planFor("--overview");
  expect(plan.systems).toEqual(["current", "etcd", "member", "restate"]);
  const groups = new Set(idsOf(plan).map((id) => id.split("/")[0]));
  expect([...groups]).toEqual(["stock", "plain", "core", "actors", "regions", "failover"]);
});

it.each([
  ["--only plain/put", 6, 1],
  ["--only plain/put --quick", 2, 1],
  ["--only actors/hot --repetitions 3", 3, 4],
  ["--only witness --repetitions 3", 1, 3],
])("for %s, buildPlan sets the repetitions to %i and the slices to %i", (line, repetitions, slices) => {
  expect(planFor(line).suites[0]?.timing).toMatchObject({ repetitions, slices });
});

it("buildPlan omits etcd and the Go client if they are not installed", () => {
  const [equipped, bare] = [planFor("--quick"), planFor("--quick", { etcd: undefined, go: undefined })];
  expect([equipped.systems, bare.systems]).toEqual([["current", "etcd"], ["current"]]);
  expect([equipped, bare].map((plan) => idsOf(plan).includes("stock/put"))).toEqual([true, false]);
});

it.each([
  ["--only members", "put/256/128B"],
  ["--compare etcd,restate", "no cell in common"],
])("buildPlan rejects %s, which selects no cell", (line, message) => {
  expect(() => planFor(line)).toThrow(UsageError);
  expect(() => planFor(line)).toThrow(message);
});
