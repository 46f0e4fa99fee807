import { hangMs } from "@quorate/harness/wait";
import { type Txn, type TxnStep, readTxnDocument } from "@quorate/protos/codecs";
import { getKey, putKey } from "../kv/kv.ts";
import type { TxnContext } from "./planning.ts";
import { transact } from "./txn.ts";

/** Returns functions that run transaction documents on a node, and that write and read keys as text. */
export function txnClientOf(node: TxnContext) {
  const deadline = node.clock.now() + hangMs;
  const txn = (document: object): Txn<TxnStep> => readTxnDocument(document, (input) => JSON.stringify(input) ?? "");
  const run = (document: object, preview = false) => transact(node, { ...txn(document), preview }, deadline);
  const put = (key: string, value: string) => putKey(node, key, Buffer.from(value), deadline);
  const get = async (key: string) => {
    const current = await getKey(node, key, deadline);
    return current && Buffer.from(current.payload).toString();
  };
  return { run, put, get };
}
