import { describe, expect, it } from "vitest";
import { matchesPattern, readArguments, UsageError } from "./arguments.ts";

describe("readArguments", () => {
  it("returns the defaults for an empty command line", () => {
    expect(readArguments([])).toEqual({
      mode: "normal",
      results: undefined,
      repetitions: undefined,
      only: [],
      compare: [],
      list: false,
    });
  });

  it("parses every flag", () => {
    const given = ["--full", "--only", "put/*", "--only=get/*", "--repetitions", "7", "--results", "there", "--list"];
    expect(readArguments(given)).toEqual({
      mode: "full",
      results: "there",
      repetitions: 7,
      only: ["put/*", "get/*"],
      compare: [],
      list: true,
    });
    expect(readArguments(["--quick"])).toMatchObject({ mode: "quick" });
    expect(readArguments(["--compare", "current,etcd"])).toMatchObject({ compare: ["current", "etcd"] });
  });

  it("ignores the other flags if --help is given", () => {
    expect(readArguments(["--help", "--full"])).toBe("help");
  });

  it.each([
    [["--fast"], "--fast"],
    [["put"], "put"],
    [["--quick", "--full"], "mutually exclusive"],
    [["--overview", "--full"], "--overview and --full are mutually exclusive"],
    [["--repetitions", "0"], '"0"'],
    [["--repetitions", "2.5"], '"2.5"'],
    [["--repetitions", "101"], "from 1 to 100"],
    [["--results="], "--results must be a directory"],
    [["--only"], "--only"],
    [["--compare", "etcd,"], "comma-separated list"],
    [["--compare", "etcd,etcd"], "distinct systems"],
    [["--compare", "etcd", "--full"], "mutually exclusive"],
  ])("rejects %j with a UsageError that names the problem", (given, message) => {
    expect(() => readArguments(given)).toThrow(UsageError);
    expect(() => readArguments(given)).toThrow(message);
  });
});

describe("matchesPattern", () => {
  it.each([
    ["put/*", "put/256/128B", true],
    ["*/256/*", "put/256/128B", true],
    ["put", "put/256/128B", false],
    ["*", "anything", true],
    ["change/3.to", "change/3-to", false],
  ])("for pattern %s and name %s, returns %s", (pattern, name, expected) => {
    expect(matchesPattern(pattern, name)).toBe(expected);
  });
});
