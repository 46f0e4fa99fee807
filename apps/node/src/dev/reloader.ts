import { FileWatcher } from "./file-watcher.ts";
import { findReloadWarnings } from "./reload-warnings.ts";
import type { ReloadableMachines } from "./reloadable-machines.ts";

/** Loading the state machine files is assumed to be in an endless loop once it has used this much CPU time. */
const cpuMsMax = 5_000;

/** The result of a load, with the machines that are in use after it. */
export type LoadResult = { readonly names: readonly string[] } & (
  | { readonly kind: "loaded"; readonly warnings: readonly string[] }
  | { readonly kind: "failed"; readonly message: string }
);

/**
 * Loads the machines now and after every change of their files, until `stopping` aborts. A change cancels the load in
 * progress, which reports no result. Resolves after the first result.
 */
export function loadAndWatch(
  code: ReloadableMachines,
  stopping: AbortSignal,
  report: (result: LoadResult) => void,
): Promise<void> {
  return new Promise((resolve) => {
    const load = async (): Promise<void> => {
      if (stopping.aborted) return;
      const changed = new AbortController();
      const watcher = new FileWatcher(() => {
        changed.abort();
        void load();
      });
      const signal = AbortSignal.any([changed.signal, stopping]);
      const before = [...code.machines.values()];
      try {
        await code.load({ signal, cpuMsMax, onDependency: (path, stamp) => watcher.add(path, stamp) });
      } catch (error) {
        if (signal.aborted) return;
        report({ kind: "failed", names: [...code.machines.keys()], message: (error as Error).message });
        return resolve();
      }
      const warnings = findReloadWarnings(before, [...code.machines.values()]);
      report({ kind: "loaded", names: [...code.machines.keys()], warnings });
      resolve();
    };
    void load();
  });
}
