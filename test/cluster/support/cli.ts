import { spawn } from "node:child_process";
import type { Readable } from "node:stream";
import { resolveCliScript } from "@quorate/harness";

/** The exit code and output of a command. */
export interface CommandResult {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** The input, working directory and environment of a command. */
export interface CommandOptions {
  readonly input?: string | Uint8Array;
  readonly cwd?: string;
  readonly env?: Readonly<Record<string, string>>;
}

const COMMAND_MS = 30_000;

/** Runs `quorate` to completion. */
export function quorate(args: readonly string[], options: CommandOptions = {}): Promise<CommandResult> {
  return runCommand(process.execPath, [resolveCliScript(), ...args], options);
}

/** Runs a command to completion. After 30 s it is killed, and its exit code is null. */
export function runCommand(
  program: string,
  args: readonly string[],
  { input = "", cwd, env }: CommandOptions = {},
): Promise<CommandResult> {
  const { promise, resolve, reject } = Promise.withResolvers<CommandResult>();
  const own = Object.entries(process.env).filter(([name]) => !name.startsWith("QUORATE_") && name !== "NODE_OPTIONS");
  const child = spawn(program, args, { cwd, env: { ...Object.fromEntries(own), ...env }, timeout: COMMAND_MS });
  const [stdout, stderr] = [recordText(child.stdout), recordText(child.stderr)];
  child.stdin.on("error", () => undefined);
  child.stdin.end(input);
  child.on("error", reject);
  child.on("close", (code) => resolve({ code, stdout: stdout(), stderr: stderr() }));
  return promise;
}

/** Returns a function that returns the text which a stream has delivered so far. */
export function recordText(stream: Readable): () => string {
  let text = "";
  stream.setEncoding("utf8").on("data", (chunk: string) => (text += chunk));
  return () => text;
}
