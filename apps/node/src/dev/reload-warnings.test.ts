import { expect, it } from "vitest";
import { reloadWarnings } from "./reload-warnings.ts";

const machine = (initial: unknown, version = 1) => [{ name: "order", initial, version }];

it("reloadWarnings lists each added, removed and retyped field of the initial state", () => {
  const before = machine({ total: 0, note: "", address: { city: "" } });
  const after = machine({ total: [], address: { city: "", zip: "" } });
  expect(reloadWarnings(before, after)).toEqual([
    expect.stringContaining(
      "(state.total changed from number to array, state.note was removed, state.address.zip was added)",
    ),
  ]);
});

it("reloadWarnings ignores new values, optional fields, a raised version and an added machine", () => {
  expect(reloadWarnings(machine({ a: 1, b: null, c: [] }), machine({ a: 2, b: "x", c: [1] }))).toEqual([]);
  expect(reloadWarnings(machine(0), machine({ total: 0 }, 2))).toEqual([]);
  expect(reloadWarnings([], machine(0))).toEqual([]);
});
