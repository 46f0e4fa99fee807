import { execFileSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import { quorate } from "../fake-cluster.test-support.ts";

const scripts = { bash: "", zsh: "", fish: "" };

/** Returns the completions that bash offers for the last of these words. */
function offered(...words: readonly string[]): readonly string[] {
  const asked = `COMP_WORDS=(quorate "$@"); COMP_CWORD=$#; _quorate 2>/dev/null; printf '%s\\n' "\${COMPREPLY[@]}"`;
  const output = execFileSync("bash", ["-c", `${scripts.bash}\n${asked}`, "bash", ...words], {
    encoding: "utf8",
    timeout: 10_000,
  });
  return output.trim().split("\n");
}

describe("completion", () => {
  it("prints a script for bash, zsh and fish, and lists the supported shells for any other", async () => {
    for (const shell of ["bash", "zsh", "fish"] as const) {
      const { code, stdout } = await quorate(["completion", shell]);
      expect(code).toBe(0);
      for (const word of ["member", "--write-out", "--help"]) expect(stdout).toContain(word.replace(/^--/, ""));
      scripts[shell] = stdout;
    }
    const { code, stderr } = await quorate(["completion", "tcsh"]);
    expect([code, stderr]).toEqual([64, expect.stringContaining("bash, zsh, fish")]);
  });

  it("completes commands, subcommands, flags and fixed flag values", () => {
    expect(offered("mem")).toEqual(["member"]);
    expect(offered("member", "re")).toEqual(["remove", "replace"]);
    expect(offered("completion", "")).toEqual(["bash", "zsh", "fish"]);
    expect(offered("get", "--print")).toEqual(["--print-value-only"]);
    expect(offered("get", "-w", "")).toEqual(["simple", "json", "table"]);
  });

  it("does not mistake a flag value for a command, and offers nothing for a free-form value", () => {
    expect(offered("--endpoints", "member", "endp")).toEqual(["endpoint"]);
    expect(offered("member", "--timeout", "")).toEqual([""]);
  });

  it("completes a flag value after =, which bash splits into a separate word", () => {
    expect(offered("get", "--write-out", "=")).toEqual(["simple", "json", "table"]);
    expect(offered("get", "--write-out", "=", "js")).toEqual(["json"]);
    expect(offered("--token", "=", "member", "endp")).toEqual(["endpoint"]);
  });
});
