import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { encodeJson } from "./json.ts";

const seed = Number(process.env["SEED"]);
const property = { seed, numRuns: 500 };

function encodeOrThrow(value: unknown): string {
  const encoded = encodeJson(value, "state");
  if (encoded.kind === "not-json") throw new Error(encoded.message);
  return encoded.text;
}

function errorMessageFor(value: unknown): string {
  const encoded = encodeJson(value, "state");
  return encoded.kind === "not-json" ? encoded.message : `accepted as ${encoded.text}`;
}

class General {
  readonly name = "Lee";
}

describe(`encodeJson (seed ${seed})`, () => {
  it("writes what JSON.stringify writes for every JSON value", async () => {
    await fc.assert(
      fc.property(fc.jsonValue({ stringUnit: "binary" }), (value) => {
        expect(encodeOrThrow(value)).toBe(JSON.stringify(value));
      }),
      property,
    );
  });

  it("either rejects a value or encodes it so that it parses back to the same value", async () => {
    await fc.assert(
      fc.property(fc.anything({ withBigInt: true, withDate: true, withMap: true, withSparseArray: true }), (value) => {
        const encoded = encodeJson(value, "state");
        if (encoded.kind === "not-json") return;
        const back: unknown = JSON.parse(encoded.text);
        expect(encodeOrThrow(back)).toBe(encoded.text);
        // Undefined properties are omitted, which `toEqual` treats as equal.
        expect(withoutNegativeZero(back)).toEqual(withoutNegativeZero(value));
      }),
      property,
    );
  });

  it.each([
    ["undefined in an array", { a: [1, undefined] }, "undefined at state.a[1] is not JSON-serializable"],
    ["undefined itself", undefined, "undefined at state is not JSON-serializable"],
    ["a hole in an array", Object.assign([], { 0: 1, 2: 3 }), "undefined at state[1] is not JSON-serializable"],
    ["NaN", { count: Number.NaN }, "NaN at state.count is not JSON-serializable"],
    ["Infinity", [Number.NEGATIVE_INFINITY], "-Infinity at state[0] is not JSON-serializable"],
    ["a bigint", { big: 1n }, "a bigint at state.big is not JSON-serializable"],
    ["a function", { run: () => 1 }, "a function at state.run is not JSON-serializable"],
    ["a symbol", { tag: Symbol("x") }, "a symbol at state.tag is not JSON-serializable"],
    ["a symbol key", { [Symbol("x")]: 1 }, "an object with symbol keys at state is not JSON-serializable"],
    ["a date", { "at noon": new Date(0) }, 'an instance of Date at state["at noon"] is not JSON-serializable'],
    ["a map", new Map(), "an instance of Map at state is not JSON-serializable"],
    ["bytes", { bytes: new Uint8Array(1) }, "an instance of Uint8Array at state.bytes is not JSON-serializable"],
    ["an instance of a class", { who: new General() }, "an instance of General at state.who is not JSON-serializable"],
    [
      "an array with a named property",
      Object.assign([1], { extra: 2 }),
      "an array with named properties at state is not JSON-serializable",
    ],
  ])("rejects %s and reports its path", (_name, value, message) => {
    expect(errorMessageFor(value)).toBe(message);
  });

  it("omits an undefined property, as JSON.stringify does", () => {
    expect(encodeOrThrow({ ok: true, error: undefined, deep: [{ at: undefined }] })).toBe('{"ok":true,"deep":[{}]}');
  });

  it("rejects a cycle, but accepts the same object twice", () => {
    const shared = { a: 1 };
    const cycle: { inner: { back?: unknown } } = { inner: {} };
    cycle.inner.back = cycle;
    expect(errorMessageFor(cycle)).toBe("a cycle at state.inner.back is not JSON-serializable");
    expect(encodeOrThrow([shared, shared])).toBe('[{"a":1},{"a":1}]');
  });

  it("rejects a value that is nested too deeply instead of overflowing the stack", () => {
    let deep: unknown = 1;
    for (let level = 0; level < 100_000; level++) deep = [deep];
    expect(errorMessageFor(deep)).toMatch(/nested more than 200 levels deep$/);
  });

  it("rejects a value whose getter throws", () => {
    const value = {
      get broken(): number {
        throw new Error("no reading");
      },
    };
    expect(errorMessageFor(value)).toBe("state cannot be read: no reading");
  });

  it("preserves a key named __proto__, and ignores an inherited toJSON", () => {
    const tricky: unknown = JSON.parse('{"__proto__":{"admin":true}}');
    expect(encodeOrThrow(tricky)).toBe('{"__proto__":{"admin":true}}');
    expect(encodeOrThrow(Object.create({ __proto__: null, toJSON: () => "gone" }))).toBe("{}");
  });
});

/** Replaces -0 with 0, because JSON.stringify does not preserve the sign of zero. */
function withoutNegativeZero(value: unknown): unknown {
  if (Object.is(value, -0)) return 0;
  if (Array.isArray(value)) return value.map(withoutNegativeZero);
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, field]) => [key, withoutNegativeZero(field)]));
}
