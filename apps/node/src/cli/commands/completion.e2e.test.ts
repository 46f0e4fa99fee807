import { runCommand } from "@quorate/harness";
import { describe, expect, it } from "vitest";
import { runCli } from "../fake-cluster.test-support.ts";

const scripts = { bash: "", zsh: "", fish: "" };

/** Returns the completions that bash offers for the last of these words. */
async function bashCompletions(...words: readonly string[]): Promise<readonly string[]> {
  const script = `COMP_WORDS=(quorate "$@"); COMP_CWORD=$#; _quorate 2>/dev/null; printf '%s\\n' "\${COMPREPLY[@]}"`;
  const { code, stdout, stderr } = await runCommand("bash", ["-c", `${scripts.bash}\n${script}`, "bash", ...words]);
  expect(code, stderr).toBe(0);
  return stdout.trim().split("\n");
}

describe("quorate completion", () => {
  it("prints a script for bash, zsh and fish, and lists the supported shells for any other", async () => {
    for (const shell of ["bash", "zsh", "fish"] as const) {
      const { code, stdout } = await runCli(["completion", shell]);
      expect(code).toBe(0);
      for (const word of ["member", "--write-out", "--help"]) expect(stdout).toContain(word.replace(/^--/, ""));
      scripts[shell] = stdout;
    }
    const { code, stderr } = await runCli(["completion", "tcsh"]);
    expect([code, stderr]).toEqual([64, expect.stringContaining("bash, zsh, fish")]);
  });

  it("completes commands, subcommands, flags and fixed flag values", async () => {
    expect(await bashCompletions("mem")).toEqual(["member"]);
    expect(await bashCompletions("member", "re")).toEqual(["remove", "replace"]);
    expect(await bashCompletions("completion", "")).toEqual(["bash", "zsh", "fish"]);
    expect(await bashCompletions("get", "--print")).toEqual(["--print-value-only"]);
    expect(await bashCompletions("get", "-w", "")).toEqual(["simple", "json", "table"]);
  });

  it("completes the values that a flag has in this command", async () => {
    expect(await bashCompletions("doctor", "--role", "")).toEqual(["voter", "standby", "witness"]);
    expect(await bashCompletions("member", "add", "--role", "")).toEqual(["voter", "witness"]);
    expect(await bashCompletions("user", "add", "--role", "")).toEqual([""]);
    expect(await bashCompletions("import", "--if-exists", "")).toEqual(["fail", "skip", "overwrite"]);
    expect(await bashCompletions("import", "--format", "")).toEqual(["jsonl", "etcd", "consul"]);
    expect(await bashCompletions("-w", "")).toEqual(["simple", "json", "table"]);
  });

  it("does not mistake a flag value for a command, and offers nothing for a free-form value", async () => {
    expect(await bashCompletions("--endpoints", "member", "endp")).toEqual(["endpoint"]);
    expect(await bashCompletions("member", "--timeout", "")).toEqual([""]);
  });

  it("completes a flag value after =, which bash splits into a separate word", async () => {
    expect(await bashCompletions("get", "--write-out", "=")).toEqual(["simple", "json", "table"]);
    expect(await bashCompletions("get", "--write-out", "=", "js")).toEqual(["json"]);
    expect(await bashCompletions("--token", "=", "member", "endp")).toEqual(["endpoint"]);
  });
});
