import { expect, it } from "vitest";
import { isDiskFullError, isOutOfDescriptorsError } from "./failure.ts";

it.each([
  ["Too many open files", isOutOfDescriptorsError],
  ["No file descriptors available", isOutOfDescriptorsError],
  ["Disk quota exceeded", isDiskFullError],
  ["Quota exceeded", isDiskFullError],
])("recognizes %j, a text of glibc or musl", (text, isRecognized) => {
  expect(isRecognized(new Error(`IO error: 000009.log: ${text}`))).toBe(true);
  expect(isRecognized(new Error("IO error: 000009.log: I/O error"))).toBe(false);
});
