import type { Mutant } from "../mutant.ts";

/** Operations at the stated limits. */
export const limits: readonly Mutant[] = [];
