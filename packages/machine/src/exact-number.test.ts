import { assert, property, double } from "fast-check";
import { describe, expect, it } from "vitest";
import { inexactNumber } from "./index.ts";

describe("inexactNumber", () => {
  it.each([
    "12345678901234567890",
    "9007199254740993",
    "-9007199254740993",
    "1152921504606846976",
    "1234567890.123456789012",
    "1e400",
    "1e-400",
    "0.1e1000",
    `1${"0".repeat(1_000_000)}`,
  ])("reports %s, which parsing would change", (number) => {
    expect(inexactNumber(number)).toBe(number);
    expect(inexactNumber(`{"a\\"1e999":["12345678901234567890",{"n": ${number}}]}`)).toBe(number);
  });

  it.each([
    "9007199254740991",
    "9007199254740992",
    "10000000000000000000000",
    "1E5",
    "1.50e+3",
    "-0.0",
    "0e999",
    "0.1000000000000000000000",
    // 0.1 as C and Python print it with 17 and with 20 digits.
    "0.10000000000000001",
    "0.10000000000000000555",
    "5e-324",
    "1.7976931348623157e308",
  ])("accepts %s, which parsing preserves", (number) => {
    expect(inexactNumber(number)).toBeUndefined();
  });

  it("accepts every finite number that JavaScript serializes", async () => {
    await assert(
      property(double({ noNaN: true, noDefaultInfinity: true }), (number) => {
        expect(inexactNumber(JSON.stringify({ number }))).toBeUndefined();
        // Other languages print fractions with 17 digits.
        if (!Number.isInteger(number)) expect(inexactNumber(number.toPrecision(17))).toBeUndefined();
      }),
    );
  });
});

it("inexactNumber scans a long string with many escapes without timing out", () => {
  const json = JSON.stringify([`${'\\"'.repeat(500_000)}1234567890123456`, 1]);
  expect(inexactNumber(json)).toBeUndefined();
});
