import { keyBytesMax } from "../base/context.ts";
import { formatCursor, parseCursor } from "../kv/list-cursor.ts";

// The `next` of a prefix deletion. It carries the end of the deletion, so that any node can continue it (R82). Pure.

/** The keys that a deletion has left. */
export interface DeletionCursor {
  readonly after: string;
  /** The last key that had the prefix when the deletion began; undefined in its first call. */
  readonly last: string | undefined;
}

const shortMark = "to_";
const markLengthMax = 100;
const longMark = "pair";

/**
 * Returns a list cursor, so a node that knows no end still continues at the right key. If the end does not fit in the
 * mark, both keys take the place of the key, padded so that such a node rejects them.
 */
export function formatDeletionCursor(prefix: string, after: string, last: string): string {
  const suffix = Buffer.from(last.slice(prefix.length)).toString("base64url");
  if (shortMark.length + suffix.length <= markLengthMax) return formatCursor({ after, mark: shortMark + suffix });
  return formatCursor({ after: `${after} ${suffix} `.padEnd(keyBytesMax + 1, "-"), mark: longMark });
}

export function parseDeletionCursor(prefix: string, text: string): DeletionCursor {
  const { after, mark } = parseCursor(text);
  const withEnd = (key: string, suffix: string) => ({
    after: key,
    last: prefix + Buffer.from(suffix, "base64url").toString(),
  });
  if (mark.startsWith(shortMark)) return withEnd(after, mark.slice(shortMark.length));
  if (mark !== longMark) return { after, last: undefined };
  const parts = after.split(" ");
  return withEnd(parts.slice(0, -2).join(" "), parts.at(-2) ?? "");
}
