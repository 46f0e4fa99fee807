import { relative, sep } from "node:path";
import { fileURLToPath } from "node:url";
import { type Mutant, applyMutant } from "./mutant.ts";
import { mutantNamed } from "./registry/index.ts";

/** The environment variable that names the mutant to load. */
export const mutantVariable = "QUORATE_MUTANT";

const root = fileURLToPath(new URL("../..", import.meta.url));

/** Returns the mutant that this process must load, if any. Throws if its name is not in the registry. */
export function chosenMutant(): Mutant | undefined {
  const name = process.env[mutantVariable];
  return name === undefined || name === "" ? undefined : mutantNamed(name);
}

/** Makes a process load the mutant, or none. Uses NODE_OPTIONS, because its child processes must load it too. */
export function environmentOf(mutant: Mutant | undefined): Record<string, string> {
  const preload = new URL("preload.ts", import.meta.url).href;
  return { NODE_OPTIONS: mutant === undefined ? "" : `--import=${preload}`, [mutantVariable]: mutant?.name ?? "" };
}

/** Returns the source of a module with the mutant applied, or undefined if the mutant does not change it. */
export function rewriteSource(mutant: Mutant, path: string, source: string): string | undefined {
  return isRewritten(mutant, path) ? applyMutant(mutant, fileOf(path), source) : undefined;
}

function isRewritten({ rewrites }: Mutant, path: string): boolean {
  const file = fileOf(path);
  return rewrites.some((rewrite) => rewrite.file === file);
}

function fileOf(path: string): string {
  return relative(root, path).split(sep).join("/");
}
