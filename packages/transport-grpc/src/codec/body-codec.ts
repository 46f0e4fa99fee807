import type { PeerMessage, WireReader, WireWriter } from "@quorate/protos/contract";
import type { Message } from "@quorate/replica";
import type { ProcessTable, Processes } from "./process-table.ts";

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
