import { setImmediate as turn } from "node:timers/promises";
import { restoreDefaultSignals } from "../signals.ts";

/**
 * Re-executes Node.js with these arguments, keeping the PID, environment and descriptors. Throws where that is
 * unsupported. A pending stop signal is handled first, and a later one terminates either process. Only PID 1 of a
 * container, for which the kernel ignores unhandled signals, can miss one in between.
 */
export async function replaceProcess(args: readonly string[]): Promise<void> {
  await turn();
  restoreDefaultSignals();
  process.execve?.(process.execPath, [process.execPath, ...args], process.env);
}
