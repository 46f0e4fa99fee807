import { mkdtempSync, realpathSync, rmSync } from "node:fs";
import { constants, tmpdir } from "node:os";
import { join } from "node:path";

const pending = new Set<() => void>();

/** Runs in reverse order, so that a process ends before its directory is removed. */
function runPending(): void {
  for (const cleanUp of [...pending].toReversed()) cleanUp();
}

/** Runs `cleanUp` when this process exits. Returns a function that cancels it. */
export function atExit(cleanUp: () => void): () => void {
  process.off("exit", runPending).on("exit", runPending);
  pending.add(cleanUp);
  return () => void pending.delete(cleanUp);
}

/** Turns the signals that end this process into an exit, so that the cleanup runs. */
export function cleanUpOnSignals(): void {
  for (const signal of ["SIGHUP", "SIGINT", "SIGQUIT", "SIGTERM"] as const) {
    process.on(signal, () => process.exit(128 + constants.signals[signal]));
  }
}

/** Creates a temporary directory, which is removed at the latest when this process exits. */
export function createTempDirectory(name: string): { readonly path: string; readonly remove: () => void } {
  const path = realpathSync(mkdtempSync(join(tmpdir(), `quorate-${name}-`)));
  const remove = (): void => {
    // A killed process may still be writing for a moment.
    rmSync(path, { recursive: true, force: true, maxRetries: 10 });
    cancel();
  };
  const cancel = atExit(remove);
  return { path, remove };
}
