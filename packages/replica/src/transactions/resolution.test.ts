import { describe, expect, it } from "vitest";
import { emptyEnvelope, encodeEnvelope } from "../content/envelope.ts";
import { checked } from "./resolution.ts";

const mebibyte = 1024 * 1024;
const frameBytesMax = 4 * mebibyte;
const payloadBytesMax = 2 * mebibyte;

describe("what a transaction writes", () => {
  it("counts a tag by its bytes in UTF-8", () => {
    const bounds = { payloadBytesMax: 100, hasRoom: () => true, mayTag: () => true };
    const check = (tag: string) => () => {
      const resolution = { writes: new Map([["k", new Uint8Array(40)]]), tags: new Map([["k", tag]]), output: 0 };
      checked(resolution, ["k"], { bounds, frameBytesMax });
    };
    expect(check("a".repeat(60))).not.toThrow();
    expect(check("€".repeat(21))).toThrow("got 103");
  });

  it.each([
    ["of few keys", 2, false],
    ["beside many long keys that it only reads", 380, false],
    ["if it is exempt from the value limit", 2, true],
  ])("fits into a frame with the longest value, %s", (_, count, mayExceedValueLimit) => {
    const keys = Array.from({ length: count }, (_, index) => `${index} ${"k".repeat(1_020)}`);
    const written = keys.at(-1) as string;
    const sizes = Array.from({ length: 16 }, (_, index) => (index * mebibyte) / 8);
    const allowed = sizes.filter((size) => {
      const writes = new Map([[written, new Uint8Array(size)]]);
      const bounds = { payloadBytesMax, hasRoom: () => true, mayTag: () => true };
      try {
        return (
          checked({ writes, mayExceedValueLimit, output: undefined }, keys, { bounds, frameBytesMax }).writes === writes
        );
      } catch {
        return false;
      }
    });
    expect(allowed.length).toBeGreaterThan(2);
    const rest = keys.slice(1).map((key) => ({
      key,
      write: key === written ? { payload: new Uint8Array(allowed.at(-1) ?? 0) } : undefined,
    }));
    const marks = { hold: undefined, note: { transaction: "t", rest } };
    const home = encodeEnvelope({
      ...emptyEnvelope,
      ballot: { epoch: 1, counter: 1, proposer: "p" as never },
      version: 1,
      payload: new Uint8Array(payloadBytesMax),
      marks,
    });
    expect(home.length).toBeLessThan(frameBytesMax - 16 * 1024);
  });
});
