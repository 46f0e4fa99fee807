import { WireWriter } from "@quorate/protos/contract";
import type { Frame, Message } from "@quorate/replica";
import { codecOf } from "./codecs.ts";
import { ProcessTable, checkUint } from "./body-codec.ts";
import { isRunBody, collectRun, estimateRunSize, writeRun } from "./run-codec.ts";
import { encodePrefix } from "./frame-prefix.ts";

/** Reused for every frame. This is safe because encoding is synchronous. */
const headers = new WireWriter();
const bodies = new WireWriter();

/** The encoding of a frame is `head` followed by `tail`. Frames with the same large request share their `tail`. */
export interface EncodedFrame {
  readonly head: Buffer;
  readonly tail: Buffer;
}

export function lengthOf({ head, tail }: EncodedFrame): number {
  return head.length + tail.length;
}

const noBytes = Buffer.alloc(0);
/** A request of this size travels in a frame of its own. It goes to every voter, and is encoded once for all of them. */
const sharedBytesMin = 256 * 1024;
const sharedRequests = new WeakMap<Message, { readonly tail: Buffer; readonly processes: readonly string[] }>();

/**
 * Encodes a frame for the wire; the inverse of `decodeFrame`. Throws if a number is not a non-negative safe integer.
 */
export function encodeFrame(frame: Frame): Buffer {
  const { head, tail } = encodeInParts(frame);
  return tail.length === 0 ? head : Buffer.concat([head, tail]);
}

export function encodeInParts(frame: Frame): EncodedFrame {
  try {
    return writeFrame(frame);
  } finally {
    // Discard any partial output of a frame that failed to encode.
    headers.reset();
    bodies.reset();
  }
}

function writeFrame(frame: Frame): EncodedFrame {
  const processes = new ProcessTable();
  const request = frame.messages.length === 1 && frame.messages[0]?.kind === "question" ? frame.messages[0] : undefined;
  let shared = request && sharedRequests.get(request);
  if (shared !== undefined) for (const id of shared.processes) processes.position(id);
  checkUint(frame.epoch, "epoch");
  headers.fields(encodePrefix(frame));
  headers.double(8, checkUint(frame.durable, "durable"));
  for (const { process, durable } of frame.seen) {
    headers.begin(9);
    headers.varint(1, processes.position(process));
    headers.double(2, checkUint(durable, "durable"));
    headers.end();
  }
  if (shared === undefined)
    for (let start = 0; start < frame.messages.length;) start = writeMessages(frame.messages, start, processes);
  if (request !== undefined && bodies.length >= sharedBytesMin)
    sharedRequests.set(request, (shared = { tail: bodies.finish(), processes: processes.ids }));
  // The table precedes the messages, which refer to processes by index, but is complete only now. Moving the messages in
  // place avoids a second buffer for large values.
  for (const id of processes.ids) headers.text(10, id);
  bodies.prepend(headers.finish());
  if (frame.isFull === true) bodies.varint(12, 1);
  if (frame.wallMs !== undefined) bodies.double(13, frame.wallMs);
  if (frame.agreedMs !== undefined) bodies.double(14, frame.agreedMs);
  if (frame.isLeaving === true) bodies.varint(15, 1);
  if (frame.floorCounter !== undefined) bodies.double(16, checkUint(frame.floorCounter, "floorCounter"));
  return { head: bodies.finish(), tail: shared?.tail ?? noBytes };
}

/** Writes the message or run that begins at `start`, and returns the index of the next message. */
function writeMessages(messages: readonly Message[], start: number, processes: ProcessTable): number {
  const message = messages[start] as Message;
  const { body } = message;
  if (isRunBody(body)) {
    const run = collectRun(messages, start);
    const bytes = estimateRunSize(run);
    beginMessage(message, bytes, processes);
    writeRun(bodies, body, run, bytes, processes);
    bodies.end();
    return start + run.length;
  }
  const { field, codec } = codecOf(body);
  const bytes = codec.bytes?.(body) ?? 0;
  beginMessage(message, 20 + bytes, processes);
  if (!codec.isScalar) bodies.begin(field, bytes);
  codec.write(bodies, body, processes);
  if (!codec.isScalar) bodies.end();
  bodies.end();
  return start + 1;
}

function beginMessage(message: Message, expectedBytes: number, processes: ProcessTable): void {
  bodies.reserve(expectedBytes);
  bodies.begin(11, expectedBytes);
  bodies.double(1, checkUint(message.attempt, "attempt"));
  if (message.kind === "answer") bodies.varint(2, processes.position(message.process));
}
