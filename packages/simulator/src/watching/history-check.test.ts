import { describe, expect, it } from "vitest";
import { checkKeyHistory } from "./history-check.ts";
import type { Input, Output } from "./model.ts";

function appliedOperation(input: Input, output: Output, call: number) {
  return { client: "c", key: "k", input, output, call, return: call + 1, outcome: "applied" } as const;
}

describe("linearizability check of a key history", () => {
  it("returns undefined for a linearizable history", () => {
    const content = "t1;";
    const read = appliedOperation({ kind: "read" }, { done: true, content }, 2);
    expect(
      checkKeyHistory([appliedOperation({ kind: "write", tag: "t1" }, { done: true, content }, 0), read]),
    ).toBeUndefined();
  });

  it("describes a read of a value that was never written, as text and as an HTML timeline", () => {
    const failure = checkKeyHistory([appliedOperation({ kind: "read" }, { done: true, content: "t9;" }, 0)]);
    expect(failure?.detail).toMatch(/^"k" is not a linearizable key: no order explains this operation/);
    expect(failure?.detail).toContain("[0, 1] read → t9;");
    expect(failure?.timeline?.()).toMatch(/<!doctype html>[^]*read → t9;/);
  });
});
