import { minimumMemoryBytes } from "@quorate/services/plan";
import { expect, it } from "vitest";
import { memoryShortageAdvice } from "./memory-limit.ts";

const mebibyte = 1024 ** 2;

it.each([
  [96, 1, false, /^raise the memory limit$/],
  [128, 2, false, /lower --max-value-bytes$/],
  [128, 1, true, /^raise the memory limit \(--machines .* 320 MiB\)$/],
  [128, 2, true, /--machines/],
])("names the cause of a shortage at %i MiB (values: %i MiB, machines: %s)", (memory, value, hasMachines, advice) => {
  expect(memoryShortageAdvice(memory * mebibyte, minimumMemoryBytes(value * mebibyte, hasMachines))).toMatch(advice);
});
