import { type Operation, checkHistory } from "@quorate/linearizability";
import { describe, expect, it } from "vitest";
import { type Input, type Output, keyModel } from "./model.ts";

let stamp = 0;
function appliedOperation(input: Input, content: string | undefined, isDone: boolean = true): Operation<Input, Output> {
  return {
    client: "c",
    key: "k",
    input,
    output: { done: isDone, content },
    call: stamp++,
    return: stamp++,
    outcome: "applied",
  };
}
function unknownOperation(input: Input): Operation<Input, Output> {
  return { client: "d", key: "k", input, call: stamp++, outcome: "unknown" };
}
function verdictOf(...history: readonly Operation<Input, Output>[]): string {
  return checkHistory(keyModel(history), history, { statesMax: 100_000 }).kind;
}

const read: Input = { kind: "read" };
const append = (tag: string): Input => ({ kind: "append", tag });
const compareAndSet = (expected: string | undefined, tag: string): Input => ({
  kind: "compare-and-set",
  expected,
  tag,
});

describe("linearizability model of one key", () => {
  it("accepts a sequential history of reads, creates, appends, compare-and-sets, writes and deletes", () => {
    const history = [
      appliedOperation(read, undefined),
      appliedOperation({ kind: "create", tag: "a" }, "a;"),
      appliedOperation({ kind: "create", tag: "b" }, "a;", false),
      appliedOperation(append("c"), "a;c;"),
      appliedOperation(compareAndSet("a;c;", "d"), "d;"),
      appliedOperation(compareAndSet("a;c;", "e"), "d;", false),
      appliedOperation({ kind: "write", tag: "f" }, "f;"),
      appliedOperation({ kind: "delete" }, "f;"),
      appliedOperation({ kind: "delete" }, undefined, false),
      appliedOperation(read, undefined),
    ];
    expect(verdictOf(...history)).toBe("linearizable");
  });

  it.each([
    ["a lost write", [appliedOperation({ kind: "write", tag: "a" }, "a;"), appliedOperation(read, undefined)]],
    ["a lost append", [appliedOperation(append("a"), "a;"), appliedOperation(append("b"), "b;")]],
    ["an append that was applied twice", [appliedOperation(append("a"), "a;"), appliedOperation(read, "a;a;")]],
    [
      "two successful compare-and-sets of the same value",
      [
        appliedOperation(append("a"), "a;"),
        appliedOperation(compareAndSet("a;", "b"), "b;"),
        appliedOperation(compareAndSet("a;", "c"), "c;"),
      ],
    ],
    [
      "a deleted value that reappears",
      [appliedOperation(append("a"), "a;"), appliedOperation({ kind: "delete" }, "a;"), appliedOperation(read, "a;")],
    ],
    [
      "two increments that return the same count",
      [appliedOperation({ kind: "increment" }, "1"), appliedOperation({ kind: "increment" }, "1")],
    ],
  ])("reports a violation for %s", (_, history) => {
    expect(verdictOf(...history)).toBe("violation");
  });

  it("lets an operation with an unknown outcome take effect late or never", () => {
    expect(
      verdictOf(
        appliedOperation(append("a"), "a;"),
        unknownOperation(append("b")),
        appliedOperation(read, "a;"),
        appliedOperation(read, "a;b;"),
      ),
    ).toBe("linearizable");
    expect(
      verdictOf(appliedOperation(append("a"), "a;"), unknownOperation(append("b")), appliedOperation(read, "a;")),
    ).toBe("linearizable");
    expect(
      verdictOf(unknownOperation(append("b")), appliedOperation(read, "b;"), appliedOperation(read, undefined)),
    ).toBe("violation");
  });

  it("reaches a verdict on a history with 30 appends whose outcome is unknown", () => {
    const tags = Array.from({ length: 30 }, (_, index) => `t${index}`);
    const unknown = tags.map((tag) => unknownOperation(append(tag)));
    const content = tags
      .slice(0, 15)
      .map((tag) => `${tag};`)
      .join("");
    expect(verdictOf(...unknown, appliedOperation(read, content))).toBe("linearizable");
    expect(verdictOf(...unknown, appliedOperation(read, content), appliedOperation(read, "t3;"))).toBe("violation");
  });

  it("increments only an absent key or an integer in canonical form", () => {
    const put = (value: string): Input => ({ kind: "put", value });
    const increment: Input = { kind: "increment" };
    expect(
      verdictOf(appliedOperation(increment, "1"), appliedOperation(put("-1"), "-1"), appliedOperation(increment, "0")),
    ).toBe("linearizable");
    expect(verdictOf(appliedOperation(put("blue"), "blue"), appliedOperation(increment, "blue", false))).toBe(
      "linearizable",
    );
    expect(verdictOf(appliedOperation(put("007"), "007"), appliedOperation(increment, "8"))).toBe("violation");
    expect(verdictOf(appliedOperation(put("blue"), "blue"), appliedOperation(read, "red"))).toBe("violation");
  });

  it("treats two puts of the same value as separate operations", () => {
    const put: Input = { kind: "put", value: "blue" };
    const deleted: Input = { kind: "delete" };
    expect(
      verdictOf(
        appliedOperation(put, "blue"),
        appliedOperation(deleted, "blue"),
        unknownOperation(put),
        appliedOperation(read, "blue"),
      ),
    ).toBe("linearizable");
  });
});
