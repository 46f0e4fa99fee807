import type { TxnResult } from "@quorate/client";
import { valueInJson } from "./json-value.ts";

/** Encodes the result of a transaction operation as JSON, with null for missing values as in other responses. */
export function txnResultInJson(result: TxnResult): object {
  const { key, value, state, revision, version } = result;
  if (version === undefined) return result;
  const content =
    key === undefined ? { state } : { key, ...(value === undefined ? { value: null } : valueInJson(value)) };
  return { ...content, revision: revision ?? null, version };
}
