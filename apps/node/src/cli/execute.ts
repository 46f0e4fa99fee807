import { constants } from "node:os";
import { escapeLines } from "@quorate/primitives";
import { spawnChild } from "../base/spawn.ts";
import { ProcessGroup } from "./process-group.ts";
import { handleSignals, killOnParentExit } from "./supervision.ts";

/** The shell's exit codes for a missing program, and for one killed by a signal (plus the signal number). */
const notFound = 127;
const signalled = 128;

/**
 * Runs a program on this terminal until it exits. Resolves with a description of its failure, such as "exited with code
 * 3", or with undefined on success. If this process is terminated meanwhile, it terminates the program first.
 */
export function execute(
  [program = "", ...rest]: readonly string[],
  variables: Readonly<Record<string, string>>,
  input: Uint8Array,
): Promise<string | undefined> {
  return new Promise((resolve) => {
    const child = spawnChild(program, rest, {
      env: { ...process.env, ...variables },
      stdio: ["pipe", "inherit", "inherit"],
    });
    let received: NodeJS.Signals | undefined;
    const terminate = (name: NodeJS.Signals): void => {
      if (received !== undefined) return;
      received = name;
      child.kill("SIGTERM");
      setTimeout(() => child.kill("SIGKILL"), graceMsDefault);
    };
    const stopHandling = handleSignals({ SIGTERM: terminate, SIGHUP: terminate });
    child.once("error", (error) => resolve(`could not be started: ${error.message}`));
    child.once("close", (code, signal) => {
      stopHandling();
      if (received !== undefined) process.kill(process.pid, received);
      else if (code === 0) resolve(undefined);
      else resolve(code === null ? `was killed by ${signal}` : `exited with code ${code}`);
    });
    // The program may exit without reading its input.
    child.stdin?.on("error", () => undefined);
    child.stdin?.end(input);
  });
}

/** The grace period between SIGTERM and SIGKILL. */
const graceMsDefault = 5_000;

export interface RunOptions {
  /** Ends the program: SIGTERM, then SIGKILL after the grace period. */
  readonly end: AbortSignal;
  /** Aborted on Ctrl-C. The program receives SIGINT and may ignore it. */
  readonly interrupt: AbortSignal;
  /** Keeps the program in this process group, so that it can open `/dev/tty`. Its children are not signalled or awaited. */
  readonly isForeground: boolean;
  readonly graceMs?: number;
}

/**
 * Runs a program in a process group of its own until the whole group has exited. Resolves with the program's exit code, as a
 * shell would report it.
 */
export async function runProcessGroup(
  [program = "", ...rest]: readonly string[],
  variables: Readonly<Record<string, string>>,
  { end, interrupt, isForeground, graceMs = graceMsDefault }: RunOptions,
): Promise<number> {
  const detached = !isForeground && process.platform !== "win32";
  const child = spawnChild(program, rest, { env: { ...process.env, ...variables }, stdio: "inherit", detached });
  const exited = new Promise<number>((resolve) => {
    child.once("close", (code, by) => resolve(code ?? exitCodeOfSignal(by)));
    child.on("error", (error) => {
      process.stderr.write(escapeLines(`quorate: cannot run ${program}: ${error.message}\n`));
      if (child.pid === undefined) resolve(notFound);
    });
  });
  const group = detached && child.pid !== undefined ? new ProcessGroup(child.pid) : undefined;
  const unbind = group?.bindToThisProcess() ?? (child.pid === undefined ? undefined : killOnParentExit(child.pid));
  const sendSignal = (name: NodeJS.Signals): boolean => (group === undefined ? child.kill(name) : group.signal(name));
  let killing: NodeJS.Timeout | undefined;
  const terminate = (): void => {
    if (killing !== undefined) return;
    sendSignal("SIGTERM");
    killing = setTimeout(() => sendSignal("SIGKILL"), graceMs);
  };
  const over = new AbortController();
  const onAbort = (signal: AbortSignal, action: () => void): void => {
    if (signal.aborted) action();
    else signal.addEventListener("abort", action, { signal: over.signal });
  };
  onAbort(end, terminate);
  // A foreground program has already received SIGINT from the terminal.
  onAbort(interrupt, () => void group?.signal("SIGINT"));
  // The default action of a signal, also of a repeated one, would end this process before the program has cleaned up.
  const stopHandling = handleSignals({
    SIGTERM: terminate,
    SIGHUP: terminate,
    SIGQUIT: terminate,
    // The first SIGINT arrives through `interrupt`, so only later ones are forwarded here.
    SIGINT: () => interrupt.aborted && group?.signal("SIGINT"),
    SIGUSR1: (name) => child.kill(name),
    SIGUSR2: (name) => child.kill(name),
  });
  const code = await exited;
  // The background jobs of a script ignore SIGINT, so they are terminated instead.
  if (group !== undefined) onAbort(interrupt, terminate);
  await group?.waitForExit();
  stopHandling();
  over.abort();
  clearTimeout(killing);
  unbind?.();
  return code;
}

/** The exit code that a shell reports for a program killed by this signal. */
export function exitCodeOfSignal(name: unknown): number {
  return signalled + (constants.signals[name as NodeJS.Signals] ?? 0);
}

/**
 * Returns a signal that is aborted, with the signal's name, on SIGINT, SIGTERM or SIGHUP. The first such signal no
 * longer ends the process, so the caller must stop.
 */
export function createInterruptSignal(): AbortSignal {
  const interrupted = new AbortController();
  for (const name of ["SIGINT", "SIGTERM", "SIGHUP"] as const) process.once(name, () => interrupted.abort(name));
  return interrupted.signal;
}
