import * as v from "valibot";
import { tryOrUndefined } from "../../base/try.ts";
import type { Entry } from "./block.ts";

/** The newest backup format. This release reads it and every earlier one. */
export const newestFormat = 7;

/**
 * Returns the backup format for a cluster at this format level. All formats have the same layout. Formats 6 and 7 exist so
 * that a release without level 8 or 9 rejects registers that it would misread.
 */
export function backupFormatForLevel(level: number): number {
  return Math.max(5, level - 2);
}

/** The start of every backup, which identifies the file type. */
export const magic = "quorate backup ";

/** The identity of a backup. Times are ISO 8601 in UTC. */
export interface BackupIdentity {
  readonly id: string;
  readonly takenAt: string;
}

/** The metadata of a backup. */
export interface BackupMetadata extends BackupIdentity {
  /** The id of the cluster. */
  readonly cluster: string;
  /** The epoch of the snapshot, or of the newest configuration that was found. */
  readonly epoch: number;
  readonly members: readonly string[];
  /** The release that wrote the backup. */
  readonly writtenBy: string;
  /** The full backup that this differential one is based on; absent in a full backup. */
  readonly since?: BackupIdentity | undefined;
  /**
   * Lists the data that may be missing. Present only if `rescue` built the backup from surviving stores instead of a
   * consistent snapshot.
   */
  readonly rescued?: readonly string[] | undefined;
  /** What a restore will do to make rescued data consistent (R45). A rescued backup may lack the list. */
  readonly repairs?: readonly string[] | undefined;
}

/** The count and size of one group of registers. */
export interface GroupTotals {
  readonly name: string;
  readonly count: number;
  readonly bytes: number;
}

/** Statistics of a backup's contents. */
export interface BackupTotals {
  /** The number of registers of all kinds. */
  readonly count: number;
  /** The size of keys and values, uncompressed. */
  readonly bytes: number;
  /** The number of registers that were deleted since the full backup. */
  readonly deleted: number;
  readonly keys: number;
  readonly machines: number;
  readonly leases: number;
  readonly locks: number;
  /** The number of failed alarms, messages and effects. */
  readonly failures: number;
  /** The largest groups by key prefix, up to the first slash. The group without a name holds the rest. */
  readonly prefixes: readonly GroupTotals[];
  /** The instances, grouped by machine name. */
  readonly instances: readonly GroupTotals[];
  /** Absent if the backup has no list of deployments. Readers take it from the entries, because a trailer may lack it. */
  readonly deployments?: readonly BackupDeployment[];
}

/** A backup that was written or read completely. */
export interface BackupSummary {
  readonly metadata: BackupMetadata;
  readonly totals: BackupTotals;
  readonly isEncrypted: boolean;
  /** The size of the file, after compression. */
  readonly fileBytes: number;
}

/** The last part of a backup. */
export interface BackupTrailer {
  readonly totals: BackupTotals;
  /** The hash of all preceding bytes. */
  readonly sha256: string;
}

const text = v.string();
const count = v.number();
const identityFields = { id: text, takenAt: v.pipe(text, v.isoTimestamp()) };
const groups = v.array(v.object({ name: text, count, bytes: count }));

const metadataSchema: v.GenericSchema<unknown, BackupMetadata> = v.object({
  ...identityFields,
  cluster: text,
  epoch: count,
  members: v.array(text),
  writtenBy: text,
  since: v.optional(v.object(identityFields)),
  rescued: v.optional(v.array(text)),
  repairs: v.optional(v.array(text)),
});

const totalsSchema: v.GenericSchema<unknown, BackupTotals> = v.object({
  count,
  bytes: count,
  deleted: count,
  keys: count,
  machines: count,
  leases: count,
  locks: count,
  failures: v.optional(count, 0),
  prefixes: groups,
  instances: groups,
});

const trailerSchema: v.GenericSchema<unknown, BackupTrailer> = v.object({ totals: totalsSchema, sha256: text });

/** Ignores unknown fields, which later releases may add within a format. Returns undefined for invalid input. */
export function parseMetadata(json: string): BackupMetadata | undefined {
  return tryOrUndefined(() => v.parse(metadataSchema, JSON.parse(json)));
}

export function parseTrailer(json: string): BackupTrailer | undefined {
  return tryOrUndefined(() => v.parse(trailerSchema, JSON.parse(json)));
}

/** A deployment of state machine code in a backup. */
export interface BackupDeployment {
  readonly hash: string;
  readonly machines: readonly { readonly name: string; readonly version: number }[];
}

const deploymentsSchema = v.array(
  v.object({ hash: text, machines: v.array(v.object({ name: text, version: count })) }),
);

/** Parses the list of deployments, of which the first is selected (R42). Returns undefined for any other entry. */
export function parseDeployments({ key, payload }: Entry): readonly BackupDeployment[] | undefined {
  if (key !== "code/deployments") return undefined;
  return payload === undefined
    ? []
    : tryOrUndefined(() => v.parse(deploymentsSchema, JSON.parse(Buffer.from(payload).toString())));
}
