import { setImmediate as turn } from "node:timers/promises";
import { restoreDefaultSignals } from "../signals.ts";

const descriptorPath = /\/(dev|proc\/self)\/fd\/([3-9]|\d\d)/;

/** Whether {@link replaceProcess} is supported, and would close neither an IPC channel nor a file in the settings. */
export function canReplaceProcess(): boolean {
  const isAllowed = process.permission === undefined || process.permission.has("child");
  // Where `execve` is unsupported, the function can exist but throws.
  if (process.execve === undefined || process.platform === "win32" || !isAllowed) return false;
  const variables = Object.entries(process.env).filter(([name]) => /^(QUORATE|ETCD)_/.test(name));
  return process.channel === undefined && !descriptorPath.test([...process.argv, ...variables].join());
}

/**
 * Re-executes Node.js with these arguments, keeping the PID, environment and standard streams, but no other
 * descriptor. A pending stop signal is handled first, and a later one terminates either process. Only PID 1 of a
 * container, for which the kernel ignores unhandled signals, can miss one in between.
 */
export async function replaceProcess(args: readonly string[]): Promise<void> {
  await turn();
  restoreDefaultSignals();
  process.execve?.(process.execPath, [process.execPath, ...args], process.env);
}
