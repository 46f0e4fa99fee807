// @isolated: replaces scrypt with a cheaper one
import type * as Crypto from "node:crypto";
import { scrypt, scryptSync } from "node:crypto";
import { beforeEach, expect, it, vi } from "vitest";
import { Passwords } from "./passwords.ts";

vi.mock("node:crypto", async (original) => {
  const crypto = await original<typeof Crypto>();
  const cheap = (password: Buffer, salt: string, length: number, _: object, done: (error: null, key: Buffer) => void) =>
    done(null, crypto.scryptSync(password, salt, length, { N: 2 }));
  return { ...crypto, scrypt: vi.fn<typeof cheap>(cheap) };
});
beforeEach(() => void vi.mocked(scrypt).mockClear());

/** A hash whose salt has no count of trailing NULs. */
const hashOf = (password: string, salt = "s"): string =>
  `scrypt1$${salt}$${scryptSync(password, salt, 32, { N: 2 }).toString("base64url")}`;
const distinct = (length: number): string[] => Array.from({ length }, (_, index) => `p${index}`);

it("admits 1,024 users who log in at once, and refuses the next", async () => {
  const passwords = new Passwords();
  const results = await Promise.all(distinct(1_025).map((each) => passwords.verify(each, hashOf(each)).catch(String)));
  expect(results.filter((result) => result !== true)).toEqual([expect.stringContaining("too many requests")]);
});

it("drops the checks of cancelled logins, unless another login shares them", async () => {
  const [passwords, leaving] = [new Passwords(), new AbortController()];
  const cancelled = Promise.allSettled(
    distinct(1_024).map((each) => passwords.verify(each, hashOf(each), leaving.signal)),
  );
  const shared = passwords.verify("p7", hashOf("p7"));
  leaving.abort();
  expect(await Promise.all([shared, passwords.verify("new", hashOf("new"))])).toEqual([true, true]);
  expect((await cancelled).filter(({ status }) => status === "fulfilled")).toEqual([]);
  // This check was already running, so its retry needs none.
  expect(await passwords.verify("p0", hashOf("p0"))).toBe(true);
  expect(scrypt).toHaveBeenCalledTimes(3);
});

it.each(["", "p", "p".repeat(63), "p".repeat(64)])("distinguishes trailing NULs after %j", async (stem) => {
  const [passwords, variants] = [new Passwords(), [stem, `${stem}\0`, `${stem}\0\0`]];
  for (const password of variants) {
    const hash = await passwords.hash(password);
    const results = await Promise.all(variants.map((each) => passwords.verify(each, hash)));
    expect(results).toEqual(variants.map((each) => each === password));
  }
});

it.each(["p", "p\0"])(
  "the password %j matches a hash without a count, and a new hash differs only in its salt",
  async (password) => {
    const passwords = new Passwords();
    expect(await passwords.verify(password, hashOf(password))).toBe(true);
    const hash = await passwords.hash(password);
    expect(hashOf(password, hash.split("$")[1])).toBe(hash);
  },
);
