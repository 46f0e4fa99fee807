import type { Mutant } from "../mutant.ts";

/** Decisions that are taken from a value that may never be chosen. */
export const chosenValues: readonly Mutant[] = [];
