import { spawn } from "node:child_process";
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { resolveCliScript } from "@quorate/harness";
import { withTimeout } from "@quorate/harness/wait";
import { recordText } from "./cli.ts";

/** A running shell command that was entered verbatim. */
export interface TypedCommand {
  /** Returns the output written to stdout so far. */
  stdout(): string;
  stderr(): string;
  readonly ended: Promise<number | null>;
  /** Sends SIGTERM and waits for the exit. */
  stop(): Promise<number | null>;
}

const STOP_MS = 15_000;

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
  const child = spawn("bash", ["-c", `exec ${line}`], { env: { PATH: path }, stdio: ["ignore", "pipe", "pipe"] });
  const [stdout, stderr] = [recordText(child.stdout), recordText(child.stderr)];
  const ended = new Promise<number | null>((resolve) => {
    child.once("close", (code) => resolve(code));
    child.once("error", () => resolve(null));
  });
  const kill = (): void => void child.kill("SIGKILL");
  process.once("exit", kill);
  void ended.then(() => process.off("exit", kill));
  return {
    stdout,
    stderr,
    ended,
    stop() {
      child.kill("SIGTERM");
      return withTimeout(`"${line}" to stop`, STOP_MS, ended);
    },
  };
}
