import { ChildProcess, type SpawnOptions, spawn } from "node:child_process";

/**
 * Like `spawn`, but reports every failure with the events `error` and `close`; `spawn` throws for some, such as ENOMEM,
 * ENOTDIR and E2BIG. A child that failed to start has no `pid`, and may lack its streams.
 */
export function spawnChild(program: string, args: readonly string[], options: SpawnOptions): ChildProcess {
  let child: ChildProcess;
  try {
    child = spawn(program, args, options);
  } catch (error) {
    child = new ChildProcess();
    process.nextTick(() => {
      child.emit("error", error);
      child.emit("close", null, null);
    });
  }
  // Some versions of Node.js would signal PID 0, which is the whole process group of the caller.
  if (child.pid === undefined) child.kill = () => false;
  return child;
}
