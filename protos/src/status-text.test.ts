import { describe, expect, it } from "vitest";
import { cutText, statusText } from "./index.ts";

describe("statusText", () => {
  it("replaces lone surrogates, so that the text can be percent-encoded", () => {
    expect(statusText("an emoji cut in two: \ud83d")).toBe("an emoji cut in two: \ufffd");
    expect(() => encodeURI(statusText("\udc00\ud800".repeat(5_000)))).not.toThrow();
  });

  it.each(["x", "%", "é", "漢", "😀"])("truncates a long run of %s to less than 2,000 encoded bytes", (character) => {
    const text = statusText(character.repeat(20_000));
    expect(text.endsWith("…")).toBe(true);
    expect(text.isWellFormed()).toBe(true);
    expect(encodeURI(text).length).toBeGreaterThan(1_800);
    expect(encodeURI(text).length).toBeLessThan(2_000);
  });

  it("returns a short text unchanged", () => {
    for (const text of ["", "no quorum", "漢".repeat(211), "x".repeat(1_900)]) expect(statusText(text)).toBe(text);
  });
});

it("cutText never splits a surrogate pair", () => {
  expect(cutText("ab😀", 3)).toBe("ab");
  expect(cutText("ab😀", 4)).toBe("ab😀");
  expect(cutText("abc", 2)).toBe("ab");
});
