import { membershipChangeScopes, resizeScopes } from "./membership-change.ts";
import { combinedScopes } from "./combined.ts";
import type { Scope } from "./scope.ts";
import { fixedMembershipScopes } from "./steady.ts";
import { witnessScopes } from "./witness.ts";

/** The scopes of the register protocol, S1 to S8 and W, sorted by name. */
export const scopes: readonly Scope[] = [
  ...fixedMembershipScopes,
  ...membershipChangeScopes,
  ...resizeScopes,
  ...combinedScopes,
  ...witnessScopes,
].toSorted((a, b) => (a.name < b.name ? -1 : 1));
