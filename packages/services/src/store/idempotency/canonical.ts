import type { Txn, TxnStep } from "@quorate/protos/codecs";
import { parseJson } from "../base/parse-json.ts";

/**
 * Rewrites the inputs of a transaction's transitions with sorted keys and without white space, because a client may
 * serialize a retry differently. Returns undefined if that changes nothing, as in any transaction without transitions.
 */
export function withCanonicalInputs(txn: Txn<TxnStep>): Txn<TxnStep> | undefined {
  let isChanged = false;
  const rewrite = <Step extends TxnStep | undefined>(step: Step): Step => {
    if (step?.kind !== "execute" || step.inputJson === "") return step;
    const inputJson = canonicalJson(step.inputJson);
    isChanged ||= inputJson !== step.inputJson;
    return { ...step, inputJson };
  };
  const [success, failure] = [txn.success.map(rewrite), txn.failure.map(rewrite)];
  return isChanged ? { ...txn, success, failure } : undefined;
}

function canonicalJson(text: string): string {
  try {
    return JSON.stringify(parseJson("input", text), (_, value: unknown) => withSortedKeys(value));
  } catch {
    // The request will be rejected, and the rejection is recorded for exactly this text.
    return text;
  }
}

function withSortedKeys(value: unknown): unknown {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return value;
  return Object.fromEntries(Object.entries(value).toSorted(([a], [b]) => (a < b ? -1 : 1)));
}
