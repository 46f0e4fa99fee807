import type { Texts } from "../world/index.ts";

/** The editor contents and the source of the run that they were edited from. */
export interface Draft {
  readonly base: Texts;
  readonly texts: Texts;
}

/** The subset of `Storage` that is needed to save drafts. */
export type DraftStore = Pick<Storage, "getItem" | "setItem" | "removeItem">;

const name = "quorate-draft";
/** The maximum length of a saved draft. */
const lettersMax = 100_000;

/** Saves a draft across reloads, replacing the previous one. A draft equal to the run's source is not saved. */
export function keepDraft({ base, texts }: Draft, store: DraftStore | undefined = tabStore()): void {
  const isOwn = base.engine === texts.engine && base.machine === texts.machine;
  const written = JSON.stringify({ base, texts });
  try {
    if (isOwn || written.length > lettersMax) store?.removeItem(name);
    else store?.setItem(name, written);
  } catch {
    // The draft is not saved if storage is full or blocked.
  }
}

/** The draft saved in this tab; undefined if it is missing or unreadable. */
export function keptDraft(store: DraftStore | undefined = tabStore()): Draft | undefined {
  try {
    const kept: unknown = JSON.parse(store?.getItem(name) ?? "null");
    return isDraft(kept) ? kept : undefined;
  } catch {
    return undefined;
  }
}

function isDraft(kept: unknown): kept is Draft {
  const { base, texts } = (kept ?? {}) as Partial<Draft>;
  return [base?.engine, base?.machine, texts?.engine, texts?.machine].every((text) => typeof text === "string");
}

function tabStore(): DraftStore | undefined {
  try {
    return sessionStorage;
  } catch {
    return undefined;
  }
}
