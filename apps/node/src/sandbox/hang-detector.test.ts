import { expect, it } from "vitest";
import { createHangDetector } from "./machine-process.ts";

it.each([
  ["a blocked process hangs", 0, true, 6],
  ["a looping process hangs", 1_000, false, 6],
  ["a process that gets no CPU time does not hang", 0, false, undefined],
  ["a process whose other thread makes slow progress does not hang", 10, true, undefined],
])("%s", (_, cpuMsPerSecond, isWaiting, expected) => {
  const isHung = createHangDetector(6_000, 1_000);
  const seconds = Array.from({ length: 30 }, (_each, index) => index + 1);
  expect(seconds.find((second) => isHung({ cpuMs: second * cpuMsPerSecond, isWaiting }))).toBe(expected);
});
