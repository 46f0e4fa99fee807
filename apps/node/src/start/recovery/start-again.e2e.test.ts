import { fileURLToPath } from "node:url";
import { runCommand } from "@quorate/harness";
import { expect, it } from "vitest";

const program = fileURLToPath(new URL("start-again.test-support.ts", import.meta.url));

it("a process that restarts itself inherits no machine processes", async () => {
  const { code, stdout, stderr } = await runCommand(process.execPath, [...process.execArgv, program]);
  expect(code, stderr).toBe(0);
  expect(stdout).toBe("2, then 0\n");
});
