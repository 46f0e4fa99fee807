import type { Mutant } from "../mutant.ts";

/** Pending work during a deployment of new machine code. */
export const deployments: readonly Mutant[] = [];
