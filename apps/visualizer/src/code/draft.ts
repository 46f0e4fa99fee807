import type { Texts } from "../world/index.ts";

/** The editor contents and the source of the run that they were edited from. */
export interface Draft {
  readonly base: Texts;
  readonly texts: Texts;
}

/** The subset of `Storage` that is needed to save drafts. */
export type DraftStore = Pick<Storage, "getItem" | "setItem" | "removeItem">;

const storageKey = "quorate-draft";
const runStorageKey = "quorate-run";
/** The maximum length of a saved draft. */
const lengthMax = 100_000;

/** Saves a draft across reloads, replacing the previous one. A draft equal to the run's source is not saved. */
export function saveDraft({ base, texts }: Draft, store: DraftStore | undefined = getSessionStorage()): void {
  const isUnchanged = base.engine === texts.engine && base.machine === texts.machine;
  const written = JSON.stringify({ base, texts });
  try {
    if (isUnchanged || written.length > lengthMax) store?.removeItem(storageKey);
    else store?.setItem(storageKey, written);
  } catch {
    // The draft is not saved if storage is full or blocked.
  }
}

/** The draft saved in this tab; undefined if it is missing or unreadable. */
export function loadDraft(store: DraftStore | undefined = getSessionStorage()): Draft | undefined {
  try {
    const stored: unknown = JSON.parse(store?.getItem(storageKey) ?? "null");
    return isDraft(stored) ? stored : undefined;
  } catch {
    return undefined;
  }
}

/** Saves an encoded run for a reload at a URL that does not contain it. */
export function saveRun(text: string): void {
  try {
    getSessionStorage()?.setItem(runStorageKey, text);
  } catch {
    // The run is not saved if storage is full or blocked.
  }
}

/** The encoded run saved in this tab, if any. */
export function loadRun(): string | undefined {
  return getSessionStorage()?.getItem(runStorageKey) ?? undefined;
}

function isDraft(stored: unknown): stored is Draft {
  const { base, texts } = (stored ?? {}) as Partial<Draft>;
  return [base?.engine, base?.machine, texts?.engine, texts?.machine].every((text) => typeof text === "string");
}

function getSessionStorage(): DraftStore | undefined {
  try {
    return sessionStorage;
  } catch {
    return undefined;
  }
}
