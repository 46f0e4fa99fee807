import { expect, it } from "vitest";
import { runCli } from "../fake-cluster.test-support.ts";

const written = { revision: "r2", version: 2, created: false };
const given = { stdin: [Buffer.from("piped")], answers: { put: written, compareAndSet: written } };

it.each([
  ["put -- k -", "-"],
  ["put k -- -", "-"],
  ["cas -- k r1 -", "-"],
  ["put k -", "piped"],
  ["put k - --", "piped"],
  ["put --idempotency-key -- k -", "piped"],
  ["put --stdin -- -k", "piped"],
  ["cas --stdin -- -k r1", "piped"],
])("`%s` stores %j", async (words, value) => {
  const { calls } = await runCli(words.split(" "), given);
  expect(Buffer.from(calls[0]?.args.find((one) => one instanceof Uint8Array) ?? []).toString()).toBe(value);
});

it.each([
  ["put k", "missing required argument"],
  ["put k v --stdin", "cannot be used together"],
  ["put k - --token-file -", "cannot both come from standard input"],
  ["txn - --token-file -", "cannot both come from standard input"],
])("`%s` is a usage error", async (words, why) => {
  expect(await runCli(words.split(" "), given)).toMatchObject({
    code: 64,
    calls: [],
    stderr: expect.stringContaining(why),
  });
});
