import { extname } from "node:path";
import { fileURLToPath } from "node:url";
import { spawnChild } from "../base/spawn.ts";
import type { Job } from "./job.ts";

const watchdogProgram = fileURLToPath(new URL(`./job-watchdog${extname(import.meta.url)}`, import.meta.url));
/** How often a deadline is read again within the time that remains. */
const checksPerDeadline = 8;

/** Handles these signals in place of their default action, before any other listener, until the returned function is called. */
export function handleSignals(handlers: Partial<Record<NodeJS.Signals, (name: NodeJS.Signals) => void>>): () => void {
  const entries = Object.entries(handlers);
  for (const [name, handler] of entries) process.prependListener(name as NodeJS.Signals, handler);
  return () => {
    for (const [name, handler] of entries) process.off(name, handler);
  };
}

/** A time that all processes of this host agree on, unlike `performance.now()`. */
export function monotonicMs(): number {
  return Number(process.hrtime.bigint()) / 1e6;
}

/**
 * Until the returned function is called, kills the job when no time is left or this process dies. A second process
 * enforces the deadline too, so it also holds while this one is suspended.
 */
export function enforceDeadline(job: Job, timeLeftMs: () => number): () => void {
  const conditions = process.execArgv.filter((flag) => flag.startsWith("--conditions="));
  const watchdog = spawnChild(process.execPath, [...conditions, watchdogProgram, JSON.stringify(job.identity)], {
    detached: true,
    // NODE_OPTIONS is meant for the job.
    env: { ...process.env, NODE_OPTIONS: undefined },
    stdio: ["pipe", "ignore", "ignore"],
  });
  // Without a watchdog, this process still enforces the deadline.
  watchdog.on("error", () => undefined).stdin?.on("error", () => undefined);
  let timer: NodeJS.Timeout | undefined;
  const check = (): void => {
    const [now, leftMs] = [monotonicMs(), timeLeftMs()];
    watchdog.stdin?.write(`${now + leftMs}\n`);
    if (leftMs <= 0) void job.kill();
    else timer = setTimeout(check, Math.min(Math.ceil(leftMs / checksPerDeadline), 250));
  };
  check();
  return () => {
    clearTimeout(timer);
    watchdog.kill("SIGKILL");
  };
}
