// Imported from source, because the tools run before the build.
import { spawnProcess } from "../packages/harness/src/process.ts";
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
  readonly env?: Readonly<NodeJS.ProcessEnv>;
  readonly input?: string;
  /** Receives stdout and stderr as they are written. */
  readonly onOutput?: (text: string) => void;
}

/** Runs a command in a new process group and waits for it. Any process left in the group is then killed. */
export async function run(command: string, args: readonly string[], options: RunOptions): Promise<RunResult> {
  const { cwd = root, input = "", deadlineMs, onOutput = () => {} } = options;
  const env = { ...process.env, NO_COLOR: "1", ...options.env };
  const settings = { cwd, input, env, inheritEnv: false, detached: true, keptCharacters: Infinity };
  const started = spawnProcess(command, args, settings);
  const pipes = [started.child.stdout, started.child.stderr].map((pipe) => pipe?.on("data", onOutput));
  // A process that outlives the command would keep the pipes open indefinitely.
  started.child.on("exit", () => {
    void started.kill();
    setTimeout(() => pipes.forEach((pipe) => pipe?.destroy()), 1_000).unref();
  });
  const exit = await started.waitForExit(deadlineMs).catch(async () => void (await started.kill()));
  const [output, stdout] = [started.output(), started.stdout()];
  if (exit === undefined) return { code: 124, output: `${output}${command}: killed after ${deadlineMs} ms\n`, stdout };
  return { code: started.pid === undefined ? 127 : (exit.code ?? 1), output, stdout };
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
