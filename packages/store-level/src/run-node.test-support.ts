import { type ManagedProcess, spawnProcess } from "@quorate/harness";
import { onTestFinished } from "vitest";

export interface NodeRunOptions {
  /** The process's limit on open file descriptors. */
  readonly descriptorsMax?: number;
  /** Differences from this process's environment. */
  readonly env?: NodeJS.ProcessEnv;
}

/** Runs a module that can call `openLevelStore` in a process of its own, which is killed when the test ends. */
export function runNode(source: string, { descriptorsMax = 0, env }: NodeRunOptions = {}): ManagedProcess {
  const module = `import { openLevelStore } from ${JSON.stringify(new URL("index.ts", import.meta.url))};${source}`;
  const command = [process.execPath, "--conditions=@quorate/source", "--input-type=module", "--eval", module];
  if (descriptorsMax > 0) command.unshift("/bin/sh", "-c", `ulimit -n ${descriptorsMax}; exec "$0" "$@"`);
  const [file = "", ...args] = command;
  const run = spawnProcess(file, args, { env });
  onTestFinished(async () => void (await run.kill()));
  return run;
}

export async function firstLineOf(run: ManagedProcess): Promise<string> {
  return (await run.waitFor(/^\w+(?=\n)/))[0];
}

/** Waits for the process to exit. */
export async function lastLineOf(run: ManagedProcess): Promise<string | undefined> {
  await run.waitForExit();
  return run.stdout().split("\n").at(-2);
}
