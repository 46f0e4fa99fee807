import { describe, expect, it } from "vitest";
import { UsageError } from "./arguments.ts";
import { readArguments } from "./explore/arguments.ts";
import { hitStatesFlagLimit, describeFailure, runs, formatVerdict } from "./explore/runs.ts";

const names = ["S1", "S1 reads", "S2 two rounds", "S2 three rounds"];

describe("the arguments of npm run explore", () => {
  it("default to all scopes and two jobs", () => {
    expect(readArguments([], names)).toEqual({ scopes: names, states: undefined, jobs: 2, list: false });
  });

  it("select scopes by prefix, and set a state limit", () => {
    const read = readArguments(["--scope", "S1 r", "--scope", "S2", "--states", "5", "--list"], names);
    expect(read).toEqual({ scopes: names.slice(1), states: 5, jobs: 2, list: true });
  });

  it("select a single scope by its exact name, even if it is a prefix of others", () => {
    expect(readArguments(["--scope", "S1"], names).scopes).toEqual(["S1"]);
  });

  it.each([
    [["--scope", "S11"], '--scope must be a scope name or prefix, got "S11"'],
    [["--states", "many"], '--states must be an integer of at least 1, got "many"'],
    [["--scope", ""], "--scope must not be empty"],
    [["--jobs", "0"], '--jobs must be an integer from 1 to 256, got "0"'],
    [["--jobs", "99999999999"], '--jobs must be an integer from 1 to 256, got "99999999999"'],
    [["--scopes", "S1"], "--scopes"],
    [["S1"], "S1"],
  ])("are rejected with a usage error for %j", (args, message) => {
    expect(() => readArguments(args, names)).toThrow(UsageError);
    expect(() => readArguments(args, names)).toThrow(message);
  });
});

describe("a model-checking run", () => {
  const [s1] = runs.filter(({ name }) => name === "S1");
  const explorationEndingIn = (how: "fixpoint" | "states" | "violation") =>
    ({ states: 9, transitions: 9, depth: 9, ended: how, violation: undefined }) as const;

  it("fails if it finds a violation, misses a known bug or does not exhaust the state space", () => {
    if (s1 === undefined) throw new Error("there is no S1");
    expect(describeFailure(s1, explorationEndingIn("fixpoint"), s1.statesMax)).toBeUndefined();
    expect(describeFailure(s1, explorationEndingIn("states"), s1.statesMax)).toMatch(
      /no fixpoint within [\d,]+ states/,
    );
    expect(describeFailure(s1, explorationEndingIn("states"), s1.statesMax - 1)).toBeUndefined();
    expect(describeFailure({ ...s1, ends: "bound" }, explorationEndingIn("states"), s1.statesMax)).toBeUndefined();
    expect(describeFailure(s1, explorationEndingIn("violation"), 1)).toBe("an invariant is violated");
    expect(describeFailure({ ...s1, isWrong: true }, explorationEndingIn("fixpoint"), 1)).toBe(
      "the known bug was not found",
    );
  });
});

describe("the summary of model-checking runs", () => {
  const runsNamed = (name: string) => runs.filter((each) => each.name === name);
  const [s1, wrong, repaired] = ["S1", "2016", "2016 repaired"].flatMap(runsNamed);
  if (s1 === undefined || wrong === undefined || repaired === undefined) throw new Error("a scope has another name");

  it("names what was checked, and which runs were cut short", () => {
    expect(formatVerdict([[s1, false]])).toBe("no violation in the production code");
    expect(formatVerdict([[wrong, false]])).toBe("the known bug in the 2016 engine was found");
    expect(formatVerdict([[repaired, false]])).toBe("no violation in the repaired 2016 engine");
    expect(formatVerdict([[wrong, true]])).toBe("cut short by --states: 2016");
    expect(
      formatVerdict([
        [s1, true],
        [wrong, false],
      ]),
    ).toBe(
      "no violation in the production code; the known bug in the 2016 engine was found; cut short by --states: S1",
    );
  });

  it("counts a run as cut short only if --states is below the scope's own limit", () => {
    const exploration = { states: 9, transitions: 9, depth: 9, ended: "states", violation: undefined } as const;
    expect(hitStatesFlagLimit(wrong, exploration, wrong.statesMax - 1)).toBe(true);
    expect(describeFailure(wrong, exploration, wrong.statesMax - 1)).toBeUndefined();
    expect(describeFailure(wrong, exploration, wrong.statesMax)).toBe("the known bug was not found");
    expect(hitStatesFlagLimit(wrong, exploration, wrong.statesMax)).toBe(false);
    expect(hitStatesFlagLimit(wrong, { ...exploration, ended: "fixpoint" }, 1)).toBe(false);
  });
});
