import { expect, it } from "vitest";
import { readArguments, UsageError } from "./arguments.ts";
import { type Plan, buildPlan } from "./plan.ts";

function planFor(...given: string[]): Plan {
  const read = readArguments(given);
  if (read === "help") throw new Error("asked for help");
  return buildPlan(read);
}

it("buildPlan gives every benchmark a unique id", () => {
  for (const mode of ["--quick", "--full"]) {
    const ids = planFor(mode).cells.map(({ id }) => id);
    expect(new Set(ids).size).toBe(ids.length);
  }
});

it("buildPlan defaults to five repetitions, or one with --quick, unless --repetitions is given", () => {
  expect(planFor().repetitions).toBe(5);
  expect(planFor("--quick").repetitions).toBe(1);
  expect(planFor("--quick", "--repetitions", "3").repetitions).toBe(3);
});

it("buildPlan selects only the benchmarks that match --only", () => {
  const ids = planFor("--only", "put/1/*", "--only", "faults").cells.map(({ id }) => id);
  expect(ids).toEqual(["put/1/128B", "faults"]);
});

it("buildPlan lists the available benchmarks in its error if --only matches none", () => {
  expect(() => planFor("--quick", "--only", "faults")).toThrow(UsageError);
  expect(() => planFor("--quick", "--only", "faults")).toThrow("put/256/128B");
});

it("buildPlan includes every combination of operation, concurrency and value size in a full run", () => {
  const ids = planFor("--full").cells.map(({ id }) => id);
  for (const operation of ["put", "get", "modify", "mixed", "hot"]) {
    for (const inFlight of [1, 16, 64, 256, 1024]) {
      for (const size of ["128B", "4KiB", "256KiB"]) expect(ids).toContain(`${operation}/${inFlight}/${size}`);
    }
  }
  expect(ids).toEqual(
    expect.arrayContaining(["faults", "wide-area", "members", "scale/10000000", "change/1000000", "limits/4KiB"]),
  );
});
