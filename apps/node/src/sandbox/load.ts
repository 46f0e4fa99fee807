import { existsSync, realpathSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import { type AnyMachine, isMachineDefinition } from "@quorate/machine";
import { ExitCode } from "../base/exit-code.ts";
import { Sources, rememberSource } from "@quorate/services/runner";
import { formatDurationMs } from "@quorate/services/values";
import { hookLoading } from "./module-hooks.ts";
import { StartRefusal } from "../base/start-refusal.ts";

/** How long a file may take to load, top-level awaits included. */
export const loadMs = 10_000;

/** Loads every machine that these .ts or .js files export. Throws a {@link StartRefusal} that names the file. */
export async function loadMachines(
  files: readonly string[],
  timeoutMs: number = loadMs,
  sources: Sources = new Sources(),
): Promise<ReadonlyMap<string, AnyMachine>> {
  const machines = new Map<string, AnyMachine>();
  if (files.length === 0) return machines;
  const hooks = hookLoading(sources);
  try {
    for (const file of new Set(files)) {
      for (const machine of await machinesIn(file, timeoutMs)) {
        if (machines.has(machine.name)) {
          throw refusal(
            `--machines ${file}: state machine names must be unique, but "${machine.name}" is already loaded`,
          );
        }
        machines.set(machine.name, machine);
        // Node identifies a module by its real path.
        rememberSource(machine, sources.of(pathToFileURL(realpathSync(file)).href));
      }
    }
  } finally {
    hooks.deregister();
  }
  return machines;
}

async function machinesIn(file: string, timeoutMs: number): Promise<readonly AnyMachine[]> {
  if (!existsSync(file)) throw refusal(`--machines ${file}: no such file`);
  let exported: Record<string, unknown>;
  try {
    exported = await importWithin(file, timeoutMs);
  } catch (error) {
    throw refusal(`--machines ${file}: cannot be loaded: ${reasonOf(error)}`, { cause: error });
  }
  const machines = new Set(Object.values(exported).filter(isMachineDefinition));
  if (machines.size === 0) {
    const names = Object.keys(exported).join(", ") || "nothing";
    throw refusal(
      `--machines ${file}: exports no state machine (it exports ${names}); add export default defineMachine({ … })`,
    );
  }
  return [...machines];
}

async function importWithin(file: string, timeoutMs: number): Promise<Record<string, unknown>> {
  const timeout = new AbortController();
  const late = sleep(timeoutMs, undefined, { signal: timeout.signal }).then(() => {
    throw new Error(
      `importing the module timed out after ${formatDurationMs(timeoutMs)}; check for a top-level await that never resolves`,
    );
  });
  late.catch(() => undefined);
  try {
    return await Promise.race([import(pathToFileURL(file).href) as Promise<Record<string, unknown>>, late]);
  } finally {
    timeout.abort();
  }
}

/** The message of a load error, with the location of a syntax error if known. */
function reasonOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const [, place] = (error instanceof SyntaxError && /^((?:file:\/\/)?\/.*:\d+)$/m.exec(error.stack ?? "")) || [];
  const hint = commonJsSigns.test(error.message)
    ? '; a .js file needs "type": "module" in its package.json, or the extension .mjs'
    : "";
  return `${error.message}${place === undefined ? "" : ` at ${place}`}${hint}`;
}

const commonJsSigns = /outside a module|Unexpected token 'export'/;

function refusal(message: string, options?: ErrorOptions): StartRefusal {
  return new StartRefusal(ExitCode.error, "INVALID_MACHINES", message, options);
}
