import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { type ManagedProcess, resolveCliScript, spawnProcess } from "@quorate/harness";

/** Opens a shell in which `quorate` runs this project's CLI. The wrapper script is written to `directory`. */
export async function openShell(directory: string): Promise<{ type(line: string): ManagedProcess }> {
  const bin = join(directory, "bin");
  await mkdir(bin, { recursive: true });
  const quoted = [process.execPath, resolveCliScript()].map((word) => `'${word}'`).join(" ");
  await writeFile(join(bin, "quorate"), `#!/bin/sh\nexec ${quoted} "$@"\n`, { mode: 0o755 });
  const env = { PATH: `${bin}:${process.env["PATH"] ?? ""}` };
  // `exec` replaces the shell with the command, so that signals reach the command.
  return { type: (line) => spawnProcess("bash", ["-c", `exec ${line}`], { name: line, env, inheritEnv: false }) };
}
