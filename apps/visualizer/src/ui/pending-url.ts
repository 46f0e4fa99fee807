import { pack } from "./packing.ts";
import { isCurrentPage, replaceHash } from "./routes.ts";

// Browsers limit how often the URL may change, so it follows a run with a delay. Meanwhile the history entry keeps the
// run, for a reload and for Back. `replaceHash` discards it.

interface PendingUrl {
  /** The hash that is outdated. A link to another hash inherits the state of the entry, and must ignore it. */
  readonly outdated: string;
  readonly prefix: string;
  readonly text: string;
}

/** Records that the hash is about to become `prefix`, followed by `text` in packed form. */
export function recordPendingUrl(prefix: string, text: string): void {
  if (!isCurrentPage(prefix)) return;
  const state: PendingUrl = { outdated: location.hash, prefix, text };
  globalThis.navigation?.updateCurrentEntry({ state });
}

/** Completes the change of the URL that was pending when the user left the current history entry, if any. */
export async function applyPendingUrl(): Promise<void> {
  const pending = globalThis.navigation?.currentEntry?.getState() as PendingUrl | undefined;
  if (pending?.outdated !== location.hash) return;
  const hash = pending.prefix + (await pack(pending.text));
  if (pending.outdated === location.hash) replaceHash(hash);
}
