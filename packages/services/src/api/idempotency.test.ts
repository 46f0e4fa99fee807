import { readTxnDocument, txnRequestOf } from "@quorate/protos/calls";
import { type SessionOperation, WireWriter, readRequests, services, writeRequest } from "@quorate/protos/codecs";
import { expect, it } from "vitest";
import type { Operation } from "./operation.ts";
import { KV } from "./operations/kv.ts";
import { operationFor } from "./operations/session.ts";
import { startRoutedCluster } from "../testing/routed-cluster.test-support.ts";

const { TxnOnce, Write } = services.KV;
const value = Buffer.from("v");

function roundTrip(operation: SessionOperation): unknown {
  const writer = new WireWriter();
  writeRequest(writer, 1, 5_000, operation);
  return readRequests(writer.finish()).at(0)?.operation;
}

it("R16: a unary call returns the result that the same request recorded in a session", async () => {
  const { clock, nodes } = await startRoutedCluster();
  const run = (operation: unknown, input: unknown) => {
    const call = { name: "test", deadline: clock.now() + 5_000, isClosed: () => false };
    return Promise.resolve((operation as Operation<unknown, unknown>).run(nodes[0], input, call));
  };
  const runInSession = (operation: SessionOperation) => run(operationFor(operation), roundTrip(operation));

  const steps = [{ put: { key: "a", value: "" } }, { put: { key: "b", value: "v", ttlMs: 60_000 } }];
  const document = {
    compare: [
      { key: "a", version: 0 },
      { key: "b", absent: true },
    ],
    // oxlint-disable-next-line unicorn/no-thenable -- `then` is a field of the transaction document.
    then: [...steps, { delete: { key: "c" } }],
    else: [{ get: { key: "a" } }],
  };
  const txn = readTxnDocument(document, JSON.stringify);
  expect(await runInSession({ ...txn, idempotencyKey: "txn" })).toMatchObject({ succeeded: true });
  const once = TxnOnce.requestSerialize({ idempotencyKey: "txn", txn: txnRequestOf(txn) });
  expect(await run(KV.TxnOnce, TxnOnce.requestDeserialize(once))).toMatchObject({ succeeded: true });

  const put = { key: "d", value, idempotencyKey: "put" };
  const options = { condition: { kind: "absent" }, expiry: { kind: "ttlMs", ttlMs: 60_000 } } as const;
  expect(await runInSession({ kind: "put", ...put, ...options })).toMatchObject({ created: true });
  const write = Write.requestSerialize({ ...put, absent: {}, ttlMs: 60_000 });
  expect(await run(KV.Write, Write.requestDeserialize(write))).toMatchObject({ created: true, version: 1 });
});
