import type { ChildProcess, SpawnOptions } from "node:child_process";
import { constants } from "node:os";
import { escapeLines } from "@quorate/primitives";
import { spawnChild } from "../base/spawn.ts";
import { Job, pollWhile } from "./job.ts";
import { enforceDeadline, handleSignals } from "./supervision.ts";

/** The shell's exit codes for a missing program, and for one killed by a signal (plus the signal number). */
const notFound = 127;
const signalled = 128;

/** The grace period between SIGTERM and SIGKILL. */
const graceMsDefault = 5_000;

/** Environment variables to add. Undefined removes one. */
type Variables = Readonly<Record<string, string | undefined>>;

/** The job is undefined if the program could not be started. */
function startJob(
  [program = "", ...rest]: readonly string[],
  variables: Variables,
  options: SpawnOptions,
): { readonly child: ChildProcess; readonly job: Job | undefined } {
  const marker = `QUORATE_JOB_${crypto.randomUUID().replaceAll("-", "")}`;
  const child = spawnChild(program, rest, { ...options, env: { ...process.env, ...variables, [marker]: "1" } });
  return { child, job: child.pid === undefined ? undefined : Job.of(child.pid, options.detached === true, marker) };
}

/** Sends SIGTERM, then SIGKILL after the grace period. Resolves when no process is left. */
async function terminateJob(job: Job | undefined, graceMs: number): Promise<void> {
  if (job === undefined) return;
  job.signal("SIGTERM");
  const killing = setTimeout(() => void job.kill(), graceMs);
  await pollWhile(() => job.signal(0));
  clearTimeout(killing);
}

/**
 * Runs a program on this terminal until it exits. Resolves with a description of its failure, such as "exited with code
 * 3", or with undefined on success. If this process is terminated meanwhile, it first terminates the program and its
 * descendants.
 */
export function execute(
  program: readonly string[],
  variables: Variables,
  input: Uint8Array,
): Promise<string | undefined> {
  return new Promise((resolve) => {
    const { child, job } = startJob(program, variables, { stdio: ["pipe", "inherit", "inherit"] });
    let ending: Promise<void> | undefined;
    const terminate = (name: NodeJS.Signals): void => {
      ending ??= terminateJob(job, graceMsDefault).then(() => {
        stopHandling();
        process.kill(process.pid, name);
      });
    };
    const stopHandling = handleSignals({ SIGTERM: terminate, SIGHUP: terminate });
    child.once("error", (error) => resolve(`could not be started: ${error.message}`));
    child.once("close", (code, signal) => {
      if (ending !== undefined) return;
      stopHandling();
      if (code === 0) resolve(undefined);
      else resolve(code === null ? `was killed by ${signal}` : `exited with code ${code}`);
    });
    // The program may exit without reading its input.
    child.stdin?.on("error", () => undefined);
    child.stdin?.end(input);
  });
}

export interface RunOptions {
  /** Ends the program: SIGTERM, then SIGKILL after the grace period. */
  readonly end: AbortSignal;
  /** Aborted on Ctrl-C. The program receives SIGINT and may ignore it. */
  readonly interrupt: AbortSignal;
  /** How much longer the program may run, which can grow. At zero it is killed, whatever remains of the grace period. */
  readonly timeLeftMs: () => number;
  /** Keeps the program in this process group, so that it can open `/dev/tty`. */
  readonly isForeground: boolean;
  readonly graceMs?: number;
}

/**
 * Runs a program until it and its descendants have exited. A daemon may outlive the program, unless that is ended.
 * Resolves with the program's exit code, as a shell would report it.
 */
export async function runProcessGroup(
  program: readonly string[],
  variables: Variables,
  { end, interrupt, timeLeftMs, isForeground, graceMs = graceMsDefault }: RunOptions,
): Promise<number> {
  const detached = !isForeground && process.platform !== "win32";
  const { child, job } = startJob(program, variables, { stdio: "inherit", detached });
  const exited = new Promise<number>((resolve) => {
    child.once("close", (code, by) => resolve(code ?? exitCodeOfSignal(by)));
    child.on("error", (error) => {
      process.stderr.write(escapeLines(`quorate: cannot run ${program[0]}: ${error.message}\n`));
      if (job === undefined) resolve(notFound);
    });
  });
  if (job === undefined) return await exited;
  const stopEnforcing = enforceDeadline(job, timeLeftMs);
  let ending: Promise<void> | undefined;
  const terminate = (): void => void (ending ??= terminateJob(job, graceMs));
  // A foreground program gets the terminal's signals directly.
  const forward = (name: NodeJS.Signals): boolean => detached && job.signal(name);
  const over = new AbortController();
  const onAbort = (signal: AbortSignal, action: () => void): void => {
    if (signal.aborted) action();
    else signal.addEventListener("abort", action, { signal: over.signal });
  };
  onAbort(end, terminate);
  onAbort(interrupt, () => forward("SIGINT"));
  // The default action of a signal, also of a repeated one, would end this process before the program has cleaned up.
  const stopHandling = handleSignals({
    SIGTERM: terminate,
    SIGHUP: terminate,
    SIGQUIT: terminate,
    // The first SIGINT arrives through `interrupt`, so only later ones are forwarded here.
    SIGINT: () => interrupt.aborted && forward("SIGINT"),
    SIGUSR1: (name) => child.kill(name),
    SIGUSR2: (name) => child.kill(name),
    SIGTSTP: () => {
      forward("SIGSTOP");
      process.kill(process.pid, "SIGSTOP");
    },
    // After a system sleep, the deadline can pass without the watchdog noticing.
    SIGCONT: () => timeLeftMs() > 0 && forward("SIGCONT"),
    SIGWINCH: forward,
  });
  const code = await exited;
  // The background jobs of a script ignore SIGINT, so they are terminated instead.
  onAbort(interrupt, terminate);
  await pollWhile(() => job.isWorking());
  await ending;
  stopHandling();
  over.abort();
  stopEnforcing();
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
