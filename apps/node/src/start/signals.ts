import { isatty } from "node:tty";
import { tryReadFile } from "../base/try.ts";

/** The signals that stop a node. SIGHUP does so only if the node runs in a terminal. */
const stopSignals: readonly NodeJS.Signals[] = [0, 1, 2].some(isatty)
  ? ["SIGTERM", "SIGINT", "SIGHUP"]
  : ["SIGTERM", "SIGINT"];

/**
 * Installs handlers as early as possible, because the kernel ignores unhandled signals for PID 1 of a container.
 * Nothing is open yet, so the process exits immediately. Node.js resets the disposition that `nohup` set, so SIGHUP is
 * ignored here unless the node runs in a terminal.
 */
export function listenForSignals(): void {
  if (hasMissedSignal()) exitImmediately();
  for (const signal of stopSignals) process.on(signal, exitImmediately);
  process.on("SIGHUP", ignore);
}

/** Replaces the initial handlers of the stop signals with `listener`. */
export function onStopSignal(listener: (signal: NodeJS.Signals) => void): void {
  for (const signal of stopSignals) process.on(signal, listener).off(signal, exitImmediately);
  process.on("SIGHUP", ignore);
}

/** Calls `listener` on SIGHUP, unless the node runs in a terminal, where SIGHUP means that the terminal has closed. */
export function onReloadSignal(listener: () => void): void {
  if (!stopSignals.includes("SIGHUP")) process.on("SIGHUP", listener);
}

/** Restores the default action of the stop signals, which terminates the process. */
export function restoreDefaultSignals(): void {
  for (const signal of stopSignals) process.removeAllListeners(signal);
}

function ignore(): void {}

function exitImmediately(): void {
  process.exit(0);
}

const sigint = 2;
const sigterm = 15;

/** Flags that run other code first, which may change the signal handlers. */
const preloads = /(^|\s)(-r|--require|--import|--(experimental-)?loader)\b/;

/**
 * Whether a stop signal arrived while Node.js was starting. PID 1 of a container survives it: Node.js removes its
 * handler and raises the signal again, and the kernel ignores it. The missing handler is the only trace. Call this
 * before installing any signal handler.
 */
function hasMissedSignal(): boolean {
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
