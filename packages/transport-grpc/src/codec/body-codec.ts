import { DecodeError, type PeerMessage, type WireReader, type WireWriter } from "@quorate/protos/contract";
import type { Message, ProposerId } from "@quorate/replica";

type Body = Message["body"];

/** The body of one kind of request or response. */
export type BodyOf<Kind> = Extract<Body, { readonly kind: Kind }>;

/** The wire format of one message kind: a nested message in the `PeerMessage` field of the same name. */
export interface BodyCodec<Own> {
  /** Estimates the encoded size in bytes, so that the writer need not move the fields to fit the length prefix. */
  readonly bytes?: (body: Own) => number;
  /** The field is a number instead of a nested message, so `write` writes the field itself. */
  readonly isScalar?: true;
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

/** Returns the codec of a body without fields. */
export function emptyCodec<const Own extends Body>(body: Own): BodyCodec<Own> {
  return {
    write: () => {},
    read: (reader) => {
      reader.leave(reader.enter());
      return body;
    },
  };
}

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

/** Process IDs are long and few, so messages refer to them by a 1-based index into the frame's table. */
export class ProcessTable {
  readonly ids: string[] = [];
  readonly #positions = new Map<string, number>([["", 0]]);
  #lastId = "";
  #lastPosition = 0;

  position(id: string): number {
    // Most messages in a frame refer to the same process.
    if (id === this.#lastId) return this.#lastPosition;
    const position = this.#positions.get(id) ?? this.ids.push(id);
    this.#positions.set(id, position);
    this.#lastId = id;
    this.#lastPosition = position;
    return position;
  }
}

/** A frame's table of process ids. Index 0 is the empty id. */
export type Processes = readonly string[];

/** Returns the process id at an index of the frame's table. Throws if the index is out of range. */
export function processAt(position: number, processes: Processes): ProposerId {
  const process = processes[position];
  if (process !== undefined) return process as ProposerId;
  throw new DecodeError(
    `a peer message refers to proposer index ${position}, but the highest index in its frame is ${processes.length - 1}`,
  );
}

/** Returns a required field. Throws if it is missing. */
export function requireField<Part>(part: Part | null | undefined, name: string): Part {
  if (part !== null && part !== undefined) return part;
  throw new DecodeError(`a peer message is missing the required field "${name}"`);
}

/** Returns an integer that travels as a double. Throws a RangeError if it is negative or not a safe integer. */
export function checkUint(value: number, name: string): number {
  if (Number.isSafeInteger(value) && value >= 0) return value;
  throw new RangeError(`${name} in a peer message must be an integer from 0 to 2^53 - 1, got ${value}`);
}
