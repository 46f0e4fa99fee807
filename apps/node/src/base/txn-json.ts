import type { TxnResult } from "@quorate/client";
import { encodeValueForJson } from "./json-value.ts";

/** Encodes the result of a transaction operation as JSON, with null for missing values as in other responses. */
export function txnResultToJson(result: TxnResult): object {
  const { key, value, state, revision, version } = result;
  if (version === undefined) return result;
  const content =
    key === undefined ? { state } : { key, ...(value === undefined ? { value: null } : encodeValueForJson(value)) };
  return { ...content, revision: revision ?? null, version };
}
