import { isatty } from "node:tty";
import { hasMissedSignal } from "./missed-signal.ts";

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
