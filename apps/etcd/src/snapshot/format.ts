import { type Accounts, authSchema } from "../store/auth/format.ts";
import { type Codec, parseCodecs } from "../wire/codec.ts";
import type { KeyValue, LeaseGrantRequest } from "../wire/messages.ts";
import { etcdSchema } from "../wire/schema.ts";

// A stored format. A file has the signature, blocks that each start with a 32-bit big-endian length, a length of 0, zeros
// up to a multiple of the alignment, and the SHA-256 of all that. etcdctl accepts only a file of such a size.

export const signature: Buffer = Buffer.from("quorate-etcd snapshot 1\n");
export const lengthBytes = 4;
export const alignmentBytes = 512;
export const checksumBytes = 32;

/** The first block has the revision, the accounts and the cluster. Those with leases follow, and then those with keys, in order. */
export interface Block {
  readonly revision: number;
  readonly accounts?: Accounts;
  /** The id of the native cluster that was saved. It is empty if the file does not record it. */
  readonly cluster?: string;
  readonly leases: readonly LeaseGrantRequest[];
  readonly kvs: readonly KeyValue[];
}

export const blockCodec: Codec<Block> = parseCodecs(`${etcdSchema}${authSchema}
message Block { int64 revision = 1; Accounts accounts = 2; repeated LeaseGrantRequest leases = 3; repeated KeyValue kvs = 4; string cluster = 5; }
`)("Block");
