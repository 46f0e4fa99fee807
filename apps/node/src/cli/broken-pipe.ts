import { ExitCode } from "../base/exit-code.ts";

/**
 * `quorate … | head` closes the pipe early, which is no error of ours, and `onGone` hears of it; a full disk is one, and ends
 * no node.
 */
export function outliveItsReader(stream: NodeJS.WriteStream, onGone?: () => void): void {
  stream.on("error", (error: NodeJS.ErrnoException) => {
    if (error.code === "EPIPE") return onGone?.();
    process.exitCode = ExitCode.error;
    if (stream === process.stdout) process.stderr.write(`quorate: the output cannot be written: ${error.message}\n`);
  });
}
