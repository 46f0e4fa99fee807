import { eventually, hangMs } from "@quorate/harness/wait";
import { describe, expect, it } from "vitest";
import { run } from "./run.ts";

function isAlive(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}

describe("running a command", () => {
  it("returns its exit code, its combined output and its stdout", async () => {
    const ended = await run("sh", ["-c", "cat; echo err >&2; exit 3"], { deadlineMs: hangMs, input: "in\n" });
    expect([ended.code, ended.stdout, ended.output.includes("err\n")]).toEqual([3, "in\n", true]);
  });

  it("kills it and its descendants at the deadline, and returns 124", async () => {
    const ended = await run("sh", ["-c", "sleep 600 & echo $!; wait"], { deadlineMs: 300 });
    expect([ended.code, ended.output]).toEqual([124, expect.stringContaining("killed after 300 ms")]);
    // The descendant is killed immediately, but exists until its new parent has reaped it.
    await eventually(() => expect(isAlive(Number(ended.stdout))).toBe(false));
  });

  it("does not wait for a descendant that left the process group and keeps the pipes open", async () => {
    const ended = await run("sh", ["-c", "setsid sh -c 'sleep 600 & echo $!'; exit 5"], { deadlineMs: hangMs });
    expect([ended.code, process.kill(Number(ended.stdout))]).toEqual([5, true]);
  });

  it("returns 127 if the command does not exist", async () => {
    expect((await run("/nowhere/at-all", [], { deadlineMs: hangMs })).code).toBe(127);
  });
});
