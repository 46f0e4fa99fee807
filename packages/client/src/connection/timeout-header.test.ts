import { expect, it } from "vitest";
import { timeoutHeader } from "./timeout-header.ts";

it.each([
  [undefined, undefined],
  [99_999_999, "99999999m"],
  [100_000_000, "100000S"],
  [2 ** 31 - 1, "2147483S"],
  [2 ** 31, undefined],
])("a timeout of %s ms is sent as %s", (timeoutMs, header) => {
  expect(timeoutHeader(timeoutMs)["grpc-timeout"]).toBe(header);
});
