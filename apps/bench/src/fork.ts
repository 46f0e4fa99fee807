import { extname, join } from "node:path";
import { type ManagedProcess, spawnProcess } from "@quorate/harness";

/** Runs a module of this package, such as `generators/worker`, in a process with an IPC channel. */
export function forkModule(name: string, args: readonly string[] = [], env: NodeJS.ProcessEnv = {}): ManagedProcess {
  const script = join(import.meta.dirname, name + extname(import.meta.filename));
  return spawnProcess(process.execPath, [...process.execArgv, script, ...args], {
    name,
    env: { ...process.env, ...env },
    stdio: ["ignore", "ignore", "inherit", "ipc"],
  });
}

/** Resolves with the next IPC message of a process. Rejects if the process exits first. */
export function nextMessage({ name, child, exited }: ManagedProcess): Promise<unknown> {
  return new Promise((resolve, reject) => {
    child.once("message", resolve);
    void exited.then(() => reject(new Error(`${name} exited unexpectedly`)));
  });
}
