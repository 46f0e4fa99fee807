import { type WireReader, WireWriter } from "@quorate/protos/contract";
import type { Frame, ProposerId, StoreId } from "@quorate/replica";

// The first fields of a frame are the same for all frames on a link, until the configuration changes. Coding them costs
// more than coding a short message, so recent ones are remembered together with their bytes.

/** The fields 1 to {@link prefixFieldMax} of a frame. */
export type FramePrefix = Pick<Frame, "cluster" | "from" | "to" | "epoch" | "configuration">;

export const prefixFieldMax = 7;

export const emptyPrefix: FramePrefix = {
  cluster: "",
  from: { node: "", store: "" as StoreId, process: "" as ProposerId },
  to: "",
  epoch: 0,
  configuration: "",
};

interface EncodedPrefix {
  readonly prefix: FramePrefix;
  readonly bytes: Buffer;
}

/** One for each link of nine voters, in two configurations. */
const rememberedMax = 16;
const rememberedBytesMax = 1_024;

/** The newest first. */
const [sent, received]: [EncodedPrefix[], EncodedPrefix[]] = [[], []];
const writer = new WireWriter(rememberedBytesMax);

/** Returns the bytes with which a frame starts. */
export function encodePrefix({ cluster, from, to, epoch, configuration }: FramePrefix): Buffer {
  for (const { prefix: known, bytes } of sent) {
    const isSameLink = known.to === to && known.from === from && known.cluster === cluster;
    if (isSameLink && known.epoch === epoch && known.configuration === configuration) return bytes;
  }
  writer.reset();
  writer.text(1, cluster);
  writer.text(2, from.node);
  writer.text(3, from.store);
  writer.text(4, from.process);
  writer.text(5, to);
  writer.double(6, epoch);
  writer.text(7, configuration);
  const bytes = writer.finish();
  remember(sent, { cluster, from, to, epoch, configuration }, bytes);
  return bytes;
}

/** Returns the remembered prefix with which a received frame starts. */
export function findReceivedPrefix(frame: Buffer): EncodedPrefix | undefined {
  return received.find(({ bytes }) => bytes.length <= frame.length && bytes.compare(frame, 0, bytes.length) === 0);
}

/** Remembers what the first bytes of a frame have decoded to. */
export function rememberReceivedPrefix(prefix: FramePrefix, bytes: Buffer): void {
  remember(received, prefix, bytes);
}

/** Reads one field of the prefix, and returns the prefix with it. */
export function readPrefixField(reader: WireReader, field: number, prefix: FramePrefix): FramePrefix {
  if (field === 6) return { ...prefix, epoch: reader.double() };
  const text = intern(reader.text());
  if (field === 1) return { ...prefix, cluster: text };
  if (field === 5) return { ...prefix, to: text as StoreId };
  if (field === 7) return { ...prefix, configuration: text };
  return { ...prefix, from: { ...prefix.from, [field === 2 ? "node" : field === 3 ? "store" : "process"]: text } };
}

function remember(list: EncodedPrefix[], prefix: FramePrefix, bytes: Buffer): void {
  // The copy has a buffer of its own, so that it retains no frame.
  if (bytes.length <= rememberedBytesMax) list.unshift({ prefix, bytes: Buffer.from(new Uint8Array(bytes).buffer) });
  if (list.length > rememberedMax) list.pop();
}

/** A cluster uses few distinct store, process and configuration IDs over several days. */
const idsMax = 256;
const ids = new Map<string, string>();

/**
 * Interns a string. IDs are compared often and stored with every register, so sharing one instance saves time and
 * memory.
 */
export function intern(text: string): string {
  const known = ids.get(text);
  if (known !== undefined) return known;
  if (ids.size >= idsMax) ids.clear();
  ids.set(text, text);
  return text;
}
