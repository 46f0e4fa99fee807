import { expect, it } from "vitest";
import { encodeContent, parseLease } from "./content.ts";

it("a lease is parsed again only if its bytes differ, even in the same array", () => {
  const encode = (key: string) => encodeContent({ ttlMs: 1_000, registers: [key] });
  const payload = encode("kv/a");
  expect(parseLease({ payload })).toBe(parseLease({ payload: encode("kv/a") }));
  payload.set(encode("kv/b"));
  expect(parseLease({ payload }).registers).toEqual(["kv/b"]);
});
