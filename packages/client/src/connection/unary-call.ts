import type { ResponseHeaderReceived, SessionAnswer, SessionHeader, SessionOperation } from "@quorate/protos/contract";
import { type WriteRequest, safeInteger, services, txnAnswerOf, txnRequestOf } from "@quorate/protos/calls";
import { parseUint64 } from "../input/integer.ts";
import type { CallResult, Callee, Method } from "./method.ts";
import { inheritTrace } from "./tracing.ts";

/** The response to an operation, with the header that identifies the responding node. */
export interface OperationResponse {
  readonly answer: SessionAnswer;
  readonly header: SessionHeader | null;
}

/** Converts a received header. An epoch that is not a safe integer becomes -1. */
export function decodeHeader(received: ResponseHeaderReceived | null): SessionHeader | null {
  if (received === null) return null;
  const { clusterId, member, epoch } = received;
  return { clusterId, member, epoch: safeInteger(epoch) ?? -1 };
}

/** Runs an operation as a unary call, for nodes that do not support it in a session. */
export function callUnary(
  endpoint: Callee,
  operation: SessionOperation,
  limitMs: number,
  signal: AbortSignal,
  limitMsMax: number = limitMs,
): Promise<CallResult<OperationResponse>> {
  const { Effect, KV, Machine } = services;
  const send = createSender(endpoint, operation, limitMs, signal, limitMsMax);
  switch (operation.kind) {
    case "get":
      return send(KV.Get, operation, ({ value, revision, version }) => {
        return { kind: "get", value, revision, version: parseUint64(version) };
      });
    case "put":
      return send(selectPutMethod(operation), toPutRequest(operation), ({ revision, version, created }) => {
        return { kind: "put", revision, version: parseUint64(version), created };
      });
    case "delete":
      return send(KV.Delete, { key: operation.key, ...toIfRevisionField(operation) }, ({ deleted }) => {
        return { kind: "delete", deleted: parseUint64(deleted) };
      });
    case "compareAndSet":
      return send(KV.CompareAndSet, toCasRequest(operation), ({ revision, version }) => {
        return { kind: "compareAndSet", revision, version: parseUint64(version) };
      });
    case "execute": {
      // The unary request has no timestamp field: only operations in a transaction carry one.
      const { machine, id, transition, inputJson } = operation;
      return send(Machine.Execute, { machine, id, transition, inputJson }, ({ outputJson, revision, version }) => {
        return { kind: "execute", outputJson, revision, version: parseUint64(version) };
      });
    }
    case "readState":
      return send(Machine.Get, operation, ({ stateJson, revision, version }) => {
        return { kind: "readState", stateJson, revision, version: parseUint64(version) };
      });
    case "deleteState": {
      const request = { machine: operation.machine, id: operation.id, ...toIfRevisionField(operation) };
      return send(Machine.Delete, request, ({ deleted }) => ({ kind: "deleteState", deleted: parseUint64(deleted) }));
    }
    case "list":
    case "listStates":
      return sendList(send, operation);
    case "completeEffect":
      return send(Effect.Complete, operation, ({ accepted }) => ({ kind: "completeEffect", accepted }));
    case "pollEffects":
      return send(
        Effect.Poll,
        { ...operation, types: [...operation.types], running: [...operation.running] },
        toPolled,
      );
    case "txn": {
      const [txn, { idempotencyKey }] = [txnRequestOf(operation), operation];
      return idempotencyKey === undefined
        ? send(KV.Txn, txn, txnAnswerOf)
        : send(KV.TxnOnce, { idempotencyKey, txn }, txnAnswerOf);
    }
  }
}

function sendList(
  send: ReturnType<typeof createSender>,
  operation: SessionOperation & { readonly kind: "list" | "listStates" },
): Promise<CallResult<OperationResponse>> {
  const flags = { noSnapshot: operation.noSnapshot === true, release: operation.release === true };
  if (operation.kind === "listStates") {
    return send(services.Machine.List, { ...operation, ...flags }, ({ states, next, mark, compared }) => {
      return {
        kind: "listStates",
        states: states.map(withNumericVersion),
        next,
        mark,
        compared: parseUint64(compared),
      };
    });
  }
  const request = { ...operation, ...flags, withTtl: operation.withTtl === true, keys: [...operation.keys] };
  return send(services.KV.List, request, (page) => {
    const entries = page.entries.map(({ ttlMs, ...entry }) =>
      ttlMs === undefined ? withNumericVersion(entry) : { ...withNumericVersion(entry), ttlMs: parseUint64(ttlMs) },
    );
    return { kind: "list", entries, next: page.next, mark: page.mark, compared: parseUint64(page.compared) };
  });
}

function createSender(
  endpoint: Callee,
  operation: SessionOperation,
  limitMs: number,
  signal: AbortSignal,
  limitMsMax: number,
) {
  return async <Request extends object, Response extends { readonly header: ResponseHeaderReceived | null }>(
    method: Method<Request, Response>,
    request: Request,
    toResult: (response: Response) => SessionAnswer,
  ): Promise<CallResult<OperationResponse>> => {
    inheritTrace(request, operation);
    const answer = await endpoint.unary(method, request, limitMs, signal, limitMsMax);
    if (answer.kind !== "answered") return answer;
    const { response } = answer;
    return { kind: "answered", response: { answer: toResult(response), header: decodeHeader(response.header) } };
  };
}

function toPolled({ effects, cancelled }: ReturnType<typeof services.Effect.Poll.responseDeserialize>): SessionAnswer {
  return { kind: "pollEffects", effects: effects.map(withNumericVersion), cancelled };
}

type Put = SessionOperation & { readonly kind: "put" };

/** Selects the most specific RPC that can express the options of a put. */
function selectPutMethod(put: Put): typeof services.KV.Write {
  if (put.condition !== undefined || put.idempotencyKey !== undefined) return services.KV.Write;
  return put.expiry === undefined || put.expiry.kind === "noExpiry" ? services.KV.Put : services.Lease.Put;
}

function toPutRequest({ key, value, condition, expiry, idempotencyKey }: Put): WriteRequest {
  return {
    key,
    value: asBuffer(value),
    ...(condition && (condition.kind === "absent" ? { absent: {} } : { revision: condition.revision })),
    ...(expiry?.kind === "lease" && { lease: expiry.lease }),
    ...(expiry?.kind === "ttlMs" && { ttlMs: expiry.ttlMs }),
    ...(expiry?.kind === "noExpiry" && { noExpiry: {} }),
    ...(idempotencyKey !== undefined && { idempotencyKey }),
  };
}

function withNumericVersion<Listed extends { readonly version: string }>(
  listed: Listed,
): Omit<Listed, "version"> & { readonly version: number } {
  return { ...listed, version: parseUint64(listed.version) };
}

function toIfRevisionField({ ifRevision }: { readonly ifRevision: string | undefined }): { ifRevision?: string } {
  return ifRevision === undefined ? {} : { ifRevision };
}

function toCasRequest({ key, expected, value }: SessionOperation & { readonly kind: "compareAndSet" }): WriteRequest {
  const request = { key, value: asBuffer(value) };
  return expected?.kind === "revision" ? { ...request, revision: expected.revision } : { ...request, absent: {} };
}

/** Views the bytes as a Buffer, without copying them. */
export function asBuffer({ buffer, byteOffset, byteLength }: Uint8Array): Buffer {
  return Buffer.from(buffer, byteOffset, byteLength);
}
