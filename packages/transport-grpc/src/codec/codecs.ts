import { peerFields } from "@quorate/protos/contract";
import type { Message } from "@quorate/replica";
import type { BodyCodec, BodyCodecs } from "./body-codec.ts";
import { conditionalAcceptCodecs } from "./conditional-accept-codec.ts";
import { forwardingCodecs, relayCodecs } from "./forward-codec.ts";
import { membershipCodecs } from "./membership-codec.ts";
import { prepareAllCodecs } from "./prepare-all-codec.ts";
import { proposalCodecs } from "./proposal-codec.ts";
import { rangeCodecs } from "./range-codec.ts";
import { replicationCodecs } from "./replication-codec.ts";
import { roundCodecs } from "./round-codec.ts";
import type { RunBody } from "./run-codec.ts";
import { ticketCodecs } from "./ticket-codec.ts";

type Body = Message["body"];

type CodedBody = Exclude<Body, RunBody>;

/** The codec of every kind, except for those that run-codec.ts encodes as sequences of similar messages. */
const codecs: BodyCodecs<CodedBody["kind"]> = {
  ...roundCodecs,
  ...prepareAllCodecs,
  ...proposalCodecs,
  ...conditionalAcceptCodecs,
  ...forwardingCodecs,
  ...replicationCodecs,
  ...relayCodecs,
  ...ticketCodecs,
  ...rangeCodecs,
  ...membershipCodecs,
};

interface FieldCodec {
  readonly field: number;
  readonly codec: BodyCodec<Body>;
}

const byKind = new Map<string, FieldCodec>();
const byField: (BodyCodec<Body> | undefined)[] = [];
for (const [name, number] of peerFields) {
  const codec = (codecs as Readonly<Record<string, unknown>>)[name] as BodyCodec<Body> | undefined;
  if (codec !== undefined) byKind.set(name, { field: number, codec });
  byField[number] = codec;
}

/** Returns a kind's codec and its `PeerMessage` field number. */
export function codecOf({ kind }: CodedBody): FieldCodec {
  return byKind.get(kind) as FieldCodec;
}

/** Returns the decoder of a `PeerMessage` field, or undefined for a field from a later version. */
export function codecForField(field: number): BodyCodec<Body> | undefined {
  return byField[field];
}
