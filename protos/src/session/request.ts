import * as codec from "../gen/session-codec.ts";
import type { Txn } from "../txn/txn.ts";
import { DecodeError, WireReader } from "../wire/wire-reader.ts";
import type { WireWriter } from "../wire/wire-writer.ts";

/** The condition of a compare-and-set: the key must have this revision, or must not exist. */
export type ExpectedContent = NonNullable<codec.CompareAndSetRequest["expected"]>;

/** The paging and ordering fields that key and instance listings share. */
export interface ListPart
  extends Pick<
    codec.ListRequest,
    "prefix" | "after" | "limit" | "reverse" | "snapshot" | "mark" | "noSnapshot" | "release"
  > {}

/** One operation of a session: the fields of the corresponding unary request, tagged with `kind`. */
export type SessionOperation =
  | Exclude<WireOperation, { readonly kind: "put" | "write" | "txn" | "txnOnce" } | undefined>
  | SessionPut
  | (Txn<TxnStep> & Pick<SessionPut, "idempotencyKey">);

type WireOperation = codec.SessionRequest["operation"];

/** A put. With any option it is encoded as a `WriteRequest`. */
interface SessionPut extends codec.PutRequest {
  readonly kind: "put";
  readonly condition?: ExpectedContent | undefined;
  readonly expiry?: codec.WriteRequest["expiry"];
  readonly idempotencyKey?: string | undefined;
}

/** An operation that a transaction can contain. */
export type TxnStep = NonNullable<codec.TxnOperation>;

/** One decoded request of a session. */
export interface ReceivedRequest {
  readonly id: number;
  /** The operation's timeout. 0 selects the longest timeout that the node allows. */
  readonly timeoutMs: number;
  /** Undefined if the operation is missing or unknown to this release. Its bytes are views of the message. */
  readonly operation: SessionOperation | undefined;
  /** The W3C Trace Context header of the caller's span, if the caller traces. */
  readonly traceparent?: string;
  /** Only present together with `traceparent`. */
  readonly tracestate?: string;
}

/** The field numbers of `SessionRequests.requests` and `SessionRequest.id`. */
const requestsField = 1;
const idField = 1;

/** The limit on the requests and transaction elements in one message. A two-byte request decodes to a much larger object. */
export const elementsMax = 65_536;

/** Returns how many elements an operation counts towards the per-message limit {@link elementsMax}. */
export function elementsOf(operation: SessionOperation | undefined): number {
  if (operation?.kind !== "txn") return 1;
  return 1 + operation.compare.length + operation.success.length + operation.failure.length;
}

/** The size of the last request, which predicts the width of the next length prefix. */
let lastBytes = 0;

/** Appends one request to the `SessionRequests` message in `writer`. */
export function writeRequest(
  writer: WireWriter,
  id: number,
  timeoutMs: number,
  operation: SessionOperation,
  traceparent?: string,
  tracestate?: string,
): void {
  writer.begin(requestsField, lastBytes);
  codec.writeSessionRequest(writer, { id, timeoutMs, operation: toWire(operation), traceparent, tracestate });
  lastBytes = writer.end();
}

/** Whether the operation has a write option, for which it has its own `oneof` case. */
export function hasWriteOptions(operation: SessionOperation): boolean {
  if (operation.kind === "txn") return operation.idempotencyKey !== undefined;
  return (
    operation.kind === "put" && (operation.condition ?? operation.expiry ?? operation.idempotencyKey) !== undefined
  );
}

function toWire(operation: SessionOperation): WireOperation {
  if (!hasWriteOptions(operation)) return operation;
  if (operation.kind === "txn")
    return { kind: "txnOnce", idempotencyKey: operation.idempotencyKey ?? "", txn: operation };
  const { key, value, condition, expiry, idempotencyKey } = operation as SessionPut;
  return { kind: "write", key, value, expected: condition, expiry, idempotencyKey };
}

/**
 * Converts a decoded operation to a `SessionOperation`. Returns undefined for a `TxnOnceRequest` without a transaction.
 */
function fromWire(wire: WireOperation): SessionOperation | undefined {
  if (wire?.kind === "txnOnce") return wire.txn && { kind: "txn", ...wire.txn, idempotencyKey: wire.idempotencyKey };
  if (wire?.kind !== "write") return wire;
  const { key, value, expected, expiry, idempotencyKey } = wire;
  return { kind: "put", key, value, condition: expected, expiry, idempotencyKey };
}

/**
 * Decodes a `SessionRequests` message. Throws a DecodeError if any part of it is malformed, except that a malformed
 * request with a readable id is passed to `onMalformed`, if that is given. An id above 2^53 - 1 is a decimal string.
 */
export function readRequests(
  message: Buffer,
  onMalformed?: (id: number | string, error: DecodeError) => void,
): readonly ReceivedRequest[] {
  try {
    return collectRequests(message, codec.readSessionRequest);
  } catch (error) {
    if (onMalformed === undefined || !(error instanceof DecodeError)) throw error;
  }
  // Decode each request with its own reader. This is slower, but a malformed request does not affect the others.
  return collectRequests(message, (reader) => {
    const bytes = reader.bytes();
    try {
      return codec.readSessionRequest(new WireReader(bytes).beginRequest(), undefined, false);
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;
      onMalformed(readRequestId(bytes), error);
      return undefined;
    }
  });
}

/** A part ends with the request at which it reaches either size. */
const partRequests = 64;
const partBytes = 16 * 1024;

/**
 * Splits a `SessionRequests` message into smaller ones, which are views of it. If there are several, it has checked that
 * {@link readRequests} with `onMalformed` accepts the whole message, without ever holding more than one part decoded.
 */
export function splitRequests(message: Buffer): readonly Buffer[] {
  const reader = new WireReader(message);
  const parts: Buffer[] = [];
  let [start, requests, elements] = [0, 0, 0];
  const addPart = (): void => {
    const part = message.subarray(start, reader.position);
    for (const { operation } of readRequests(part, () => elements++)) elements += elementsOf(operation);
    checkElements(elements);
    parts.push(part);
    [start, requests] = [reader.position, 0];
  };
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    reader.skip();
    if (field === requestsField) requests++;
    const isFull = requests >= partRequests || reader.position - start >= partBytes;
    if (isFull && reader.position < message.length) addPart();
  }
  if (parts.length === 0) return [message];
  addPart();
  return parts;
}

function checkElements(count: number): void {
  if (count > elementsMax) throw new DecodeError(`a session message must have at most ${elementsMax} requests`);
}

function collectRequests(
  message: Buffer,
  read: (reader: WireReader) => codec.SessionRequest | undefined,
): ReceivedRequest[] {
  const reader = new WireReader(message);
  const requests: ReceivedRequest[] = [];
  let count = 0;
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    if (field !== requestsField) {
      reader.skip();
      continue;
    }
    const wire = read(reader.beginRequest());
    const request = wire && toReceivedRequest(wire);
    if (request !== undefined) requests.push(request);
    count += elementsOf(request?.operation);
    checkElements(count);
  }
  return requests;
}

function toReceivedRequest(wire: codec.SessionRequest): ReceivedRequest {
  const { id, timeoutMs, traceparent, tracestate } = wire;
  const operation = fromWire(wire.operation);
  if (traceparent === undefined && tracestate !== undefined) return { id, timeoutMs, operation };
  return (operation === wire.operation ? wire : { ...wire, operation }) as ReceivedRequest;
}

/** The id of a malformed request. Throws a DecodeError if the request is unreadable before its id. */
function readRequestId(request: Buffer): number | string {
  const reader = new WireReader(request);
  let id: string | undefined;
  try {
    for (let field = reader.next(); field !== 0; field = reader.next()) {
      if (field === idField) id = reader.uint64();
      else reader.skip();
    }
  } catch (error) {
    // Do not guess the id: an error response with the wrong id would report another operation as not applied.
    if (id === undefined) throw error;
  }
  return id === undefined || Number.isSafeInteger(Number(id)) ? Number(id ?? 0) : id;
}
