import { type Txn, partsOf, readTxn, writeTxn } from "../txn/codec.ts";
import { DecodeError, WireReader } from "../wire/wire-reader.ts";
import type { WireWriter } from "../wire/wire-writer.ts";

/** What a compare-and-set expects of its key. */
export type ExpectedContent = { readonly kind: "revision"; readonly revision: string } | { readonly kind: "absent" };

/** Which part of a list is wanted. */
export interface ListPart {
  readonly prefix: string;
  /** Empty for the first page. */
  readonly after: string;
  /** 0 for what the node usually answers. */
  readonly limit: number;
  /** From the last entry to the first. */
  readonly reverse: boolean;
  /** All pages as of one instant. */
  readonly snapshot: boolean;
  /** What the page before of a snapshot answered; empty for the first. */
  readonly mark: string;
}

/** One operation of a session, as the request of the unary call with that name has it. */
export type SessionOperation = PlainOperation | Txn<TxnStep>;

/** What a transaction may do. */
export type TxnStep = Extract<
  PlainOperation,
  { readonly kind: "get" | "put" | "delete" | "execute" | "readState" | "deleteState" }
>;

type PlainOperation =
  | { readonly kind: "get"; readonly key: string }
  | { readonly kind: "put"; readonly key: string; readonly value: Uint8Array }
  | { readonly kind: "delete"; readonly key: string; readonly ifRevision: string | undefined }
  | {
      readonly kind: "compareAndSet";
      readonly key: string;
      /** Undefined if the sender left it out, which the node refuses. */
      readonly expected: ExpectedContent | undefined;
      readonly value: Uint8Array;
    }
  | {
      readonly kind: "execute";
      readonly machine: string;
      readonly id: string;
      readonly transition: string;
      /** A JSON text; empty for a transition without input. */
      readonly inputJson: string;
      /** In a transaction: as a preview answered it. */
      readonly moment?: string | undefined;
    }
  | { readonly kind: "readState"; readonly machine: string; readonly id: string }
  | {
      readonly kind: "deleteState";
      readonly machine: string;
      readonly id: string;
      readonly ifRevision: string | undefined;
    }
  | (ListPart & {
      readonly kind: "list";
      readonly keysOnly: boolean;
      /** Requests the remaining TTL of each key. */
      readonly withTtl?: boolean | undefined;
      /** These keys alone, at one instant; empty for all that begin with the prefix. */
      readonly keys: readonly string[];
    })
  | (ListPart & { readonly kind: "listStates"; readonly machine: string });

/** One request of a message, as it arrives. */
export interface ReceivedRequest {
  readonly id: number;
  /** How long the caller waits; 0 for as long as the node allows. */
  readonly timeoutMs: number;
  /** Undefined if there is none, or none that is known here. Its bytes are views on the message. */
  readonly operation: SessionOperation | undefined;
  /** The caller's span, in the form of W3C Trace Context; not there where it does not trace. */
  readonly traceparent?: string;
  /** Only present together with `traceparent`. */
  readonly tracestate?: string;
}

/** The names of a request's fields in session.proto, with their numbers. */
const field = {
  id: 1,
  timeoutMs: 2,
  get: 3,
  put: 4,
  delete: 5,
  compareAndSet: 6,
  execute: 7,
  readState: 8,
  deleteState: 9,
  list: 10,
  listStates: 11,
  txn: 12,
  traceparent: 13,
  tracestate: 14,
} as const;

/** The fields of a transaction's operations. */
const inTxn: ReadonlySet<number> = new Set([
  field.get,
  field.put,
  field.delete,
  field.execute,
  field.readState,
  field.deleteState,
]);

/** More than a request's numbers and tags take. */
const envelopeBytes = 24;
const noBytes = new Uint8Array(0);

/** Adds one request to the `SessionRequests` that is being written. */
export function writeRequest(
  writer: WireWriter,
  id: number,
  timeoutMs: number,
  operation: SessionOperation,
  traceparent?: string,
  tracestate?: string,
): void {
  const bytes = operation.kind === "put" || operation.kind === "compareAndSet" ? operation.value.length : 0;
  writer.begin(1, envelopeBytes + bytes);
  writer.varint(field.id, id);
  if (timeoutMs !== 0) writer.varint(field.timeoutMs, timeoutMs);
  writeField(writer, operation, bytes);
  if (traceparent !== undefined) writer.text(field.traceparent, traceparent);
  if (tracestate !== undefined) writer.text(field.tracestate, tracestate);
  writer.end();
}

function writeField(writer: WireWriter, operation: SessionOperation, bytes: number): void {
  writer.begin(field[operation.kind], bytes);
  writeOperation(writer, operation);
  writer.end();
}

/**
 * The most requests of one message, and parts of its transactions: the shortest take two bytes, and as objects a hundred
 * times as much.
 */
const requestsMax = 65_536;

/** Every request of a `SessionRequests`. Throws a DecodeError, and then none of them is to be believed. */
export function readRequests(message: Buffer): readonly ReceivedRequest[] {
  const reader = new WireReader(message);
  const requests: ReceivedRequest[] = [];
  let parts = 0;
  for (let number = reader.next(); number !== 0; number = reader.next()) {
    if (number === 1) {
      const request = readRequest(reader);
      if (request.operation?.kind === "txn") parts += partsOf(request.operation);
      requests.push(request);
    } else reader.skip();
    if (requests.length + parts > requestsMax) throw new DecodeError(`a message has more than ${requestsMax} requests`);
  }
  return requests;
}

function writeOperation(writer: WireWriter, operation: SessionOperation): void {
  switch (operation.kind) {
    case "get":
      writer.text(1, operation.key);
      return;
    case "put":
      writer.text(1, operation.key);
      writer.bytes(2, operation.value);
      return;
    case "delete":
      writer.text(1, operation.key);
      if (operation.ifRevision !== undefined) writer.text(2, operation.ifRevision);
      return;
    case "compareAndSet":
      writer.text(1, operation.key);
      if (operation.expected?.kind === "revision") writer.text(2, operation.expected.revision);
      if (operation.expected?.kind === "absent") writer.bytes(3, noBytes);
      writer.bytes(4, operation.value);
      return;
    case "execute":
      writer.text(1, operation.machine);
      writer.text(2, operation.id);
      writer.text(3, operation.transition);
      if (operation.inputJson !== "") writer.text(4, operation.inputJson);
      if (operation.moment !== undefined) writer.text(5, operation.moment);
      return;
    case "readState":
      writer.text(1, operation.machine);
      writer.text(2, operation.id);
      return;
    case "deleteState":
      writer.text(1, operation.machine);
      writer.text(2, operation.id);
      if (operation.ifRevision !== undefined) writer.text(3, operation.ifRevision);
      return;
    case "list":
      writer.text(1, operation.prefix);
      writer.text(2, operation.after);
      writer.varint(3, operation.limit);
      writer.bool(4, operation.keysOnly);
      writeOrder(writer, operation);
      for (const key of operation.keys) writer.text(8, key);
      if (operation.withTtl === true) writer.bool(9, true);
      return;
    case "listStates":
      writer.text(1, operation.machine);
      writer.text(2, operation.after);
      writer.varint(3, operation.limit);
      writer.text(4, operation.prefix);
      writeOrder(writer, operation);
      return;
    case "txn":
      writeTxn(writer, operation, (one) => writeField(writer, one, "value" in one ? one.value.length : 0));
  }
}

/** What both lists have under the same numbers; most have none of it. */
function writeOrder(writer: WireWriter, { reverse, snapshot, mark }: ListPart): void {
  if (reverse) writer.bool(5, true);
  if (snapshot) writer.bool(6, true);
  if (mark !== "") writer.text(7, mark);
}

function readRequest(reader: WireReader): ReceivedRequest {
  let id = 0;
  let timeoutMs = 0;
  let operation: SessionOperation | undefined;
  let traceparent: string | undefined;
  let tracestate: string | undefined;
  const outer = reader.enter();
  for (let number = reader.next(); number !== 0; number = reader.next()) {
    if (number === field.id) id = reader.varint();
    else if (number === field.timeoutMs) timeoutMs = reader.varint();
    else if (number >= field.get && number <= field.txn) operation = readField(reader, number);
    else if (number === field.traceparent) traceparent = reader.text();
    else if (number === field.tracestate) tracestate = reader.text();
    else reader.skip();
  }
  reader.leave(outer);
  // Other codecs write the text that is not there, too.
  if (!traceparent) return { id, timeoutMs, operation };
  return { id, timeoutMs, operation, traceparent, ...(tracestate ? { tracestate } : {}) };
}

function readField(reader: WireReader, number: number): SessionOperation {
  const around = reader.enter();
  const operation =
    number === field.txn
      ? readTxn(reader, (one) => {
          if (inTxn.has(one)) return readField(reader, one) as TxnStep;
          reader.skip();
          return undefined;
        })
      : readOperation(reader, number);
  reader.leave(around);
  return operation;
}

function readOperation(reader: WireReader, number: number): PlainOperation {
  switch (number) {
    case field.get:
      return readGet(reader);
    case field.put:
      return readPut(reader);
    case field.delete:
      return readDelete(reader);
    case field.compareAndSet:
      return readCompareAndSet(reader);
    case field.deleteState:
      return readDeleteState(reader);
    case field.list:
      return readList(reader);
    case field.listStates:
      return readListStates(reader);
    default:
      return readMachineOperation(reader, number === field.execute ? "execute" : "readState");
  }
}

function readGet(reader: WireReader): PlainOperation {
  let key = "";
  for (let number = reader.next(); number !== 0; number = reader.next()) {
    if (number === 1) key = reader.text();
    else reader.skip();
  }
  return { kind: "get", key };
}

function readPut(reader: WireReader): PlainOperation {
  let key = "";
  let value: Uint8Array = noBytes;
  for (let number = reader.next(); number !== 0; number = reader.next()) {
    if (number === 1) key = reader.text();
    else if (number === 2) value = reader.bytes();
    else reader.skip();
  }
  return { kind: "put", key, value };
}

function readDelete(reader: WireReader): PlainOperation {
  let key = "";
  let ifRevision: string | undefined;
  for (let number = reader.next(); number !== 0; number = reader.next()) {
    if (number === 1) key = reader.text();
    else if (number === 2) ifRevision = reader.text();
    else reader.skip();
  }
  return { kind: "delete", key, ifRevision };
}

function readCompareAndSet(reader: WireReader): PlainOperation {
  let key = "";
  let expected: ExpectedContent | undefined;
  let value: Uint8Array = noBytes;
  for (let number = reader.next(); number !== 0; number = reader.next()) {
    if (number === 1) key = reader.text();
    else if (number === 2) expected = { kind: "revision", revision: reader.text() };
    else if (number === 3) {
      reader.bytes();
      expected = { kind: "absent" };
    } else if (number === 4) value = reader.bytes();
    else reader.skip();
  }
  return { kind: "compareAndSet", key, expected, value };
}

function readDeleteState(reader: WireReader): PlainOperation {
  let [machine, id] = ["", ""];
  let ifRevision: string | undefined;
  for (let number = reader.next(); number !== 0; number = reader.next()) {
    if (number === 1) machine = reader.text();
    else if (number === 2) id = reader.text();
    else if (number === 3) ifRevision = reader.text();
    else reader.skip();
  }
  return { kind: "deleteState", machine, id, ifRevision };
}

function readList(reader: WireReader): PlainOperation {
  let [prefix, after, limit, keysOnly] = ["", "", 0, false];
  let [reverse, snapshot, mark, withTtl] = [false, false, "", false];
  const keys: string[] = [];
  for (let number = reader.next(); number !== 0; number = reader.next()) {
    if (number === 1) prefix = reader.text();
    else if (number === 2) after = reader.text();
    else if (number === 3) limit = reader.varint();
    else if (number === 4) keysOnly = reader.bool();
    else if (number === 5) reverse = reader.bool();
    else if (number === 6) snapshot = reader.bool();
    else if (number === 7) mark = reader.text();
    else if (number === 8) keys.push(reader.text());
    else if (number === 9) withTtl = reader.bool();
    else reader.skip();
  }
  return { kind: "list", prefix, after, limit, reverse, snapshot, mark, keysOnly, keys, withTtl };
}

function readListStates(reader: WireReader): PlainOperation {
  let [machine, after, limit, prefix] = ["", "", 0, ""];
  let [reverse, snapshot, mark] = [false, false, ""];
  for (let number = reader.next(); number !== 0; number = reader.next()) {
    if (number === 1) machine = reader.text();
    else if (number === 2) after = reader.text();
    else if (number === 3) limit = reader.varint();
    else if (number === 4) prefix = reader.text();
    else if (number === 5) reverse = reader.bool();
    else if (number === 6) snapshot = reader.bool();
    else if (number === 7) mark = reader.text();
    else reader.skip();
  }
  return { kind: "listStates", machine, prefix, after, limit, reverse, snapshot, mark };
}

function readMachineOperation(reader: WireReader, kind: "execute" | "readState"): PlainOperation {
  let [machine, id, transition, inputJson] = ["", "", "", ""];
  let moment: string | undefined;
  for (let number = reader.next(); number !== 0; number = reader.next()) {
    if (number === 1) machine = reader.text();
    else if (number === 2) id = reader.text();
    else if (number === 3 && kind === "execute") transition = reader.text();
    else if (number === 4 && kind === "execute") inputJson = reader.text();
    else if (number === 5 && kind === "execute") moment = reader.text();
    else reader.skip();
  }
  if (kind === "readState") return { kind, machine, id };
  const plain = { kind, machine, id, transition, inputJson };
  return moment === undefined ? plain : { ...plain, moment };
}
