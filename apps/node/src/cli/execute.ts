import { spawn } from "node:child_process";
import { constants } from "node:os";
import { ProcessGroup } from "./process-group.ts";
import { handleSignals, killOnDeath } from "./supervision.ts";

/** The exit codes of a shell for a program that is not there, and for one that a signal ended, plus its number. */
const notFound = 127;
const signalled = 128;

/**
 * Runs a program to its end, on this terminal. Resolves with what is wrong, such as "ended with 3", or with nothing if it
 * ended well. If this process is terminated meanwhile, it ends the program first.
 */
export function execute(
  [program = "", ...rest]: readonly string[],
  variables: Readonly<Record<string, string>>,
  input: Uint8Array,
): Promise<string | undefined> {
  return new Promise((resolve) => {
    const child = spawn(program, rest, {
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
    child.once("error", (error) => resolve(`cannot be run: ${error.message}`));
    child.once("close", (code, signal) => {
      stopHandling();
      if (received !== undefined) process.kill(process.pid, received);
      else if (code === 0) resolve(undefined);
      else resolve(code === null ? `was ended by ${signal}` : `ended with ${code}`);
    });
    // It need not read.
    child.stdin.on("error", () => undefined);
    child.stdin.end(input);
  });
}

/** How long a program may take to end once it is asked to. */
const graceMsDefault = 5_000;

export interface RunOptions {
  /** Ends the program: SIGTERM, then SIGKILL after the grace period. */
  readonly end: AbortSignal;
  /** Ctrl-C: the program gets SIGINT and decides for itself. */
  readonly interrupt: AbortSignal;
  /** Keeps the program in this process group, so that it can open `/dev/tty`. Its children are not signalled or awaited. */
  readonly isForeground: boolean;
  readonly graceMs?: number;
}

/**
 * Runs a program in a process group of its own until the whole group has exited. Resolves with the program's exit code, as a
 * shell would report it.
 */
export async function runTo(
  [program = "", ...rest]: readonly string[],
  variables: Readonly<Record<string, string>>,
  { end, interrupt, isForeground, graceMs = graceMsDefault }: RunOptions,
): Promise<number> {
  const detached = !isForeground && process.platform !== "win32";
  const child = spawn(program, rest, { env: { ...process.env, ...variables }, stdio: "inherit", detached });
  const exited = new Promise<number>((resolve) => {
    child.once("close", (code, by) => resolve(code ?? exitCodeOfSignal(by)));
    child.on("error", (error) => {
      process.stderr.write(`quorate: ${program} cannot be run: ${error.message}\n`);
      if (child.pid === undefined) resolve(notFound);
    });
  });
  const group = detached && child.pid !== undefined ? new ProcessGroup(child.pid) : undefined;
  const untie = group?.tie() ?? (child.pid === undefined ? undefined : killOnDeath(child.pid));
  const send = (name: NodeJS.Signals): boolean => (group === undefined ? child.kill(name) : group.signal(name));
  let killing: NodeJS.Timeout | undefined;
  const terminate = (): void => {
    if (killing !== undefined) return;
    send("SIGTERM");
    killing = setTimeout(() => send("SIGKILL"), graceMs);
  };
  const over = new AbortController();
  const on = (signal: AbortSignal, act: () => void): void => {
    if (signal.aborted) act();
    else signal.addEventListener("abort", act, { signal: over.signal });
  };
  on(end, terminate);
  // In the foreground the terminal has already sent it.
  on(interrupt, () => void group?.signal("SIGINT"));
  // The default action of a signal, also of a repeated one, would end this process before the program has cleaned up.
  const stopHandling = handleSignals({
    SIGTERM: terminate,
    SIGHUP: terminate,
    SIGQUIT: terminate,
    // The first one arrives through `interrupt`.
    SIGINT: () => interrupt.aborted && group?.signal("SIGINT"),
    SIGUSR1: (name) => child.kill(name),
    SIGUSR2: (name) => child.kill(name),
  });
  const code = await exited;
  // The background jobs of a script ignore SIGINT.
  if (group !== undefined) on(interrupt, terminate);
  await group?.exited();
  stopHandling();
  over.abort();
  clearTimeout(killing);
  untie?.();
  return code;
}

/** What a shell says of a program that this signal has ended. */
export function exitCodeOfSignal(name: unknown): number {
  return signalled + (constants.signals[name as NodeJS.Signals] ?? 0);
}

/** Aborted, with the name of the signal, when somebody wants this process to end; nothing else ends it then but the verb that listens. */
export function interruption(): AbortSignal {
  const interrupted = new AbortController();
  for (const name of ["SIGINT", "SIGTERM", "SIGHUP"] as const) process.once(name, () => interrupted.abort(name));
  return interrupted.signal;
}
