import { type Codec, parseCodecs } from "../wire/codec.ts";
import type { AlarmMember, KeyValue } from "../wire/messages.ts";
import { etcdSchema } from "../wire/schema.ts";
import { type AuthRecord, authSchema } from "./auth/format.ts";

/** A stored format: each record in a checkpoint is one protobuf message `Record`. */
export const recordCodec: Codec<StoreRecord> = parseCodecs(`${etcdSchema}${authSchema}
message Record {
  int64 epoch = 1;
  oneof kind {
    KeyValue change = 2; KeyValue imported = 3; Lease lease = 4; int64 ended_lease_id = 5; Metadata metadata = 6;
    AuthRecord auth = 7; Alarms alarms = 8;
  }
}
message Alarms { int64 version = 1; repeated AlarmMember active = 2; }
message Lease { int64 id = 1; int64 ttl = 2; int64 renewed_at = 3; }
message Metadata { int64 revision = 1; int64 compact_revision = 2; string cluster_id = 3; string migration = 4; }
`)("Record");

export interface Lease {
  readonly id: bigint;
  /** In seconds. */
  readonly ttl: number;
  /** The log position of the grant or the last renewal. */
  readonly renewedAt: number;
}

export interface Metadata {
  readonly revision: number;
  readonly compactRevision: number;
  readonly clusterId: string;
  /** The source of an unfinished migration, or empty. */
  readonly migration: string;
}

/** The alarms that clients have activated. */
export interface Alarms {
  /** The number of changes so far. */
  readonly version: number;
  readonly active: readonly AlarmMember[];
}

/** The epoch and exactly one other field. */
export interface StoreRecord {
  /** The number of migrations begun. The first record of an epoch discards the state. */
  readonly epoch: number;
  /** A put, or a delete if its version is 0. */
  readonly change?: KeyValue;
  /** A key from the snapshot of a migration, which has no event. */
  readonly imported?: KeyValue;
  /** A grant or a renewal. */
  readonly lease?: Lease;
  readonly endedLeaseId?: bigint;
  /** Replaces the metadata, and compacts the history. */
  readonly metadata?: Metadata;
  readonly auth?: AuthRecord;
  readonly alarms?: Alarms;
}
