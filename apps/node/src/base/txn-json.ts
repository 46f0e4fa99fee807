import type { TxnResult } from "@quorate/client";
import { valueInJson } from "./json-value.ts";

/** What an operation of a transaction answered, in JSON: what is missing is null, as it is elsewhere. */
export function txnResultInJson(result: TxnResult): object {
  const { key, value, state, revision, version } = result;
  if (version === undefined) return result;
  const content =
    key === undefined ? { state } : { key, ...(value === undefined ? { value: null } : valueInJson(value)) };
  return { ...content, revision: revision ?? null, version };
}
