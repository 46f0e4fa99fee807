import { type SpawnOptions, spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { withTimeout, eventually } from "@quorate/harness/wait";
import { onTestFailed, onTestFinished } from "vitest";

/** The deadline of a wait that is not itself under test. It allows for an overloaded machine. */
export const patienceMs = 60_000;

const keptCharacters = 1_000_000;
const shownCharacters = 3_000;

/** A child process that runs until the test ends. */
export interface ServerProcess {
  readonly pid: number | undefined;
  /** The exit code, or null after a signal. */
  readonly exited: Promise<number | null>;
  running(): boolean;
  /** The most recent standard output and standard error. */
  output(): string;
  /** Waits until the output matches. Rejects if the process exits first. */
  waitFor(pattern: RegExp, withinMs?: number): Promise<void>;
  /** Sends a signal, by default SIGKILL, and waits for the exit. */
  kill(signal?: NodeJS.Signals): Promise<number | null>;
}

/** Starts a program. It gets `killSignal`, or SIGKILL, when the test ends. If the test fails, prints its output. */
export function startProcess(program: string, args: readonly string[], options: SpawnOptions = {}): ServerProcess {
  const child = spawn(program, args, { ...options, stdio: ["ignore", "pipe", "pipe"] });
  let output = "";
  let isClosed = false;
  const append = (text: string): void => void (output = (output + text).slice(-keptCharacters));
  for (const stream of [child.stdout, child.stderr]) stream.setEncoding("utf8").on("data", append);
  child.on("error", ({ message }) => append(message)).on("close", () => (isClosed = true));
  const exited = new Promise<number | null>((resolve) => child.on("close", resolve));
  const kill = (signal: NodeJS.Signals | number = "SIGKILL"): Promise<number | null> => {
    child.kill(signal);
    return withTimeout(`${program} to exit`, patienceMs, exited);
  };
  onTestFinished(async () => void (await kill(options.killSignal)));
  onTestFailed(() => console.error(`${program} ${args.join(" ")}\n${output.slice(-shownCharacters)}`));
  return {
    pid: child.pid,
    exited,
    running: () => !isClosed,
    output: () => output,
    async waitFor(pattern, withinMs = patienceMs) {
      await eventually(`the output ${pattern}`, () => pattern.test(output) || isClosed || undefined);
      if (!pattern.test(output)) throw new Error(`${program} exited before it printed ${pattern}`);
    },
    kill,
  };
}

/** Creates a directory that is removed when the test ends, after the processes that were started later. */
export function temporaryDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), "quorate-etcd-"));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}
