import type { SessionAnswer, SessionOperation, Txn, TxnStep } from "@quorate/protos/contract";
import { operate } from "./operate.ts";
import type { Node } from "../assembly/services.ts";
import { permissionOf, txnPermission } from "../auth/required-permissions.ts";
import type { RequiredPermission } from "../auth/rights.ts";

/** Runs one operation of a stream if its caller may do it now. */
export function operateFor(node: Node, operation: SessionOperation, deadline: number): Promise<SessionAnswer> {
  const { access, caller } = node;
  if (access.isOff || caller === undefined) return operate(node, operation, deadline);
  const run = (): Promise<SessionAnswer> => {
    const refusal = access.isOff
      ? undefined
      : access.judge({ caller, call: operation.kind, required: permissionOf(operation) });
    return refusal === undefined ? operate(node, operation, deadline) : Promise.reject(refusal);
  };
  return access.heard()?.then(run) ?? run();
}

/** Throws unless the caller, of whom this node has just heard, may do all that a transaction may come to. */
export function allowTxn(node: Node, txn: Txn<TxnStep>): void {
  allow(node, "txn", txnPermission(txn));
}

/** Throws unless the caller may do this now. Whatever takes long asks again, since its right may have been taken away. */
export function allow({ access, caller }: Node, call: string, required: RequiredPermission): void {
  if (caller !== undefined && !access.isOff) access.check({ caller, call, required });
}
