import { peerFields } from "@quorate/protos/contract";
import type { Message } from "@quorate/replica";
import type { BodyCodec } from "./body-codec.ts";
import { conditionalAcceptCodecs } from "./conditional-accept-codec.ts";
import { forwardingCodecs, relayCodecs } from "./forward-codec.ts";
import { prepareAllCodecs } from "./prepare-all-codec.ts";
import { proposalCodecs } from "./proposal-codec.ts";
import { replicationCodecs } from "./replication-codec.ts";
import { roundCodecs } from "./round-codec.ts";
import { ticketCodecs } from "./ticket-codec.ts";

type Body = Message["body"];

type Codecs = typeof roundCodecs &
  typeof prepareAllCodecs &
  typeof proposalCodecs &
  typeof conditionalAcceptCodecs &
  typeof forwardingCodecs &
  typeof replicationCodecs &
  typeof relayCodecs &
  typeof ticketCodecs;

/**
 * The codecs that write directly into the frame. Sequences of similar messages are encoded in run-codec.ts, and the
 * infrequent kinds by the schema-driven codec of @quorate/protos.
 */
const codecs: Codecs = {
  ...roundCodecs,
  ...prepareAllCodecs,
  ...proposalCodecs,
  ...conditionalAcceptCodecs,
  ...forwardingCodecs,
  ...replicationCodecs,
  ...relayCodecs,
  ...ticketCodecs,
};

/** The bodies that have a codec here. */
export type CodedBody = Extract<Body, { readonly kind: keyof Codecs }>;

interface FieldCodec {
  readonly field: number;
  readonly codec: BodyCodec<Body>;
}

const byKind = new Map<string, FieldCodec>();
const byField: (BodyCodec<Body> | "generated" | undefined)[] = [];
for (const [name, number] of peerFields) {
  const codec = (codecs as Readonly<Record<string, unknown>>)[name] as BodyCodec<Body> | undefined;
  if (codec !== undefined) byKind.set(name, { field: number, codec });
  byField[number] = codec ?? "generated";
}

/** Returns a kind's codec and its `PeerMessage` field number, or undefined if the kind is encoded another way. */
export function codecOf({ kind }: Body): FieldCodec | undefined {
  return byKind.get(kind);
}

/** Returns the decoder of a `PeerMessage` field, or undefined for a field from a later version. */
export function codecForField(field: number): BodyCodec<Body> | "generated" | undefined {
  return byField[field];
}
