import { expect, it } from "vitest";
import { defineMachine } from "./machine.ts";
import { reject } from "./rejection.ts";
import { migrated, runTransition, versionOf } from "./transition.ts";

const add = {
  apply: (state: { readonly total: number }) => ({ state: { total: state.total + 1 }, output: state.total }),
};
const machine = defineMachine({
  name: "sum",
  version: 3,
  initial: { total: 0 },
  // Version 1 had a number, version 2 a list.
  migrate: (state, version) => ({
    total: version === 1 ? (state as number) : (state as number[]).reduce((sum, one) => sum + one, 0),
  }),
  transitions: { add, keep: { apply: (state) => ({ state }) } },
});

it("a machine migrates an older state before a transition, and stores it even if the transition changes nothing", () => {
  const run = (transition: string, state: string | undefined, version?: number) =>
    runTransition(machine, transition, state, undefined, undefined, version);
  expect(run("add", "5", 1)).toEqual({ kind: "applied", state: '{"total":6}', output: "5" });
  expect(run("keep", "[1,2]", 2)).toEqual({ kind: "applied", state: '{"total":3}', output: "null" });
  expect(run("keep", '{"total":3}', 3)).toEqual({ kind: "applied", state: undefined, output: "null" });
  expect(run("add", undefined, 1)).toEqual({ kind: "applied", state: '{"total":1}', output: "0" });
  expect(run("add", '"x"', 2)).toMatchObject({ kind: "rejected", isMistake: true });
  expect(migrated(machine, "7", 1)).toMatchObject({ kind: "applied", state: '{"total":7}' });
});

it.each([
  [
    "throws",
    () => {
      throw new Error("no such field");
    },
  ],
  ["calls reject", () => reject("OLD")],
  ["returns undefined", () => undefined],
  ["is asynchronous", async () => Promise.reject(new Error("later"))],
])("a migrate function that %s is reported as a bug, not as a deliberate rejection", (_, migrate) => {
  const broken = defineMachine({
    name: "m",
    version: 2,
    initial: { total: 0 },
    migrate: migrate as () => never,
    transitions: { add },
  });
  const mistake = {
    kind: "rejected",
    isMistake: true,
    message: expect.stringContaining("migrate from version 1"),
  };
  expect(migrated(broken, "7", 1)).toMatchObject(mistake);
  const run = runTransition(broken, "add", "7", undefined, undefined, 1);
  expect(run).toMatchObject(mistake);
  expect(run).not.toHaveProperty("code");
});

it("a machine's version defaults to 1, and a higher version requires a migrate function", () => {
  const given = { name: "m", initial: 0, transitions: { set: { apply: (state: number) => ({ state }) } } };
  expect(versionOf(defineMachine(given))).toBe(1);
  expect(() => defineMachine({ ...given, version: 2 })).toThrow("must have a migrate");
  expect(() => defineMachine({ ...given, version: 1.5 })).toThrow("positive integer, got 1.5");
  expect(() => defineMachine({ ...given, migrate: "x" as never })).toThrow("must be a function");
});
