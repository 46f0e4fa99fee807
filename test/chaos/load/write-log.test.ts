import { expect, it } from "vitest";
import { type Period, WriteLog, checksumOf } from "./write-log.ts";

type Step = readonly [value: string | undefined, outcome: "applied" | "not-applied" | "unknown"];

const encode = (text: string | undefined) => (text === undefined ? undefined : Buffer.from(text));

/** Write number n, from 1, is sent at the time 10 n and ends at 10 n + 5. The clock then stops at 1,000. */
function createLog(...steps: readonly Step[]): WriteLog {
  let nowMs = 0;
  const log = new WriteLog(() => nowMs);
  for (const [index, [value, outcome]] of steps.entries()) {
    nowMs = 10 * (index + 1);
    const recordOutcome = log.recordCall("key", encode(value));
    nowMs += 5;
    recordOutcome(outcome);
  }
  nowMs = 1_000;
  return log;
}

function allowedValues(log: WriteLog, period?: Period): readonly (string | undefined)[] {
  const candidates = [undefined, "a", "b", "c", "d"];
  return candidates.filter((value) => log.checkKey("key", checksumOf(encode(value)), period) === undefined);
}

it("a read must return the last acknowledged write", () => {
  const log = createLog(["a", "applied"], ["b", "applied"], ["c", "not-applied"]);
  expect(allowedValues(log)).toEqual(["b"]);
  expect(log.checkKey("key", checksumOf(encode("a")))).toBe("key has write 1 of 3, expected write 2 of 3");
});

it("a deleted key must not return", () => {
  expect(allowedValues(createLog(["a", "applied"], [undefined, "applied"]))).toEqual([undefined]);
});

it("a write of unknown outcome may take effect after later writes", () => {
  expect(allowedValues(createLog(["a", "applied"], ["b", "unknown"], ["c", "applied"]))).toEqual(["b", "c"]);
});

it("a snapshot may contain the writes that overlap its start, and no later ones", () => {
  const log = createLog(["a", "applied"], ["b", "applied"], ["c", "not-applied"], ["d", "applied"]);
  expect(allowedValues(log, { fromMs: 27, toMs: 32 })).toEqual(["b", "c"]);
});

it("a listing must have every live key and no other", () => {
  expect(createLog(["a", "applied"]).checkContent(new Map([["other", 1]]))).toEqual([
    "key has no value, expected write 1 of 1",
    "other has a value that was never written, expected no value",
  ]);
});
