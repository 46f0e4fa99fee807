import { DecodeError, WireReader } from "@quorate/protos/contract";
import type { Frame, Message, RequestBody, ResponseBody } from "@quorate/replica";
import { isRequestBody } from "@quorate/replica/internal";
import { codecForField } from "./codecs.ts";
import { type Processes, checkUint, processAt } from "./body-codec.ts";
import {
  emptyPrefix,
  findReceivedPrefix,
  intern,
  prefixFieldMax,
  readPrefixField,
  rememberReceivedPrefix,
} from "./frame-prefix.ts";
import { messagesMax, readRun } from "./run-codec.ts";

/**
 * Decodes and validates a frame from a peer. Throws if the bytes are malformed. The frame shares no memory with
 * `bytes`.
 */
export function decodeFrame(bytes: Uint8Array): Frame {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  const known = findReceivedPrefix(buffer);
  const reader = new WireReader(buffer, known?.bytes.length);
  let prefix = known?.prefix ?? emptyPrefix;
  const processes = [""];
  const seen: { readonly position: number; readonly durable: number }[] = [];
  const messages: Message[] = [];
  const unread: number[] = [];
  let prefixFields = 0;
  let durable = 0;
  let isFull = false;
  let isLeaving = false;
  let wallMs = Number.NaN;
  let agreedMs = Number.NaN;
  let floorCounter: number | undefined;
  for (let field = reader.next(), count = 1; field !== 0; field = reader.next(), count++) {
    if (field === 11) readMessages(reader, processes, messages, unread);
    else if (field === 12) isFull = reader.varint() !== 0;
    else if (field === 13) wallMs = reader.double();
    else if (field === 14) agreedMs = reader.double();
    else if (field === 15) isLeaving = reader.varint() !== 0;
    else if (field === 16) floorCounter = checkUint(reader.double(), "floorCounter");
    else if (field === 10) processes.push(intern(reader.text()));
    else if (field === 9) seen.push(readSeenBatch(reader));
    else if (field === 8) durable = reader.double();
    else if (field > prefixFieldMax) reader.skip();
    else {
      prefix = readPrefixField(reader, field, prefix);
      // Only bytes that have no other field may be skipped in a later frame.
      if (known === undefined && ++prefixFields === count && field === prefixFieldMax)
        rememberReceivedPrefix(prefix, buffer.subarray(0, reader.position));
    }
  }
  const { cluster, from, to, epoch, configuration } = prefix;
  // Resolved last, because the process table follows these fields.
  const seenBatches = seen.map(({ position, durable: seenDurable }) => ({
    process: processAt(position, processes),
    durable: seenDurable,
  }));
  const frame: { -readonly [Field in keyof Frame]: Frame[Field] } = {
    cluster,
    from,
    to,
    configuration,
    epoch: checkUint(epoch, "epoch"),
    durable: checkUint(durable, "durable"),
    seen: seenBatches,
    messages,
  };
  if (floorCounter !== undefined) frame.floorCounter = floorCounter;
  if (isLeaving) frame.isLeaving = true;
  if (isFull) frame.isFull = true;
  // Ignore a timestamp that is not a number.
  if (Number.isFinite(wallMs)) frame.wallMs = wallMs;
  if (Number.isFinite(agreedMs)) frame.agreedMs = agreedMs;
  if (unread.length > 0) frame.unread = unread;
  return frame;
}

function readSeenBatch(reader: WireReader): { readonly position: number; readonly durable: number } {
  let position = 0;
  let durable = 0;
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    if (field === 1) position = reader.varint();
    else if (field === 2) durable = reader.double();
    else reader.skip();
  }
  reader.leave(outer);
  return { position, durable: checkUint(durable, "seen") };
}

/**
 * Reads one message, or a sequence of similar messages that was encoded as one. The process table must precede it, as
 * `encodeFrame` guarantees. For a request from a later version, the attempt is added to `unread`; a response from a
 * later version is ignored.
 */
function readMessages(reader: WireReader, processes: Processes, messages: Message[], unread: number[]): void {
  let attempt = 0;
  let position = 0;
  let isKnown = true;
  let bodies: readonly (RequestBody | ResponseBody)[] | undefined;
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    if (field === 1) attempt = reader.double();
    else if (field === 2) position = reader.varint();
    else if (bodies === undefined && isKnown) {
      bodies = readBodies(field, reader, processes);
      isKnown = bodies !== undefined;
    }
    // Reject a second body before decoding it, because each can expand to thousands of messages.
    else throw new DecodeError("a peer message has two bodies");
  }
  reader.leave(outer);
  const process = processAt(position, processes);
  checkUint(attempt, "attempt");
  if (messages.length + unread.length + (bodies?.length ?? 1) > messagesMax) {
    throw new DecodeError(`a frame has more than ${messagesMax} messages`);
  }
  if (bodies === undefined) {
    if (isKnown) throw new DecodeError("a peer message has no body");
    if (position === 0) unread.push(attempt);
    return;
  }
  checkUint(attempt + bodies.length, "attempt");
  // The bodies of a run are of one kind.
  if (bodies[0] !== undefined && isRequestBody(bodies[0]))
    for (const body of bodies as RequestBody[]) messages.push({ kind: "question", attempt: attempt++, body });
  else
    for (const body of bodies as ResponseBody[]) messages.push({ kind: "answer", attempt: attempt++, process, body });
}

function readBodies(
  field: number,
  reader: WireReader,
  processes: Processes,
): readonly (RequestBody | ResponseBody)[] | undefined {
  const run = readRun(field, reader, processes);
  if (run !== undefined) return run;
  const codec = codecForField(field);
  if (codec === undefined) {
    reader.skip();
    return undefined;
  }
  return [codec.read(reader, processes)];
}
