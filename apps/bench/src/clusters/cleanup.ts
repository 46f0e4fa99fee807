import { type ChildProcess, spawn, type SpawnOptions } from "node:child_process";
import { rmSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { withTimeout } from "@quorate/harness/wait";

const EXIT_TIMEOUT_MS = 10_000;
const MAX_RETRIES = 10;

const children = new Set<ChildProcess>();
const folders = new Set<string>();
let hasExitHandler = false;

/** Spawns a process that is killed when this one exits. */
export function spawnChild(command: string, args: readonly string[], options: SpawnOptions): ChildProcess {
  return killOnExit(spawn(command, args, options));
}

/** Registers a running process to be killed when this one exits. */
export function killOnExit<Child extends ChildProcess>(child: Child): Child {
  installExitHandler();
  children.add(child);
  child.once("close", () => children.delete(child));
  // A spawn error needs no handling here: callers detect it through the `close` event.
  child.on("error", () => children.delete(child));
  return child;
}

/** Creates a temporary directory that is removed when this process exits. */
export async function createTempDir(name: string): Promise<string> {
  installExitHandler();
  const folder = await mkdtemp(join(tmpdir(), `quorate-bench-${name}-`));
  folders.add(folder);
  return folder;
}

/** Removes a directory that {@link createTempDir} created. */
export async function removeTempDir(folder: string): Promise<void> {
  await rm(folder, { recursive: true, force: true });
  folders.delete(folder);
}

/** Kills a process and waits for it to exit. */
export async function killAndWait(child: ChildProcess): Promise<void> {
  if (child.pid === undefined || child.exitCode !== null || child.signalCode !== null) return;
  const ended = new Promise<void>((resolve) => child.once("close", () => resolve()));
  child.kill("SIGKILL");
  await withTimeout(`process ${child.pid} to exit`, EXIT_TIMEOUT_MS, ended);
}

function installExitHandler(): void {
  if (hasExitHandler) return;
  hasExitHandler = true;
  process.on("exit", () => {
    for (const child of children) child.kill("SIGKILL");
    // Killed processes may still be writing for a moment.
    for (const folder of folders) rmSync(folder, { recursive: true, force: true, maxRetries: MAX_RETRIES });
  });
}
