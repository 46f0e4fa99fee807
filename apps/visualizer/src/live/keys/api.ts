import type { Fields } from "../decode.ts";
import { type ListPage, decodePage, toSearchParams } from "../machine-api.ts";
import { type ApiResponse, type PageQuery, fetchJson } from "../node-api.ts";

/** A key and its chosen value (`/v1/kv`). */
export type KeyEntry = Readonly<ReturnType<typeof decodeEntry>>;

/** Fetches a page of the keys that the user may read. */
export function fetchKeys(
  base: string,
  query: PageQuery,
  signal: AbortSignal,
): Promise<ApiResponse<ListPage<KeyEntry>>> {
  return fetchEntries(base, { ...query, "with-ttl": "true" }, signal);
}

/** Fetches a page that has only this key, or is empty. A query can carry names that a URL path cannot. */
export async function fetchKey(
  base: string,
  key: string,
  signal: AbortSignal,
): Promise<ApiResponse<ListPage<KeyEntry>>> {
  // Only a list reports the TTL, and only a read tells a key that is absent from one that the user may not read.
  const listed = await fetchKeys(base, { prefix: key, after: undefined, limit: 1 }, signal);
  return listed.kind !== "ok" || listed.value.items[0]?.key === key
    ? listed
    : await fetchEntries(base, { key }, signal);
}

function fetchEntries(
  base: string,
  query: Parameters<typeof toSearchParams>[0],
  signal: AbortSignal,
): Promise<ApiResponse<ListPage<KeyEntry>>> {
  // A page that refreshes itself must not pause the writers.
  const url = `${base}v1/kv?${toSearchParams({ ...query, snapshot: "false" })}`;
  return fetchJson(url, signal, (fields) => decodePage(fields, "entries", decodeEntry));
}

function decodeEntry(fields: Fields) {
  const text = fields.optionalText("value");
  const bytes = text === undefined ? Uint8Array.fromBase64(fields.text("valueBase64")) : new TextEncoder().encode(text);
  return {
    key: fields.text("key"),
    value: { bytes, text },
    revision: fields.text("revision"),
    version: fields.number("version"),
    /** The time until its TTL or lease expires; 0 if it has neither. */
    ttlMs: fields.optionalNumber("ttlMs"),
  };
}
