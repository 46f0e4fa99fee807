import { formatRelativeTime } from "../format.ts";
import type { ValueFormat } from "./value.ts";

/** The UI strings of the Keys and Key pages. */
export const text = {
  title: "Keys and values",
  prefix: "Key prefix",
  key: "Key",
  value: "Value",
  size: "Size",
  writes: "Writes",
  revision: "Revision",
  expires: "Expires",
  expiry: (ttlMs: number | undefined): string =>
    ttlMs === undefined ? "unknown" : ttlMs === 0 ? "never" : formatRelativeTime(ttlMs),
  empty: "empty",
  binary: "binary",
  none: (prefix: string): string => (prefix === "" ? "No keys." : `No keys with the prefix ${prefix}.`),
  readable: "Only the keys that you may read are listed:",
  moreReadable: (count: number): string => `and ${count} more`,
  unreadable: (user: string): string =>
    `${user} may not read any keys. An administrator can allow it with quorate role grant.`,
  shortPage: "This page has fewer rows, because its values are large or slow to read.",
  list: (prefix: string): string => (prefix === "" ? "All keys" : `Keys in ${prefix}`),
  absent: "This key does not exist.",
  emptyValue: "The value is empty.",
  format: "Show as",
  formats: { json: "JSON", text: "Text", hex: "Hex" } satisfies Record<ValueFormat, string>,
  download: "Download",
} as const;
