import { execFileSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import { runCli } from "../fake-cluster.test-support.ts";

const scripts = { bash: "", zsh: "", fish: "" };

/** Returns the completions that bash offers for the last of these words. */
function bashCompletions(...words: readonly string[]): readonly string[] {
  const script = `COMP_WORDS=(quorate "$@"); COMP_CWORD=$#; _quorate 2>/dev/null; printf '%s\\n' "\${COMPREPLY[@]}"`;
  const output = execFileSync("bash", ["-c", `${scripts.bash}\n${script}`, "bash", ...words], {
    encoding: "utf8",
    timeout: 10_000,
  });
  return output.trim().split("\n");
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

  it("completes commands, subcommands, flags and fixed flag values", () => {
    expect(bashCompletions("mem")).toEqual(["member"]);
    expect(bashCompletions("member", "re")).toEqual(["remove", "replace"]);
    expect(bashCompletions("completion", "")).toEqual(["bash", "zsh", "fish"]);
    expect(bashCompletions("get", "--print")).toEqual(["--print-value-only"]);
    expect(bashCompletions("get", "-w", "")).toEqual(["simple", "json", "table"]);
  });

  it("does not mistake a flag value for a command, and offers nothing for a free-form value", () => {
    expect(bashCompletions("--endpoints", "member", "endp")).toEqual(["endpoint"]);
    expect(bashCompletions("member", "--timeout", "")).toEqual([""]);
  });

  it("completes a flag value after =, which bash splits into a separate word", () => {
    expect(bashCompletions("get", "--write-out", "=")).toEqual(["simple", "json", "table"]);
    expect(bashCompletions("get", "--write-out", "=", "js")).toEqual(["json"]);
    expect(bashCompletions("--token", "=", "member", "endp")).toEqual(["endpoint"]);
  });
});
