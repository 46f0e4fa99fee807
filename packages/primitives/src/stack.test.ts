import { describe, expect, it } from "vitest";
import { formatStack, stackLengthMax } from "./stack.ts";

const headings = (thrown: unknown): string[] =>
  formatStack(thrown)
    .split("\n")
    .filter((line) => !line.startsWith(" "));

describe("formatStack", () => {
  it("lists each cause once, including aggregated errors and plain values", () => {
    const outer = new Error("outer");
    outer.cause = new AggregateError([new TypeError("inner", { cause: outer }), { status: 503 }], "all");
    expect(headings(outer)).toEqual([
      "Error: outer",
      "Caused by: AggregateError: all",
      "Caused by: TypeError: inner",
      'Caused by: {"status":503}',
    ]);
  });

  it("keeps the frames and the cause of an error with a long message", () => {
    const stack = formatStack(new Error("x".repeat(50_000), { cause: "root" }));
    expect(stack).toMatch(/x…\n +at .*stack\.test\.ts.*Caused by: root$/s);
    expect(stack.length).toBeLessThanOrEqual(stackLengthMax);
  });

  it("tolerates an endless chain and a value that throws on every access", () => {
    const endless = (): Error => Object.defineProperty(new Error("again"), "cause", { get: endless });
    expect(headings(endless())).toHaveLength(8);
    const { proxy, revoke } = Proxy.revocable({}, {});
    revoke();
    expect(formatStack(proxy)).toBe("a value that cannot be converted to a string");
  });
});
