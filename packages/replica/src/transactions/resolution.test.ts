import { describe, expect, it } from "vitest";
import { emptyEnvelope, encodeEnvelope } from "../encoding/envelope.ts";
import { validateResolution } from "./resolution.ts";

const mebibyte = 1024 * 1024;
const frameBytesMax = 4 * mebibyte;
const payloadBytesMax = 2 * mebibyte;

describe("the size limit of a transaction's writes", () => {
  it("counts keys and tags by their length in UTF-8", () => {
    const bounds = { payloadBytesMax: 100, hasSpace: () => true, mayTag: () => true };
    const createValidation = (key: string, tag: string) => () => {
      const resolution = { writes: new Map([[key, new Uint8Array(100)]]), tags: new Map([[key, tag]]), output: 0 };
      validateResolution(resolution, ["a", key], { bounds, frameBytesMax: 256 * 1024 + 324 });
    };
    expect(createValidation("k".repeat(30), "t".repeat(30))).not.toThrow();
    expect(createValidation("k", "€".repeat(20))).toThrow("at most 224 bytes, got 225");
    expect(createValidation("€".repeat(20), "t")).toThrow("at most 224 bytes, got 225");
  });

  it.each([
    ["two keys", 2],
    ["1,000 long keys", 1_000],
  ])("keeps the commit record and a maximum-size primary value within one frame, with %s", (_, count) => {
    const keys = Array.from({ length: count }, (_, index) => `${index} ${"k".repeat(1_020)}`);
    const written = keys.at(-1) as string;
    const sizes = Array.from({ length: 16 }, (_, index) => (index * mebibyte) / 8);
    const allowed = sizes.filter((size) => {
      const writes = new Map([[written, new Uint8Array(size)]]);
      const bounds = { payloadBytesMax, hasSpace: () => true, mayTag: () => true };
      try {
        return validateResolution({ writes, output: undefined }, keys, { bounds, frameBytesMax }).writes === writes;
      } catch {
        return false;
      }
    });
    expect(allowed.length).toBeGreaterThan(2);
    const most = Number.MAX_SAFE_INTEGER;
    const assigned = { ballot: { epoch: most, counter: most, proposer: "p" as never }, index: most, version: most };
    const secondaryUpdates = keys.slice(1).map((key) => ({
      key,
      write: { payload: key === written ? new Uint8Array(allowed.at(-1) ?? 0) : undefined, assigned },
    }));
    const transactionState = { lock: undefined, commitRecord: { transaction: "t", secondaryUpdates } };
    const primary = encodeEnvelope({
      ...emptyEnvelope,
      ballot: { epoch: 1, counter: 1, proposer: "p" as never },
      version: 1,
      payload: new Uint8Array(payloadBytesMax),
      transactionState,
    });
    expect(primary.length).toBeLessThan(frameBytesMax - 16 * 1024);
  });
});
