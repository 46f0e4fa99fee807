import { existsSync } from "node:fs";
import { pathToFileURL } from "node:url";
import { type AnyMachine, isMachineDefinition } from "@quorate/machine";
import { withTimeout } from "@quorate/primitives";
import { systemClock } from "@quorate/transport-grpc/system";
import { rememberSource } from "@quorate/services/runner";
import { formatDurationMs } from "@quorate/services/values";
import { addLazyRequires } from "./lazy-requires.ts";
import { describeLoadError } from "./load-error.ts";
import { loadMs } from "./messages.ts";
import { installModuleHooks } from "./module-hooks.ts";
import { ModuleRecord } from "./module-record.ts";

/** Loads every machine that these .ts or .js files export. Throws an error that names the file. */
export async function loadMachines(
  files: readonly string[],
  timeoutMs: number = loadMs,
  modules: ModuleRecord = new ModuleRecord(),
): Promise<ReadonlyMap<string, AnyMachine>> {
  const machines = new Map<string, AnyMachine>();
  if (files.length === 0) return machines;
  const urls = new Map<AnyMachine, string>();
  installModuleHooks(modules);
  for (const file of new Set(files)) {
    for (const machine of await importMachines(file, timeoutMs, modules)) {
      if (machines.has(machine.name)) {
        throw new Error(
          `--machines ${file}: state machine names must be unique, but "${machine.name}" is already loaded`,
        );
      }
      machines.set(machine.name, machine);
      // Node identifies a module by its real path.
      urls.set(machine, import.meta.resolve(pathToFileURL(file).href));
    }
  }
  if (modules.addonError !== undefined) throw modules.addonError;
  if (modules.isComplete) return machines;
  addLazyRequires(modules);
  modules.isComplete = true;
  for (const [machine, url] of urls) rememberSource(machine, modules.sources.of(url));
  return machines;
}

async function importMachines(file: string, timeoutMs: number, modules: ModuleRecord): Promise<readonly AnyMachine[]> {
  modules.reportDependency(file);
  if (!modules.isComplete && !existsSync(file)) throw new Error(`--machines ${file}: no such file`);
  let exported: Record<string, unknown>;
  try {
    exported = await importWithTimeout(file, timeoutMs);
  } catch (error) {
    throw new Error(`--machines ${file}: cannot be loaded: ${describeLoadError(error, modules)}`, { cause: error });
  }
  const machines = new Set(Object.values(exported).filter(isMachineDefinition));
  if (machines.size === 0) {
    const names = Object.keys(exported).join(", ") || "nothing";
    const chart = Object.keys(exported).find((name) => "__xstatenode" in Object(exported[name]));
    const advice =
      chart === undefined
        ? "add export default defineMachine({ … })"
        : `wrap the XState machine "${chart}" with fromXState from @quorate/xstate, and export the result`;
    throw new Error(`--machines ${file}: exports no state machine (it exports ${names}); ${advice}`);
  }
  return [...machines];
}

function importWithTimeout(file: string, timeoutMs: number): Promise<Record<string, unknown>> {
  const imported = import(pathToFileURL(file).href) as Promise<Record<string, unknown>>;
  return withTimeout(systemClock, timeoutMs, imported, () => {
    const advice = "check for a top-level await that never resolves";
    throw new Error(`importing the module timed out after ${formatDurationMs(timeoutMs)}; ${advice}`);
  });
}
