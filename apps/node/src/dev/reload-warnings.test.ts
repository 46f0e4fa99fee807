import { expect, it } from "vitest";
import { findReloadWarnings } from "./reload-warnings.ts";

const createMachineList = (initial: unknown, version = 1) => [{ name: "order", initial, version }];

it("findReloadWarnings lists each added, removed and retyped field of the initial state", () => {
  const before = createMachineList({ total: 0, note: "", address: { city: "" } });
  const after = createMachineList({ total: [], address: { city: "", zip: "" } });
  expect(findReloadWarnings(before, after)).toEqual([
    expect.stringContaining(
      "(state.total changed from number to array, state.note was removed, state.address.zip was added)",
    ),
  ]);
});

it("findReloadWarnings ignores new values, optional fields, a raised version and an added machine", () => {
  expect(
    findReloadWarnings(createMachineList({ a: 1, b: null, c: [] }), createMachineList({ a: 2, b: "x", c: [1] })),
  ).toEqual([]);
  expect(findReloadWarnings(createMachineList(0), createMachineList({ total: 0 }, 2))).toEqual([]);
  expect(findReloadWarnings([], createMachineList(0))).toEqual([]);
});
