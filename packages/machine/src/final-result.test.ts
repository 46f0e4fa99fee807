// @isolated: replaces globals
import { expect, it, onTestFinished, vi } from "vitest";
import { defineMachine, runTransition } from "./index.ts";

function run(fields: object, name = "job") {
  const transitions = { end: { apply: () => ({ state: 1, output: 2, ...fields }) } };
  return runTransition(defineMachine({ name, initial: 0, transitions }), "end", "0", undefined);
}

const applied = { kind: "applied", state: "1", output: "2" };

it("returns the final state and its retention with a deletion", () => {
  expect(run({ delete: true, keepResultMs: 0.5 })).toStrictEqual({ ...applied, isDeleted: true, keepResultMs: 1 });
  expect(run({ delete: true, keepResultMs: 0 })).toStrictEqual({ ...applied, isDeleted: true });
  expect(run({ delete: true, keepResultMs: 9, state: undefined })).toMatchObject({ state: "0", keepResultMs: 9 });
});

it.each([
  [-1, {}],
  [Number.NaN, {}],
  ["1h", {}],
  [2_592_000_001, { keepResultMs: 2_592_000_000 }],
])("deletes the instance and warns if keepResultMs is %s", (keepResultMs, kept) => {
  const warn = vi.spyOn(console, "warn").mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  expect(run({ delete: true, keepResultMs }, `job${keepResultMs}`)).toStrictEqual({
    ...applied,
    isDeleted: true,
    ...kept,
  });
  expect(warn).toHaveBeenCalledExactlyOnceWith(expect.stringContaining('"keepResultMs" in '));
});

it("ignores keepResultMs without a deletion, and warns if delete is missing", () => {
  const warn = vi.spyOn(console, "warn").mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  expect(run({ delete: false, keepResultMs: 9 })).toStrictEqual(applied);
  expect(warn).not.toHaveBeenCalled();
  expect(run({ keepResultMs: 9 })).toStrictEqual(applied);
  expect(warn).toHaveBeenCalledOnce();
});
