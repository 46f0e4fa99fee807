// @isolated: replaces globals
import { expect, it, onTestFinished, vi } from "vitest";
import { defineMachine, runTransition } from "./index.ts";

function run(fields: object) {
  const transitions = { end: { apply: () => ({ state: 1, output: 2, ...fields }) } };
  return runTransition(defineMachine({ name: "job", initial: 0, transitions }), "end", "0", undefined);
}

const applied = { kind: "applied", state: "1", output: "2" };

it("returns the final state and its retention with a deletion", () => {
  expect(run({ delete: true, keepResultMs: 0.5 })).toStrictEqual({ ...applied, isDeleted: true, keepResultMs: 1 });
  expect(run({ delete: true, keepResultMs: 0 })).toStrictEqual({ ...applied, isDeleted: true });
  expect(run({ delete: true, keepResultMs: 9, state: undefined })).toMatchObject({ state: "0", keepResultMs: 9 });
});

it.each([-1, Number.NaN, "1h"])("fails the transition if keepResultMs is %s", (keepResultMs) => {
  expect(run({ delete: true, keepResultMs })).toMatchObject({
    message: expect.stringContaining("keepResultMs must be"),
  });
});

it("keeps a result for as long as the transition asks", () => {
  expect(run({ delete: true, keepResultMs: 1e10 })).toMatchObject({ keepResultMs: 1e10 });
});

it.each([1, "true"])("does not take %j for false in delete and internal", (value) => {
  expect(run({ delete: value })).toMatchObject({ message: expect.stringContaining("delete must be a boolean") });
  const transitions = { end: { internal: value as never, apply: () => ({ state: 1 }) } };
  expect(defineMachine({ name: "job", initial: 0, transitions }).transitions.end.internal).toBe(true);
});

it("ignores keepResultMs without a deletion, and warns if delete is missing", () => {
  const warn = vi.spyOn(console, "warn").mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  expect(run({ delete: false, keepResultMs: 9 })).toStrictEqual(applied);
  expect(warn).not.toHaveBeenCalled();
  expect(run({ keepResultMs: 9 })).toStrictEqual(applied);
  expect(warn).toHaveBeenCalledOnce();
});
