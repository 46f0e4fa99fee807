import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { hangMs } from "@quorate/harness/wait";
import { describe, expect, it, onTestFinished } from "vitest";
import { type RunResult, run } from "./run.ts";
import { root } from "./workspace.ts";

const upToDate = "Scope: all 16 workspace projects\nLockfile is up to date, resolution step is skipped\n";

/** Runs the setup with a fake `npx` that prints this output and exits with this code. */
async function runSetup(output: string, code: number, ...script: readonly string[]): Promise<RunResult> {
  const folder = mkdtempSync(join(tmpdir(), "quorate-setup-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, "npx"), `#!/bin/sh\ncat <<'END'\n${output}END\nexit ${code}\n`, { mode: 0o755 });
  const env = { PATH: `${folder}:${process.env["PATH"] ?? ""}` };
  return run(process.execPath, [join(root, "tools/launch.ts"), "--build", ...script], { deadlineMs: hangMs, env });
}

describe("the setup script", () => {
  it("prints nothing if everything is up to date", async () => {
    expect(await runSetup(`${upToDate}@quorate/synod:build: cache hit, replaying logs 2b\n`, 0)).toEqual({
      code: 0,
      output: "",
      stdout: "",
    });
  });

  it.each(["Packages: +595\n", "@quorate/synod:build: cache miss, executing 2b\n"])(
    "prints its entire log if it installs or builds something: %s",
    async (work) => {
      expect(await runSetup(`${upToDate}${work}done\n`, 0)).toEqual({
        code: 0,
        output: `${upToDate}${work}done\n`,
        stdout: "",
      });
    },
  );

  it("prints its log if it fails, and does not run the script", async () => {
    expect(await runSetup(upToDate, 3, "missing.ts")).toEqual({ code: 3, output: upToDate, stdout: "" });
  });
});
