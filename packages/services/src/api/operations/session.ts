import type { SessionAnswer, SessionOperation, TxnStep } from "@quorate/protos/codecs";
import type { Operation } from "../operation.ts";
import { complete, shortPoll } from "./effects.ts";
import type { OutputOf, InputOf } from "./fields.ts";
import { compareAndSet, get, list, remove, txn, write } from "./kv.ts";
import { deleteState, execute, listStates, readState } from "./machines.ts";

const operations: { readonly [Kind in SessionOperation["kind"]]: Operation<InputOf<Kind>, OutputOf<Kind>> } = {
  get,
  put: write,
  delete: remove,
  compareAndSet,
  list,
  txn,
  execute,
  readState,
  deleteState,
  listStates,
  completeEffect: complete,
  pollEffects: shortPoll,
};

/** Looks up the operation for a request of a session or an embedded client. */
export function operationFor({ kind }: SessionOperation): Operation<SessionOperation, SessionAnswer> {
  return operations[kind] as Operation<SessionOperation, SessionAnswer>;
}

/** Returns the approximate size of a request, counting only the fields that can be large. */
export function requestSizeOf(operation: SessionOperation | TxnStep): number {
  if (operation.kind === "txn") {
    const { compare, success, failure } = operation;
    const compareSizes = compare.map(({ target }) => (target?.kind === "value" ? target.value.length : 0));
    const stepSizes = [...success, ...failure].map((step) => (step === undefined ? 0 : requestSizeOf(step)));
    return [...compareSizes, ...stepSizes].reduce((sum, bytes) => sum + bytes, 0);
  }
  if (operation.kind === "execute") return operation.inputJson.length;
  if (operation.kind === "completeEffect") return operation.outputJson.length;
  return "value" in operation ? operation.value.length : 0;
}
