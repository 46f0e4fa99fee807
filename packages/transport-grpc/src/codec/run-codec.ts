import { DecodeError, type WireReader, type WireWriter } from "@quorate/protos/contract";
import type { ResponseBody, Ballot, Message, RequestBody } from "@quorate/replica";
import { copyShortLived, copyOf } from "@quorate/replica/internal";
import { type BodyOf, type Processes, type ProcessTable, processAt, retainValue } from "./body-codec.ts";
import { checkBallot, isZeroBallot, checkEncodable } from "./ballot-codec.ts";

/**
 * The messages that make up nearly all traffic. A node starts rounds for many keys with consecutive attempt numbers, so
 * a run of such messages is encoded as one `PeerMessage` with a column for each field that varies.
 */
export type RunBody = Extract<RequestBody | ResponseBody, { readonly kind: keyof typeof bodyFields }>;

/** The field numbers of `PeerMessage`. */
const bodyFields = { accept: 4, read: 5, accepted: 13, observed: 15, confirm: 34, confirmed: 35 } as const;

/**
 * The maximum number of messages in a frame. The frame size does not bound it, because a run of responses can be
 * encoded as a count. A node has far fewer rounds in flight.
 */
export const messagesMax: number = 64 * 1024;

/** The estimated encoded size of a row, excluding its key and value. */
const rowBytes = 16;

/**
 * The message kinds that can be encoded together with the preceding message of the same kind, regardless of their
 * bodies.
 */
const alwaysMergeable: ReadonlySet<Message["body"]["kind"]> = new Set(["read", "observed", "confirmed"]);

/** Whether a body is encoded as a run, even if it is alone. */
export function isRunBody(body: RequestBody | ResponseBody): body is RunBody {
  return Object.hasOwn(bodyFields, body.kind);
}

/** Returns the messages from `start` on that can be encoded as one run. The first must have a {@link RunBody}. */
export function collectRun(messages: readonly Message[], start: number): readonly Message[] {
  let end = start + 1;
  while (end < messages.length && extendsRun(messages[end - 1] as Message, messages[end] as Message)) end++;
  return messages.slice(start, end);
}

function extendsRun(before: Message, message: Message): boolean {
  if (message.attempt !== before.attempt + 1 || message.kind !== before.kind) return false;
  if (message.kind === "answer" && before.kind === "answer" && message.process !== before.process) return false;
  const last = before.body;
  const body = message.body;
  if (body.kind === "confirm" && last.kind === "confirm" && body.omitsValue !== last.omitsValue) return false;
  if ((body.kind === "accept" && last.kind === "accept") || (body.kind === "confirm" && last.kind === "confirm")) {
    return body.ballot.epoch === last.ballot.epoch && body.ballot.proposer === last.ballot.proposer;
  }
  if (body.kind === "accepted" && last.kind === "accepted") return body.nextPromised === last.nextPromised;
  return body.kind === last.kind && alwaysMergeable.has(body.kind);
}

/**
 * Writes a run as a field of a `PeerMessage`, given its first body and estimated size. Throws a RangeError for ballots
 * that cannot be encoded.
 */
export function writeRun(
  writer: WireWriter,
  first: RunBody,
  run: readonly Message[],
  bytes: number,
  processes: ProcessTable,
): void {
  if (first.kind === "confirmed") return writer.varint(bodyFields.confirmed, run.length);
  writer.begin(bodyFields[first.kind], bytes);
  if (first.kind === "accept" || first.kind === "confirm") {
    writer.double(1, first.ballot.epoch);
    writer.varint(2, processes.position(first.ballot.proposer));
    if (first.kind === "confirm" && first.omitsValue === true) writer.bool(7, true);
  } else if (first.kind === "accepted") {
    writer.bool(1, first.nextPromised);
    writer.varint(2, run.length);
  }
  for (const { body } of run) writeRow(writer, body as RunBody, processes);
  writer.end();
}

function writeRow(writer: WireWriter, body: RunBody, processes: ProcessTable): void {
  switch (body.kind) {
    case "accept":
      writer.text(3, body.key);
      writer.varint(4, checkEncodable(body.ballot).counter);
      writer.varint(5, body.next === undefined ? 0 : checkNextBallot(body, body.next).counter);
      writer.bytes(6, body.value);
      return;
    case "read":
      return writer.text(1, body.key);
    case "confirm":
      writer.text(3, body.key);
      return writer.varint(4, checkEncodable(body.ballot).counter);
    case "observed":
      writer.varint(1, checkEncodable(body.accepted).epoch);
      writer.varint(2, body.accepted.counter);
      writer.varint(3, processes.position(body.accepted.proposer));
      if (body.value !== undefined) writer.bytes(4, body.value);
      return;
    case "accepted":
    case "confirmed":
    // The bodies are identical, so only their count is written.
  }
}

/** Estimates the encoded size of a run, in bytes. */
export function estimateRunSize(run: readonly Message[]): number {
  let bytes = rowBytes;
  for (const { body } of run) {
    if ("key" in body) bytes += rowBytes + body.key.length;
    if ("value" in body) bytes += rowBytes + (body.value?.length ?? 0);
  }
  return bytes;
}

/**
 * Validates the ballot that an accept carries for the next round. The acceptor requires the same epoch and proposer, so
 * only its counter is encoded.
 */
export function checkNextBallot({ ballot }: BodyOf<"accept">, next: Ballot): Ballot {
  if (next.epoch === ballot.epoch && next.proposer === ballot.proposer) return checkEncodable(next);
  throw new RangeError(
    `internal error: the next ballot ${JSON.stringify(next)} must have the same epoch and proposer as ${JSON.stringify(ballot)}`,
  );
}

/**
 * Reads the bodies in field `field` of a `PeerMessage`, or returns undefined if the field is not a run. Throws on
 * anything that {@link writeRun} does not produce. The bodies share no memory with the input.
 */
export function readRun(field: number, reader: WireReader, processes: Processes): readonly RunBody[] | undefined {
  switch (field) {
    case bodyFields.accept:
      return readAccepts(reader, processes);
    case bodyFields.read:
      return decodeReadRequests(reader);
    case bodyFields.accepted:
      return readAcceptedReplies(reader);
    case bodyFields.observed:
      return readObservedReplies(reader, processes);
    case bodyFields.confirm:
      return readConfirms(reader, processes);
    case bodyFields.confirmed:
      return repeatBody({ kind: "confirmed" }, reader.varint());
    default:
      return undefined;
  }
}

function readAccepts(reader: WireReader, processes: Processes): readonly RunBody[] {
  const { keys, ballots, nexts, values } = readRounds(reader, processes);
  for (const column of [nexts, values]) checkRows(column.length, keys.length);
  return keys.map((key, row) => {
    const ballot = ballots[row] as Ballot;
    const counter = nexts[row] as number;
    const { epoch, proposer } = ballot;
    const next = counter === 0 ? undefined : checkBallot({ epoch, counter, proposer });
    return { kind: "accept", key, ballot, value: values[row] as Uint8Array, next };
  });
}

/** Reads the columns of one process's rounds. `nexts` and `values` are present only for accepts. */
function readRounds(reader: WireReader, processes: Processes) {
  let epoch = 0;
  let position = 0;
  let omitsValue = false;
  const keys: string[] = [];
  const counters: number[] = [];
  const nexts: number[] = [];
  const values: Uint8Array[] = [];
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    if (field === 3) keys.push(reader.text());
    else if (field === 4) counters.push(reader.varint());
    else if (field === 5) nexts.push(reader.varint());
    else if (field === 6) values.push(retainValue(reader.bytes(), copyOf));
    else if (field === 1) epoch = reader.double();
    else if (field === 2) position = reader.varint();
    else if (field === 7) omitsValue = reader.bool();
    else reader.skip();
  }
  reader.leave(outer);
  checkRows(counters.length, keys.length);
  const proposer = processAt(position, processes);
  const ballots = counters.map((counter) => checkBallot({ epoch, counter, proposer }));
  return { keys, ballots, nexts, values, omitsValue };
}

function decodeReadRequests(reader: WireReader): readonly RunBody[] {
  const bodies: RunBody[] = [];
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    if (field === 1) bodies.push({ kind: "read", key: reader.text() });
    else reader.skip();
  }
  reader.leave(outer);
  return bodies;
}

function readConfirms(reader: WireReader, processes: Processes): readonly RunBody[] {
  const { keys, ballots, omitsValue } = readRounds(reader, processes);
  return keys.map((key, row) => {
    const body = { kind: "confirm", key, ballot: ballots[row] as Ballot } as const;
    return omitsValue ? { ...body, omitsValue } : body;
  });
}

/** Expands the count of acceptances into one body each. */
function readAcceptedReplies(reader: WireReader): readonly RunBody[] {
  let nextPromised = false;
  let count = 0;
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    if (field === 1) nextPromised = reader.bool();
    else if (field === 2) count = reader.varint();
    else reader.skip();
  }
  reader.leave(outer);
  return repeatBody({ kind: "accepted", nextPromised }, count);
}

function readObservedReplies(reader: WireReader, processes: Processes): readonly RunBody[] {
  const epochs: number[] = [];
  const counters: number[] = [];
  const positions: number[] = [];
  const values: Uint8Array[] = [];
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    if (field === 1) epochs.push(reader.varint());
    else if (field === 2) counters.push(reader.varint());
    else if (field === 3) positions.push(reader.varint());
    else if (field === 4) values.push(retainValue(reader.bytes(), copyShortLived));
    else reader.skip();
  }
  reader.leave(outer);
  for (const column of [counters, positions]) checkRows(column.length, epochs.length);
  let taken = 0;
  const bodies = epochs.map((epoch, row): RunBody => {
    const proposer = processAt(positions[row] as number, processes);
    const accepted = checkBallot({ epoch, counter: counters[row] as number, proposer });
    // A register has a value if and only if something was accepted (see `Register` in synod).
    return { kind: "observed", accepted, value: isZeroBallot(accepted) ? undefined : values[taken++] };
  });
  if (taken !== values.length) {
    throw new DecodeError("an accepted ballot and its value must both be present or both be absent");
  }
  return bodies;
}

/** Bodies are immutable, so the messages of a run share one. */
function repeatBody(body: RunBody, count: number): readonly RunBody[] {
  // oxlint-disable-next-line unicorn/no-new-array -- Array.from is many times slower.
  if (count <= messagesMax) return new Array<RunBody>(count).fill(body);
  throw new DecodeError(`malformed peer message: a batch may have at most ${messagesMax} responses, got ${count}`);
}

function checkRows(rows: number, expected: number): void {
  if (rows !== expected)
    throw new DecodeError(
      `malformed peer message: a batch has ${expected} messages, but a per-message field has ${rows} entries`,
    );
}
