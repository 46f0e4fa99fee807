import { runCommand } from "@quorate/harness";
import { expect, it } from "vitest";
import { formatOperands } from "./shell-words.ts";
import { createClientError, runCli } from "./fake-cluster.test-support.ts";

const words = [
  "a b",
  "$(echo x)",
  "`echo x`",
  "it's",
  "*",
  "~",
  "=ls",
  "",
  "a\\",
  "\n'; echo x; '",
  "\u001b[2J\\'",
  "字",
];
const parse = async (shell: string, line: string) =>
  (await runCommand(shell, ["-c", `printf '%s\\0' ${line}`])).stdout.split("\0").slice(0, -1);

it("Bash reads each word of a suggested command as it was given, and a shell without $'…' runs none of it", async () => {
  expect(await parse("bash", formatOperands(...words))).toEqual(words);
  expect(await parse("sh", formatOperands(...words))).toHaveLength(words.length);
});

it("an instance ID in a suggested command is not taken for a flag", async () => {
  const execute = createClientError("REJECTED_BY_TRANSITION", "not-applied", 9);
  const { stderr } = await runCli(["execute", "--", "orders", "--delete", "pay"], { answers: { execute } });
  expect(stderr).toContain("`quorate state -- orders --delete`");
});
