import { DecodeError, WireReader, WireWriter } from "@quorate/protos/contract";
import { type EncodedFrame, lengthOf } from "./codec/encode.ts";

/** The approximate time after which a frame's sender stops waiting for the response. */
export const staleMs = 1_000;

const [remainingField, dataField] = [17, 18];
const prefixes = new WireWriter();

/** Encodes the bytes of a frame from `start` up to `end` as one gRPC message. */
export function encodeFragment(frame: EncodedFrame, start: number, end: number): Buffer {
  const { head, tail } = frame;
  if (start === 0 && end === lengthOf(frame)) return tail.length === 0 ? head : Buffer.concat([head, tail]);
  prefixes.varint(remainingField, lengthOf(frame) - end);
  prefixes.bytesPrefix(dataField, end - start);
  const inTail = (offset: number): number => Math.max(0, offset - head.length);
  return Buffer.concat([prefixes.finish(), head.subarray(start, end), tail.subarray(inTail(start), inTail(end))]);
}

export interface PartialFramesOptions {
  /** No further frame is begun while the incomplete ones total this much. */
  readonly bytesMax: number;
  readonly frameBytesMax: number;
  readonly clock: { now(): number };
}

interface PartialFrame {
  /** Undefined if the frame is being skipped. */
  bytes: Buffer | undefined;
  remaining: number;
  progressedAtMs: number;
}

/** Joins the fragments that arrive on all streams of a transport. Every peer can send a large frame at the same time. */
export class PartialFrames {
  readonly #options: PartialFramesOptions;
  readonly #byStream = new Map<object, PartialFrame>();

  constructor(options: PartialFramesOptions) {
    this.#options = options;
  }

  /** Returns the frame that a gRPC message completes, if any. Throws if the message is malformed. */
  add(stream: object, message: Buffer): Buffer | "incomplete" | "dropped" {
    // Only the tag of a field above 15 has a second byte, and a frame begins with a lower one.
    if ((message[0] ?? 0) < 0x80) return message;
    const reader = new WireReader(message);
    const remaining = reader.next() === remainingField ? reader.varint() : undefined;
    if (remaining === undefined || reader.next() !== dataField) throw new DecodeError("a frame has no header");
    const data = reader.bytes();
    const partial = this.#byStream.getOrInsertComputed(stream, () => this.#begin(data.length + remaining));
    if (remaining === 0 || partial.remaining !== data.length + remaining) this.discard(stream);
    if (partial.remaining !== data.length + remaining) throw new DecodeError("a fragment does not continue its frame");
    partial.bytes?.set(data, partial.bytes.length - partial.remaining);
    partial.remaining = remaining;
    partial.progressedAtMs = this.#options.clock.now();
    return remaining > 0 ? "incomplete" : (partial.bytes ?? "dropped");
  }

  /** Call it when a stream has ended. */
  discard(stream: object): void {
    this.#byStream.delete(stream);
  }

  /** The frames that are arriving keep their memory, or none of them might ever complete. */
  #begin(length: number): PartialFrame {
    const { bytesMax, frameBytesMax, clock } = this.#options;
    if (length > frameBytesMax)
      throw new DecodeError(`a frame must have at most ${frameBytesMax} bytes, got ${length}`);
    let usedBytes = this.#byStream.values().reduce((sum, { bytes }) => sum + (bytes?.length ?? 0), 0);
    for (const partial of this.#byStream.values()) {
      if (usedBytes < bytesMax || partial.progressedAtMs > clock.now() - staleMs) continue;
      usedBytes -= partial.bytes?.length ?? 0;
      partial.bytes = undefined;
    }
    const bytes = usedBytes < bytesMax ? Buffer.allocUnsafe(length) : undefined;
    return { bytes, remaining: length, progressedAtMs: clock.now() };
  }
}
