import { spawnChild } from "../base/spawn.ts";

/** Handles these signals in place of their default action, before any other listener, until the returned function is called. */
export function handleSignals(handlers: Partial<Record<NodeJS.Signals, (name: NodeJS.Signals) => void>>): () => void {
  const entries = Object.entries(handlers);
  for (const [name, handler] of entries) process.prependListener(name as NodeJS.Signals, handler);
  return () => {
    for (const [name, handler] of entries) process.off(name, handler);
  };
}

/** Kills a process, or a group if `pid` is negative, if this process dies before the returned function is called. */
export function killOnParentExit(pid: number): () => void {
  // The pipe closes without a line only when this process dies.
  const script = `read -r line || kill -s KILL -- ${pid}`;
  const watchdog = spawnChild("/bin/sh", ["-c", script], { detached: true, stdio: ["pipe", "ignore", "ignore"] });
  // A system without a shell runs the command without the watchdog.
  watchdog.on("error", () => undefined).stdin?.on("error", () => undefined);
  return () => void watchdog.stdin?.end("\n");
}
