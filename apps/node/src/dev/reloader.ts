import type { Services } from "@quorate/services/internal";
import type { MachineFiles } from "../sandbox/machine-files.ts";
import { FileWatcher } from "./file-watcher.ts";
import { findReloadWarnings } from "./reload-warnings.ts";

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
  code: Services["code"],
  files: MachineFiles,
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
      files.onDependency = (path, stamp) => watcher.add(path, stamp);
      const signal = AbortSignal.any([changed.signal, stopping]);
      const before = [...code.machines.values()];
      try {
        await code.reload({ signal, force: true });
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
