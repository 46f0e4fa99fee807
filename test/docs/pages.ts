import { readPages } from "./blocks.ts";
import { contexts } from "./contexts.ts";
import { buildSteps, type Step } from "./steps.ts";

/** A page with everything that is needed to run its examples. */
export interface Page {
  readonly path: string;
  readonly programs: readonly string[];
  readonly setup: string;
  readonly steps: readonly Step[];
}

/** The pages of the manual and the READMEs that have code blocks. */
export function readManual(): readonly Page[] {
  return [...readPages()]
    .filter(([, blocks]) => blocks.length > 0)
    .map(([path, blocks]) => {
      const { programs = [], setup = "" } = contexts[path] ?? {};
      return { path, programs, setup, steps: buildSteps(path, blocks) };
    });
}
