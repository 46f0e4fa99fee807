import { execFile } from "node:child_process";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { expect, it } from "vitest";

const timeoutMs = 60_000;
const program = fileURLToPath(new URL("start-again.test-support.ts", import.meta.url));

it(
  "a process that restarts itself inherits no machine processes",
  async () => {
    const { stdout } = await promisify(execFile)(process.execPath, [...process.execArgv, program]);
    expect(stdout).toBe("2, then 0\n");
  },
  timeoutMs,
);
