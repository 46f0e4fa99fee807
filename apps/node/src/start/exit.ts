import { existsSync } from "node:fs";
import type { ExitCode } from "../base/exit-code.ts";
import { flushLog } from "../base/log.ts";

/**
 * Exits even if the disk hangs. `process.exit` waits for the thread pool, and PID 1 of a container cannot kill itself,
 * so the process is replaced with one that only exits. The kernel then ends the other threads, unless one is in
 * uninterruptible I/O, which no signal ends either.
 */
export async function exitWithoutWaiting(code: ExitCode): Promise<never> {
  await flushLog();
  // The other listeners run first.
  process.once("exit", () => {
    if (process.platform === "win32" || !existsSync(process.execPath)) return;
    process.execve?.(process.execPath, [process.execPath, "--eval", `process.exit(${code})`], {
      ...process.env,
      NODE_OPTIONS: "",
    });
  });
  process.exit(code);
}
