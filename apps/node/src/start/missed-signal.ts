import { tryReadFile } from "../base/try.ts";

const sigint = 2;
const sigterm = 15;

/** Flags that run other code first, which may change the signal handlers. */
const preloads = /(^|\s)(-r|--require|--import|--(experimental-)?loader)\b/;

/**
 * Whether a stop signal arrived while Node.js was starting. PID 1 of a container survives it: Node.js removes its
 * handler and raises the signal again, and the kernel ignores it. The missing handler is the only trace. Call this
 * before installing any signal handler.
 */
export function hasMissedSignal(): boolean {
  if (process.pid !== 1 || preloads.test(`${process.execArgv.join(" ")} ${process.env["NODE_OPTIONS"] ?? ""}`))
    return false;
  const caught = caughtSignals();
  return caught !== undefined && [sigint, sigterm].some((signal) => (caught & (1n << BigInt(signal - 1))) === 0n);
}

/** The bit mask of signals that this process handles; undefined if the system does not report it. */
function caughtSignals(): bigint | undefined {
  const [, caught] = /^SigCgt:\s*([\da-f]+)$/m.exec(tryReadFile("/proc/self/status") ?? "") ?? [];
  return caught === undefined ? undefined : BigInt(`0x${caught}`);
}
