import * as codec from "../gen/session-codec.ts";
import type { Txn } from "../txn/txn.ts";
import { DecodeError, WireReader } from "../wire/wire-reader.ts";
import type { WireWriter } from "../wire/wire-writer.ts";

/** The condition of a compare-and-set: the key must have this revision, or must not exist. */
export type ExpectedContent = NonNullable<codec.CompareAndSetRequest["expected"]>;

/** The paging and ordering fields that key and instance listings share. */
export interface ListPart
  extends Pick<codec.ListRequest, "prefix" | "after" | "limit" | "reverse" | "snapshot" | "mark"> {}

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

/** The field number of `SessionRequests.requests`. */
const requestsField = 1;

/** The limit on the requests and transaction elements in one message. A two-byte request decodes to a much larger object. */
const requestsMax = 65_536;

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

/**
 * Whether the operation has an option that the sessions of release 0.2.0 do not support. Such an operation has its own
 * `oneof` case, so an older node rejects it instead of ignoring the option.
 */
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

/** Undefined for a `TxnOnceRequest` without a transaction. */
function fromWire(wire: WireOperation): SessionOperation | undefined {
  if (wire?.kind === "txnOnce") return wire.txn && { kind: "txn", ...wire.txn, idempotencyKey: wire.idempotencyKey };
  if (wire?.kind !== "write") return wire;
  const { key, value, expected, expiry, idempotencyKey } = wire;
  return { kind: "put", key, value, condition: expected, expiry, idempotencyKey };
}

/** Decodes a `SessionRequests` message. Throws a DecodeError if any part of it is malformed. */
export function readRequests(message: Buffer): readonly ReceivedRequest[] {
  const reader = new WireReader(message);
  const requests: ReceivedRequest[] = [];
  let count = 0;
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    if (field !== requestsField) {
      reader.skip();
      continue;
    }
    const wire = codec.readSessionRequest(reader);
    const { id, timeoutMs, traceparent, tracestate } = wire;
    const operation = fromWire(wire.operation);
    const request = (operation === wire.operation ? wire : { ...wire, operation }) as ReceivedRequest;
    requests.push(traceparent === undefined && tracestate !== undefined ? { id, timeoutMs, operation } : request);
    count++;
    if (operation?.kind === "txn")
      count += operation.compare.length + operation.success.length + operation.failure.length;
    if (count > requestsMax) throw new DecodeError(`a session message must have at most ${requestsMax} requests`);
  }
  return requests;
}
