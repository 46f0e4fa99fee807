import type { Mutant } from "../mutant.ts";

/** Recovery from broken cluster states. */
export const recovery: readonly Mutant[] = [];
