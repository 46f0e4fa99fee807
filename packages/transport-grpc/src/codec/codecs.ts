import { peerFields } from "@quorate/protos/contract";
import type { Message } from "@quorate/replica";
import type { BodyCodec } from "./body-codec.ts";
import { copyCodecs } from "./copy-codec.ts";
import { followCodecs } from "./follow-codec.ts";
import { forwardingCodecs } from "./forward-codec.ts";
import { repairCodecs } from "./repair-codec.ts";
import { roundCodecs } from "./round-codec.ts";

type Body = Message["body"];

type Codecs = typeof roundCodecs &
  typeof copyCodecs &
  typeof repairCodecs &
  typeof forwardingCodecs &
  typeof followCodecs;

/** Every kind that is written and read field by field, by itself. Runs have their own way, and the generated codec the rest. */
const codecs: Codecs = {
  ...roundCodecs,
  ...copyCodecs,
  ...repairCodecs,
  ...forwardingCodecs,
  ...followCodecs,
};

/** The bodies that have a codec here. */
export type CodedBody = Extract<Body, { readonly kind: keyof Codecs }>;

interface CodecInPlace {
  readonly field: number;
  readonly codec: BodyCodec<Body>;
}

const byKind = new Map<string, CodecInPlace>();
const byField: (BodyCodec<Body> | "generated" | undefined)[] = [];
for (const [name, number] of peerFields) {
  const codec = (codecs as Readonly<Record<string, unknown>>)[name] as BodyCodec<Body> | undefined;
  if (codec !== undefined) byKind.set(name, { field: number, codec });
  byField[number] = codec ?? "generated";
}

/** The codec of a kind with its field of a `PeerMessage`; undefined for the kinds that are written in another way. */
export function codecOf({ kind }: Body): CodecInPlace | undefined {
  return byKind.get(kind);
}

/** What reads a field of a `PeerMessage`; undefined for one that only a later version knows. */
export function codecAt(field: number): BodyCodec<Body> | "generated" | undefined {
  return byField[field];
}
