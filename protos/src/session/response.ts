import * as codec from "../gen/session-codec.ts";
import type { TxnAnswer } from "../txn/txn.ts";
import { WireReader } from "../wire/wire-reader.ts";
import type { WireWriter } from "../wire/wire-writer.ts";

/** The result of a successful session operation: the fields of the corresponding unary response, tagged with `kind`. */
export type SessionAnswer =
  Exclude<codec.SessionResponse["result"], { readonly kind: "txn" | "error" } | undefined> | TxnAnswer<TxnStepAnswer>;

/** The result of one operation in a transaction. */
export type TxnStepAnswer = NonNullable<codec.TxnResult>;

/** The error of a failed session operation, with the same information as the status and trailers of a unary call. */
export interface SessionFailure extends codec.SessionError {
  readonly kind: "error";
}

/** The result of a session operation. */
export type SessionResult = SessionAnswer | SessionFailure;

/** Identifies the cluster, node and configuration that the responses in a message come from. */
export interface SessionHeader extends codec.ResponseHeader {}

/** One key in a listing. */
export interface ListedKey extends codec.ListEntry {}

/** One state machine instance in a listing. */
export interface ListedMachine extends codec.ListedState {}

/** One decoded response of a session. */
export interface ReceivedResponse {
  readonly id: number;
  /** Undefined if the result is missing or unknown to this release. Its bytes are views of the message. */
  readonly result: SessionResult | undefined;
}

/** A decoded `SessionResponses` message. */
export interface ReceivedResponses extends codec.SessionResponses {
  readonly responses: readonly ReceivedResponse[];
}

const empty: codec.SessionResponses = { header: undefined, responses: [], draining: false };

/** The field number of `SessionResponses.responses`. */
const responsesField = 2;

/** The field number of `SessionResponse.id`. */
const idField = 1;

/** The size of the last response, which predicts the width of the next length prefix. */
let lastBytes = 0;

/** Appends the header to the `SessionResponses` message in `writer`. */
export function writeHeader(writer: WireWriter, header: SessionHeader): void {
  codec.writeSessionResponses(writer, { ...empty, header });
}

/** Marks the `SessionResponses` message in `writer` as coming from a node that is shutting down. */
export function writeDraining(writer: WireWriter): void {
  codec.writeSessionResponses(writer, { ...empty, draining: true });
}

/**
 * Appends the URL of the node that owns the written keys, as a routing hint, to the `SessionResponses` message in
 * `writer`.
 */
export function writeOwnerUrl(writer: WireWriter, ownerUrl: string): void {
  codec.writeSessionResponses(writer, { ...empty, ownerUrl });
}

/** Appends one response to the `SessionResponses` message in `writer`. An id above 2^53 - 1 is a decimal string. */
export function writeResponse(writer: WireWriter, id: number | string, result: SessionResult): void {
  writer.begin(responsesField, lastBytes);
  if (typeof id === "string") writer.uint64(idField, id);
  codec.writeSessionResponse(writer, { id: typeof id === "string" ? 0 : id, result });
  lastBytes = writer.end();
}

/** Decodes a `SessionResponses` message. Throws a DecodeError if it is malformed. */
export function readResponses(message: Buffer): ReceivedResponses {
  return codec.readSessionResponses(new WireReader(message), undefined, false);
}
