import type { SessionAnswer, SessionOperation } from "@quorate/protos/codecs";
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
