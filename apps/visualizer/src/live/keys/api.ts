import type { Fields } from "../decode.ts";
import { type ListPage, decodePage, toSearchParams } from "../machine-api.ts";
import { type ApiResponse, type PageQuery, fetchJson } from "../node-api.ts";

/** A key and its chosen value (`/v1/kv`). */
export type KeyEntry = Readonly<ReturnType<typeof decodeEntry>>;

/** Fetches a page of the keys that the user may read, or one key. A query can carry names that a URL path cannot. */
export function fetchKeys(
  base: string,
  query: PageQuery | { readonly key: string },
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
  };
}
