import { ExitCode } from "../base/exit-code.ts";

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
