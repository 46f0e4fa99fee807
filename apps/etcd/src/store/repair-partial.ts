import { root } from "./auth/format.ts";
import { writeLease } from "./leases.ts";
import type { Context } from "./state.ts";

/** Writes the records without which a partial state could not be administered, or would change in the next sweep. */
export function repairPartial(context: Context): void {
  const { state, write } = context;
  // An adoption skips revisions only if it replaces a cluster, and no migration is unfinished (E6).
  write({ metadata: { ...state.metadata, clusterId: state.clusterId || "unknown", migration: "" } });
  for (const id of state.attached.keys()) if (!state.leases.has(id)) writeLease(context, id, 0);
  const { revision, settings, users } = state.auth;
  if (revision === 1) return;
  const hasRoot = users.get(root)?.roles.includes(root) === true;
  write({ auth: { revision: revision + 1, settings: { ...settings, tokenKey: hasRoot ? settings.tokenKey : "" } } });
}
