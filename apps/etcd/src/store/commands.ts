import protobuf from "protobufjs";
import { type Sparse, parseCodecs } from "../wire/codec.ts";
import type * as wire from "../wire/messages.ts";
import { etcdSchema } from "../wire/schema.ts";
import { type Accounts, type AuthChange, type Caller, authSchema } from "./auth/format.ts";

// A stored format: each command in the log is one protobuf message `Command`. Every gateway must give it the same
// effect, so a new field or a change of behavior needs a new format number in the log. The log recognizes a command of
// format 2 by its first field, `caller` (E7).
const codec = parseCodecs(`${etcdSchema}${authSchema}
message Command {
  Caller caller = 14;
  int64 quota_bytes = 1;
  oneof kind {
    PutRequest put = 2; DeleteRangeRequest delete_range = 3; TxnRequest txn = 4; CompactionRequest compact = 5;
    LeaseGrantRequest lease_grant = 6; LeaseRevokeRequest lease_revoke = 7; LeaseKeepAliveRequest lease_renew = 8;
    Expiry lease_expire = 9; Adoption adopt = 10;
    MigrationMark migration_begin = 11; MigrationLoad migration_load = 12; MigrationMark migration_finish = 13;
    AuthChange auth = 15; AlarmRequest alarm = 16; MigrationAccounts migration_accounts = 17;
  }
}
message Expiry { int64 id = 1; int64 renewed_at = 2; }
message Adoption { string cluster_id = 1; int64 revision = 2; }
message MigrationMark { string source = 1; int64 revision = 2; }
message MigrationAccounts { string source = 1; Accounts accounts = 2; string token_key = 3; }
message MigrationLoad {
  string source = 1; repeated KeyValue kvs = 2; repeated Event events = 3; repeated LeaseGrantRequest leases = 4;
}`)<Command>("Command");

export const defaultQuotaBytes: number = 2 * 1024 ** 3;

export interface MigrationMark {
  /** Identifies the migration. Loads and finishes with another source are rejected. */
  readonly source: string;
  readonly revision: number;
}

/** Data with its original revisions. Whatever is already loaded is skipped. */
export interface MigrationLoad {
  readonly source: string;
  /** Keys as of the revision at which the migration began. All of them must precede the events. */
  readonly kvs: readonly wire.KeyValue[];
  /** Whole revisions in order. They include the one at which the migration began, because a watch can start there. */
  readonly events: readonly wire.Event[];
  readonly leases: readonly wire.LeaseGrantRequest[];
}

/** Replaces the users and roles of an unfinished migration. */
export interface MigrationAccounts {
  readonly source: string;
  readonly accounts?: Accounts;
  /** Used if the accounts have authentication enabled. */
  readonly tokenKey: string;
}

/** The caller, the quota and exactly one other field. */
export interface Command {
  /** Absent if the gateway saw authentication as disabled. */
  readonly caller?: Caller | undefined;
  readonly quotaBytes: number;
  readonly put?: wire.PutRequest;
  readonly deleteRange?: wire.DeleteRangeRequest;
  readonly txn?: wire.TxnRequest;
  readonly compact?: wire.CompactionRequest;
  /** The ID must not be 0. */
  readonly leaseGrant?: wire.LeaseGrantRequest;
  readonly leaseRevoke?: wire.LeaseRef;
  readonly leaseRenew?: wire.LeaseRef;
  /** Revokes a lease if its last renewal is still the given one, and otherwise does nothing. */
  readonly leaseExpire?: { readonly id: bigint; readonly renewedAt: number };
  /** Records the cluster. If it replaces another, the data is from a backup: jumps to the revision, and compacts. */
  readonly adopt?: { readonly clusterId: string; readonly revision: number };
  /** Requires an unused namespace, or discards an unfinished migration. Clients are rejected until the finish. */
  readonly migrationBegin?: MigrationMark;
  readonly migrationLoad?: MigrationLoad;
  readonly migrationFinish?: MigrationMark;
  readonly migrationAccounts?: MigrationAccounts;
  readonly auth?: AuthChange;
  /** Activates or deactivates an alarm. */
  readonly alarm?: wire.AlarmRequest;
}

export function encodeCommand(command: Sparse<Command>): Uint8Array {
  const caller = command.caller ?? ((command.auth ?? command.alarm ?? command.migrationAccounts) && {});
  return codec.encode({ ...command, caller, quotaBytes: command.quotaBytes ?? defaultQuotaBytes });
}

export const decodeCommand: (bytes: Uint8Array) => Command = codec.decode;

const [callerField, quotaField, renewalField] = [14, 1, 8];

/** Reads only the tags, because it runs for every command. */
export function isLeaseRenewal(command: Uint8Array): boolean {
  try {
    for (const reader = protobuf.Reader.create(command); ;) {
      const tag = reader.uint32();
      if (tag >>> 3 !== callerField && tag >>> 3 !== quotaField) return tag >>> 3 === renewalField;
      reader.skipType(tag & 7);
    }
  } catch {
    return false;
  }
}
