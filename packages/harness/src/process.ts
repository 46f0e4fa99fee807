import { type ChildProcess, type SpawnOptions, spawn } from "node:child_process";
import { basename } from "node:path";
import { atExit } from "./cleanup.ts";
import { hangMs, withTimeout } from "./wait.ts";

/** How a process ended: with a code, or by a signal. */
export interface Exit {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
}

export interface ProcessOptions extends Pick<SpawnOptions, "cwd" | "stdio" | "uid" | "gid"> {
  /** The name in error messages. Default: that of the program. */
  readonly name?: string;
  /** A wrapper command that execs the program, such as `nsenter` with its flags. */
  readonly by?: readonly string[];
  /** Added to the inherited environment, which excludes `QUORATE_*`, `ETCD_*` and `NODE_OPTIONS`. */
  readonly env?: Readonly<NodeJS.ProcessEnv> | undefined;
  /** If false, `env` is the whole environment. */
  readonly inheritEnv?: boolean;
  /** The standard input. */
  readonly input?: string | Uint8Array;
  /** Starts a process group, as a terminal does. Signals then go to the whole group. */
  readonly detached?: boolean;
  /** How many of the most recent characters of each stream are kept, at least. Default: a million. */
  readonly keptCharacters?: number;
}

/** A child process, which is killed at the latest when this process exits. */
export interface ManagedProcess {
  readonly name: string;
  readonly child: ChildProcess;
  readonly pid: number | undefined;
  /** Resolves when the process has ended and all its output has been read. */
  readonly exited: Promise<Exit>;
  running(): boolean;
  paused(): boolean;
  stdout(): string;
  stderr(): string;
  /** Both streams, in order of arrival. */
  output(): string;
  /** The lines of both streams. */
  logs(): readonly string[];
  /** Waits until either stream matches. Rejects with the last log lines if the process ends first or hangs. */
  waitFor(pattern: RegExp, withinMs?: number): Promise<RegExpExecArray>;
  /** Like `exited`, but rejects with the last log lines if the process hangs. */
  waitForExit(withinMs?: number): Promise<Exit>;
  /** Sends a signal, by default SIGKILL, and waits for the exit. */
  kill(signal?: NodeJS.Signals): Promise<Exit>;
  /** Sends SIGTERM, resumes the process if it is paused, and sends SIGKILL if it hangs. */
  stop(): Promise<Exit>;
  /** Sends SIGSTOP. */
  pause(): void;
  /** Sends SIGCONT. */
  resume(): void;
}

/** Starts a program. If it cannot be started, it counts as exited and the reason is in its `stderr`. */
export function spawnProcess(program: string, args: readonly string[], options: ProcessOptions = {}): ManagedProcess {
  const { name = basename(program), input, cwd, uid, gid, detached = false, inheritEnv = true } = options;
  const { stdio = [input === undefined ? "ignore" : "pipe", "pipe", "pipe"] } = options;
  const env = { ...(inheritEnv ? inheritedEnv() : {}), ...options.env };
  const [command = program, ...rest] = [...(options.by ?? []), program, ...args];
  const child = spawn(command, rest, { cwd, env, stdio, detached, uid, gid });
  // A program may exit without reading its input.
  if (input !== undefined) child.stdin?.on("error", () => undefined).end(input);
  const { text, match } = recordOutput(child, options.keptCharacters ?? 1_000_000);
  const logs = (): string[] => text.output.match(/[^\n]+/g) ?? [];
  let [isPaused, isClosed] = [false, false];
  const send = (signal: NodeJS.Signals): void => {
    if (isClosed || child.pid === undefined) return;
    if (signal === "SIGSTOP" || signal === "SIGCONT") isPaused = signal === "SIGSTOP";
    if (detached) signalGroup(child.pid, signal);
    else child.kill(signal);
  };
  const cancelCleanup = atExit(() => send("SIGKILL"));
  child.once("close", cancelCleanup).once("close", () => (isClosed = true));
  const exited = new Promise<Exit>((resolve) => child.once("close", (code, signal) => resolve({ code, signal })));
  const wait = <Value>(what: string, withinMs: number, promise: Promise<Value>): Promise<Value> =>
    withTimeout(`${name} to ${what}`, withinMs, promise).catch((error: unknown) => {
      (error as Error).message += formatLastLogLines(logs());
      throw error;
    });
  const kill = (signal: NodeJS.Signals = "SIGKILL"): Promise<Exit> => {
    send(signal);
    return wait(`exit after ${signal}`, hangMs, exited);
  };
  return {
    name,
    child,
    pid: child.pid,
    exited,
    running: () => child.exitCode === null && child.signalCode === null && child.pid !== undefined,
    paused: () => isPaused,
    stdout: () => text.stdout,
    stderr: () => text.stderr,
    output: () => text.output,
    logs,
    waitFor(pattern, withinMs = hangMs) {
      const ended = exited.then((exit) => {
        throw new Error(`${name} exited before it printed ${pattern} (${formatExit(exit)})`);
      });
      return wait(`print ${pattern}`, withinMs, Promise.race([match(pattern), ended]));
    },
    waitForExit: (withinMs = hangMs) => wait("exit", withinMs, exited),
    kill,
    stop() {
      send("SIGCONT");
      return kill("SIGTERM").catch(() => kill());
    },
    pause: () => send("SIGSTOP"),
    resume: () => send("SIGCONT"),
  };
}

/** The exit code and output of a command. */
export interface CommandResult {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

export interface CommandOptions extends ProcessOptions {
  /** Default: {@link hangMs}. */
  readonly timeoutMs?: number;
}

/** Runs a program to completion, whatever its exit code. Rejects if it cannot be started or times out. */
export async function runCommand(
  program: string,
  args: readonly string[],
  options: CommandOptions = {},
): Promise<CommandResult> {
  const command = spawnProcess(program, args, { input: "", keptCharacters: Infinity, ...options });
  const { code } = await killOnFailure(command, command.waitForExit(options.timeoutMs));
  if (command.pid === undefined) throw new Error(command.stderr());
  return { code, stdout: command.stdout(), stderr: command.stderr() };
}

/** Awaits a step of a process, and kills the process if the step fails. */
export async function killOnFailure<Value>(started: ManagedProcess, step: Promise<Value>): Promise<Value> {
  try {
    return await step;
  } catch (error) {
    await started.kill();
    throw error;
  }
}

/** Formats the last log lines as the suffix of an error message. */
export function formatLastLogLines(logs: readonly string[]): string {
  const shown = logs.slice(-15).map((line) => line.slice(0, 2_000));
  return shown.length === 0 ? "; it logged nothing" : `; last log lines:\n${shown.join("\n")}`;
}

/** Formats an exit status, such as `SIGKILL` or `exit code 5`. */
export function formatExit({ code, signal }: Exit): string {
  return signal ?? `exit code ${code}`;
}

function recordOutput(child: ChildProcess, keptCharacters: number) {
  const text = { stdout: "", stderr: "", output: "" };
  const waiters = new Set<() => void>();
  const append = (stream: "stdout" | "stderr", chunk: string): void => {
    for (const key of [stream, "output"] as const) {
      if (text[key].length > 2 * keptCharacters)
        text[key] = text[key].slice(text[key].lastIndexOf("\n", text[key].length - keptCharacters) + 1);
      text[key] += chunk;
    }
    for (const check of waiters) check();
  };
  for (const stream of ["stdout", "stderr"] as const)
    child[stream]?.setEncoding("utf8").on("data", (chunk: string) => append(stream, chunk));
  child.on("error", ({ message }) => append("stderr", `${message}\n`));
  const match = (pattern: RegExp): Promise<RegExpExecArray> =>
    new Promise((resolve) => {
      const check = (): void => {
        const found = pattern.exec(text.stdout) ?? pattern.exec(text.stderr);
        if (found === null) return;
        waiters.delete(check);
        resolve(found);
      };
      waiters.add(check);
      check();
    });
  return { text, match };
}

function signalGroup(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(-pid, signal);
  } catch {
    // Every process of the group has exited.
  }
}

/** The servers read every flag from the environment too, so inherited variables would change their settings. */
function inheritedEnv(): NodeJS.ProcessEnv {
  return Object.fromEntries(
    Object.entries(process.env).filter(([name]) => !/^(QUORATE_|ETCD_|NODE_OPTIONS$)/.test(name)),
  );
}
