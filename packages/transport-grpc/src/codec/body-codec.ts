import type { PeerMessage, WireReader, WireWriter } from "@quorate/protos/contract";
import type { Message } from "@quorate/replica";
import type { Processes, ProcessTable } from "./process-table.ts";

type Body = Message["body"];

/** The body of one kind of request or response. */
export type BodyOf<Kind> = Extract<Body, { readonly kind: Kind }>;

/** The wire format of one message kind: a nested message in the `PeerMessage` field of the same name. */
export interface BodyCodec<Own extends Body> {
  /** Estimates the encoded size in bytes, so that the writer need not move the fields to fit the length prefix. */
  readonly bytes?: (body: Own) => number;
  /** Writes the fields. Throws a RangeError for numbers that cannot be encoded. */
  readonly write: (writer: WireWriter, body: Own, processes: ProcessTable) => void;
  /**
   * Reads the whole body. Throws on anything that `write` does not produce. The result shares no memory with the input.
   */
  readonly read: (reader: WireReader, processes: Processes) => Own;
}

/** The codecs for a set of kinds, each of which has a field in peer.proto. */
export type BodyCodecs<Kind extends Body["kind"] & keyof PeerMessage> = {
  readonly [Own in Kind]: BodyCodec<BodyOf<Own>>;
};

/** A value is not copied if the rest of its frame is at most this fraction of its size. */
const overheadMax = 1 / 16;

/**
 * Returns the bytes of a received value, for use after its frame has been processed. A view retains the whole frame, so
 * the value is copied unless it makes up nearly all of the frame.
 */
export function retainValue(view: Uint8Array, copy: (bytes: Uint8Array) => Uint8Array): Uint8Array {
  const { buffer, byteOffset, length } = view;
  return buffer.byteLength - length <= length * overheadMax ? new Uint8Array(buffer, byteOffset, length) : copy(view);
}
