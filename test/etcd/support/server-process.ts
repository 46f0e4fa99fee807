import { createTempDirectory, formatLastLogLines, type ManagedProcess, spawnProcess } from "@quorate/harness";
import { onTestFailed, onTestFinished } from "vitest";

/** Kills a process when the test ends. If the test fails, prints its output. */
export function endWithTest<Process extends ManagedProcess>(started: Process): Process {
  onTestFinished(async () => void (await started.kill()));
  onTestFailed(() => console.error(started.child.spawnargs.join(" ") + formatLastLogLines(started.logs())));
  return started;
}

/** Starts a program that runs until the test ends. */
export const startProcess: typeof spawnProcess = (...args) => endWithTest(spawnProcess(...args));

/** Creates a directory that is removed when the test ends, after the processes that were started later. */
export function temporaryDirectory(): string {
  const { path, remove } = createTempDirectory("etcd");
  onTestFinished(remove);
  return path;
}
