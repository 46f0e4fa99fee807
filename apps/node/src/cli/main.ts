import { setTimeout as sleep } from "node:timers/promises";
import { startCommand } from "./commands/start.ts";
import { execute, createInterruptSignal, runProcessGroup } from "./execute.ts";
import { runProgram } from "./program.ts";
import { ExitCode } from "../base/exit-code.ts";

/** Runs the command line of this process and sets its exit code. */
export async function main(): Promise<void> {
  const unread = new AbortController();
  handleWriteErrors(process.stdout, () => unread.abort());
  handleWriteErrors(process.stderr);
  const exitCode = await runProgram(
    {
      argv: process.argv.slice(2),
      env: process.env,
      stdin: process.stdin,
      stdout: process.stdout,
      stderr: process.stderr,
      now: () => performance.now(),
      execute,
      runTo: runProcessGroup,
      interruption: createInterruptSignal,
      pause: sleep,
      stdoutClosed: unread.signal,
      // Imported lazily, because help and usage errors need no client.
      connect: async (options) => (await import("@quorate/client")).connect(options),
    },
    startCommand(),
  );
  if (exitCode !== 0) process.exitCode = exitCode;
}

/**
 * Handles write errors on stdout or stderr. A closed pipe, as in `quorate … | head`, is not an error and only calls
 * `onClosed`. Any other error sets the exit code, but never stops a node.
 */
export function handleWriteErrors(stream: NodeJS.WriteStream, onClosed?: () => void): void {
  stream.on("error", (error: NodeJS.ErrnoException) => {
    if (error.code === "EPIPE") return onClosed?.();
    process.exitCode = ExitCode.error;
    if (stream === process.stdout) process.stderr.write(`quorate: cannot write to standard output: ${error.message}\n`);
  });
}
