import { expect, it } from "vitest";
import { formatJson } from "./format.ts";
import type { PendingWork } from "./machine-api.ts";
import { describePendingWork } from "./work-text.ts";

const effect = {
  name: "mail",
  effectId: "1",
  type: "email",
  isRunning: false,
  attempts: 5,
  queue: undefined,
  error: undefined,
  cause: undefined,
  stack: undefined,
  limit: undefined,
  input: undefined,
};

it.each<[Partial<PendingWork["effects"][number]>, string]>([
  [{ attempt: 0, atMs: 2_000 }, "attempt 1 of 5 is waiting for a worker"],
  [{ attempt: 1, atMs: 30_000, isRunning: true }, "running attempt 1 of 5, timeout in 30 s"],
  [{ attempt: 2, atMs: 3 * 3_600_000, error: "down" }, "attempt 3 of 5 starts in 3 h"],
  [{ attempt: 2, atMs: -1 }, "attempt 3 of 5 is waiting for a worker"],
  [{ attempt: 5, atMs: -1 }, "attempt 5 of 5 has ended"],
])("a pending effect with the fields %j is displayed with the status %j", (fields, status) => {
  const effects = [{ ...effect, attempt: 0, atMs: 0, ...fields }];
  expect(describePendingWork({ alarms: [], messages: [], effects }, 0).effects).toEqual([
    { call: "mail: email()", status },
  ]);
});

it("an effect is displayed as queued while an earlier effect in its queue is pending", () => {
  const effects = ["a", "b", "a"].map((queue, index) => ({ ...effect, name: `e${index}`, queue, attempt: 0, atMs: 0 }));
  const statuses = describePendingWork({ alarms: [], messages: [], effects }, 0).effects.map(({ status }) => status);
  const waiting = "attempt 1 of 5 is waiting for a worker";
  expect(statuses).toEqual([waiting, waiting, "queued behind e0"]);
});

it("formatJson formats JSON on one line without changing its strings, and does not truncate inside a character", () => {
  expect(formatJson({ a: ["x\n  y"] }, 100)).toBe('{ "a": [ "x\\n  y" ] }');
  expect(formatJson("a😀b", 3)).toBe('"a…');
});
