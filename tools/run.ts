import { type ChildProcess, spawn } from "node:child_process";
import { constants } from "node:os";
import { root, readManifest } from "./workspace.ts";

/** The result of a command: its exit code (124 on timeout), and its interleaved stdout and stderr. */
export interface RunResult {
  readonly code: number;
  readonly output: string;
  readonly stdout: string;
}

/** The options of {@link run}. `cwd` defaults to the repository root. */
export interface RunOptions {
  readonly deadlineMs: number;
  readonly cwd?: string;
  readonly env?: Readonly<Record<string, string>>;
  readonly input?: string;
  /** Receives stdout and stderr as they are written. */
  readonly onOutput?: (text: string) => void;
}

const running = new Set<ChildProcess>();

/** Runs a command in a new process group and waits for it. Any process left in the group is then killed. */
export function run(command: string, args: readonly string[], options: RunOptions): Promise<RunResult> {
  return new Promise((resolve) => {
    const child = spawn(command, args, {
      cwd: options.cwd ?? root,
      env: { ...process.env, NO_COLOR: "1", ...options.env },
      stdio: "pipe",
      detached: true,
    });
    running.add(child);
    let output = "";
    let stdout = "";
    let late = false;
    const timer = setTimeout(() => {
      late = true;
      killGroup(child);
    }, options.deadlineMs);
    for (const stream of [child.stdout, child.stderr]) {
      stream.setEncoding("utf8").on("data", (text: string) => {
        output += text;
        if (stream === child.stdout) stdout += text;
        options.onOutput?.(text);
      });
    }
    child.stdin.on("error", () => {}).end(options.input ?? "");
    const end = (code: number, note: string): void => {
      clearTimeout(timer);
      running.delete(child);
      resolve({ code, output: output + note, stdout });
    };
    child.on("error", (error) => end(127, `${command}: ${error.message}\n`));
    // A process that outlives the command would keep the pipes open indefinitely.
    child.on("exit", () => {
      killGroup(child);
      setTimeout(() => {
        child.stdout.destroy();
        child.stderr.destroy();
      }, 1_000).unref();
    });
    child.on("close", (code) => {
      end(late ? 124 : (code ?? 1), late ? `${command}: killed after ${options.deadlineMs} ms\n` : "");
    });
  });
}

/** Runs a short command and returns its stdout. Throws if it fails. */
export async function captureOutput(command: string, args: readonly string[]): Promise<string> {
  const { code, stdout, output } = await run(command, args, { deadlineMs: 120_000 });
  if (code !== 0) throw new Error(`${command} ${args.join(" ")} exited with ${code}:\n${output}`);
  return stdout;
}

/** Runs the pinned pnpm. */
export function runPnpm(args: readonly string[], options: RunOptions): Promise<RunResult> {
  const pnpm = readManifest(".").packageManager ?? "pnpm";
  return run("npx", ["--prefer-offline", "--yes", pnpm, ...args], options);
}

/** Ends the running commands when this process ends. They have their own process groups, so they miss its signals. */
export function killAllOnExit(): void {
  process.on("exit", () => {
    for (const child of running) killGroup(child);
  });
  for (const signal of ["SIGHUP", "SIGINT", "SIGQUIT", "SIGTERM"] as const) {
    process.on(signal, () => process.exit(128 + constants.signals[signal]));
  }
}

function killGroup(child: ChildProcess): void {
  if (child.pid === undefined) return;
  try {
    process.kill(-child.pid, "SIGKILL");
  } catch {
    // The group has already exited.
  }
}
