import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { type ManagedProcess, resolveCliScript, spawnProcess } from "@quorate/harness";

/** A running shell command that was entered verbatim. */
interface TypedCommand extends Omit<ManagedProcess, "stop"> {
  readonly ended: Promise<number | null>;
  /** Sends SIGTERM and waits for the exit. */
  stop(): Promise<number | null>;
}

/** Opens a shell in which `quorate` runs this project's CLI. The wrapper script is written to `directory`. */
export async function openShell(directory: string): Promise<{ type(line: string): TypedCommand }> {
  const bin = join(directory, "bin");
  await mkdir(bin, { recursive: true });
  const quoted = [process.execPath, resolveCliScript()].map((word) => `'${word}'`).join(" ");
  await writeFile(join(bin, "quorate"), `#!/bin/sh\nexec ${quoted} "$@"\n`, { mode: 0o755 });
  return { type: (line) => startCommand(line, `${bin}:${process.env["PATH"] ?? ""}`) };
}

function startCommand(line: string, path: string): TypedCommand {
  // `exec` replaces the shell with the command, so that signals reach the command.
  const command = spawnProcess("bash", ["-c", `exec ${line}`], { name: line, env: { PATH: path }, inheritEnv: false });
  return { ...command, ended: command.exited.then(({ code }) => code), stop: async () => (await command.stop()).code };
}
