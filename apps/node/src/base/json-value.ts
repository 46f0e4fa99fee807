import type { TxnResult } from "@quorate/client";

/** Keeps a byte order mark, so that the text encodes back to the same bytes. */
const utf8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

/** Encodes a value for JSON: `value` if the bytes are UTF-8, otherwise `valueBase64`. */
export function encodeValueForJson(value: Uint8Array): { readonly value: string } | { readonly valueBase64: string } {
  try {
    return { value: utf8.decode(value) };
  } catch {
    return { valueBase64: Buffer.from(value).toString("base64") };
  }
}

/** Encodes the result of a transaction operation as JSON, with null for missing values as in other responses. */
export function txnResultToJson(result: TxnResult): object {
  const { key, value, state, revision, version } = result;
  if (version === undefined) return result;
  const content =
    key === undefined ? { state } : { key, ...(value === undefined ? { value: null } : encodeValueForJson(value)) };
  return { ...content, revision: revision ?? null, version };
}
