import type { Mutant } from "../mutant.ts";

/** Defects of release 0.3.0 that the general client simulation must find. */
export const clientFaults: readonly Mutant[] = [];
