import { TxnError, type Txn, type TxnStep, readTxnDocument, txnOutcomes } from "@quorate/protos/contract";
import type { FastifyInstance } from "fastify";
import { allowTxn } from "@quorate/services/api/operation";
import { nodeFor } from "@quorate/services/api/view";
import { transactOnce } from "@quorate/services/idempotency/idempotency";
import { ServiceError } from "@quorate/services/base/error";
import { parseJson } from "@quorate/services/machines/execute";
import { transact } from "@quorate/services/txn/txn";
import { txnResultInJson } from "../../base/txn-json.ts";
import { bodyOf, idempotencyKeyOf, operate } from "../adapter.ts";
import { textOf } from "./machines.ts";
import type { RequestContext } from "@quorate/services/assembly/services";

/** `POST /v1/txn`: `{ compare, then, else }`, done at one instant. */
export function txnRoute(server: FastifyInstance, node: RequestContext): void {
  server.post("/v1/txn", { bodyLimit: node.valueBytesMax }, (request, reply) =>
    operate(node, reply, async (deadline) => {
      const txn = txnIn(parseJson("body", textOf(bodyOf(request))));
      const own = nodeFor(node, request);
      allowTxn(own, txn);
      const idempotencyKey = idempotencyKeyOf(request);
      const answer =
        idempotencyKey === undefined
          ? await transact(own, txn, deadline)
          : await transactOnce(own, idempotencyKey, txn, deadline);
      const results = txnOutcomes(txn, answer).map(({ stateJson, outputJson, ...outcome }) => {
        const state = stateJson === undefined ? {} : { state: JSON.parse(stateJson) };
        const output = outputJson === undefined ? {} : { output: JSON.parse(outputJson) };
        return txnResultInJson({ ...state, ...output, ...outcome });
      });
      return reply.type("application/json").send(JSON.stringify({ succeeded: answer.succeeded, results }));
    }),
  );
}

function txnIn(document: unknown): Txn<TxnStep> {
  try {
    return readTxnDocument(document, (input) => (input === undefined ? "" : JSON.stringify(input)));
  } catch (error) {
    if (!(error instanceof TxnError)) throw error;
    throw new ServiceError("INVALID_ARGUMENT", error.message, { field: "body" });
  }
}
