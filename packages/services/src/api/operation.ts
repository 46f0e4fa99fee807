import type { SessionAnswer, SessionOperation, Txn, TxnStep } from "@quorate/protos/contract";
import { operate } from "./operate.ts";
import { permissionOf, txnPermission } from "../auth/required-permissions.ts";
import type { RequestContext } from "../assembly/services.ts";
import { system } from "../auth/caller.ts";
import { allow } from "../auth/context.ts";

/** Runs one operation of a stream if its caller may do it now. */
export function operateFor(
  node: RequestContext,
  operation: SessionOperation,
  deadline: number,
): Promise<SessionAnswer> {
  const { access, caller } = node;
  if (access.isOff || caller === system) return operate(node, operation, deadline);
  const run = (): Promise<SessionAnswer> => {
    const refusal = access.isOff
      ? undefined
      : access.judge({ caller, call: operation.kind, required: permissionOf(operation) });
    return refusal === undefined ? operate(node, operation, deadline) : Promise.reject(refusal);
  };
  return access.heard()?.then(run) ?? run();
}

/** Throws unless the caller, of whom this node has just heard, may do all that a transaction may come to. */
export function allowTxn(node: RequestContext, txn: Txn<TxnStep>): void {
  allow(node, "txn", txnPermission(txn));
}
