import { changing, shapes } from "./changing.ts";
import { crossing } from "./crossing.ts";
import type { Scope } from "./scope.ts";
import { steady } from "./steady.ts";
import { witness } from "./witness.ts";

/** The scopes of the register protocol, S1 to S8 and W, sorted by name. */
export const scopes: readonly Scope[] = [...steady, ...changing, ...shapes, ...crossing, ...witness].toSorted((a, b) =>
  a.name < b.name ? -1 : 1,
);
