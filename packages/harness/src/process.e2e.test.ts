import { expect, it } from "vitest";
import { runCommand, spawnProcess } from "./process.ts";

it("runCommand passes the input, and returns output that arrives after the exit", async () => {
  const result = await runCommand("sh", ["-c", "cat; (sleep 0.1; echo late >&2) & exit 3"], { input: "text" });
  expect(result).toEqual({ code: 3, stdout: "text", stderr: "late\n" });
});

it("runCommand rejects if the program is missing or hangs", async () => {
  await expect(runCommand("./no-such-program", [])).rejects.toThrow("ENOENT");
  await expect(runCommand("sleep", ["600"], { timeoutMs: 1 })).rejects.toThrow("waiting for sleep to exit");
});

it("waitFor finds earlier output, and rejects with the log if the process ended without a match", async () => {
  const shell = spawnProcess("sh", ["-c", "echo port 42"]);
  await shell.exited;
  expect((await shell.waitFor(/port (\d+)/))[1]).toBe("42");
  await expect(shell.waitFor(/ready/)).rejects.toThrow(/exited before it printed.*port 42/s);
});

it("kill ends the whole group of a detached process", async () => {
  // The child keeps the pipes open for as long as it lives.
  const shell = spawnProcess("sh", ["-c", "sleep 90 & echo started; wait"], { detached: true });
  await shell.waitFor(/started/);
  expect(await shell.kill()).toEqual({ code: null, signal: "SIGKILL" });
});
