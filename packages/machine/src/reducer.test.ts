import { expect, it } from "vitest";
import { fromReducer } from "./reducer.ts";
import { checkTransition, runTransition } from "./transition.ts";

const sumReducer = (state = 0, { type, by }: { readonly type: string; readonly by?: number }) =>
  type === "add" ? state + (by ?? 1) : state;

it("fromReducer creates a machine with the reducer's initial state, or the one given", () => {
  const machine = fromReducer(sumReducer);
  expect([machine.name, machine.initial, fromReducer(sumReducer, 7, { name: "sum" })]).toMatchObject([
    "reducer",
    0,
    { name: "sum", initial: 7 },
  ]);
  const dispatch = (state: string | undefined, action: object) =>
    runTransition(machine, "dispatch", state, JSON.stringify(action));
  expect(dispatch(undefined, { type: "add", by: 2 })).toEqual({ kind: "applied", state: "2", output: "2" });
  expect(dispatch("2", { type: "unknown" })).toEqual({ kind: "applied", state: undefined, output: "2" });
  expect(checkTransition(machine, "dispatch", 5)).toMatchObject({ kind: "invalid-input" });
});

it("fromReducer migrates states written by an earlier version", () => {
  const total = (state = { total: 0 }, { type }: { readonly type: string }) =>
    type === "add" ? { total: state.total + 1 } : state;
  const machine = fromReducer(total, undefined, { version: 2, migrate: (state: number) => ({ total: state }) });
  const result = runTransition(machine, "dispatch", "5", '{"type":"add"}', undefined, 1);
  expect(result).toMatchObject({ state: '{"total":6}' });
});
