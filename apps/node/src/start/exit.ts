import { existsSync } from "node:fs";
import type { ExitCode } from "../base/exit-code.ts";

/**
 * Exits even if the disk hangs. `process.exit` waits for the thread pool, and PID 1 of a container cannot kill itself,
 * so the process is replaced with one that only exits. The kernel then ends the other threads.
 */
export function exitWithoutWaiting(code: ExitCode): never {
  // As the last listener, this runs after the log is flushed.
  process.once("exit", () => {
    if (process.platform === "win32" || !existsSync(process.execPath)) return;
    process.execve?.(process.execPath, [process.execPath, "--eval", `process.exit(${code})`], {
      ...process.env,
      NODE_OPTIONS: "",
    });
  });
  process.exit(code);
}
