import { finalizeHash, fnv1a } from "@quorate/primitives";

/** Where a list continues. Clients pass it back as they would the last key, so a loop over pages needs no other field. */
export interface ListCursor {
  /** The key or ID after which the list continues. */
  readonly after: string;
  /** The replica's token for the snapshot, or "" to start a new one. */
  readonly mark: string;
}

/** The separators need no escaping in a URL or a shell. The previous release may pad a cursor with dashes. */
const cursorPattern = /^(.*)~([^~]{0,100})~([\da-f]{8})-*$/s;

/** Any text without a matching checksum is a key. */
export function parseCursor(text: string): ListCursor {
  const [, after = "", mark = "", checksum] = cursorPattern.exec(text) ?? [];
  return checksum === checksumOf(after, mark) ? { after, mark } : { after: text, mark: "" };
}

export function formatCursor({ after, mark }: ListCursor): string {
  // A key may itself look like a cursor.
  const isPlain = mark === "" && parseCursor(after).after === after;
  return isPlain ? after : `${after}~${mark}~${checksumOf(after, mark)}`;
}

function checksumOf(after: string, mark: string): string {
  return finalizeHash(fnv1a(`${after}~${mark}`))
    .toString(16)
    .padStart(8, "0");
}
