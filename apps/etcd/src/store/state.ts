import type { KeyValue } from "../wire/messages.ts";
import { AuthState } from "./auth/state.ts";
import { KeyIndex } from "./key-index.ts";
import { toKey } from "./keys.ts";
import { leaseBytes, sizeOf } from "./quota.ts";
import type { Alarms, Lease, Metadata, StoreRecord } from "./records.ts";
import { ValueArena } from "./value-arena.ts";
import { type Version, countBefore, visibleAt } from "./versions.ts";

/** About the most that a record adds to its key and value. An underestimate would cause sweeps that free nothing. */
const recordOverheadBytes = 56;

/** What a command runs against. It must make all its checks before its first write. */
export interface Context {
  readonly state: State;
  readonly position: number;
  readonly quotaBytes: number;
  /** Whether the response is needed. */
  readonly isLocal: boolean;
  /** Applies and emits a record, by default in the current epoch. */
  readonly write: (record: Partial<StoreRecord>) => void;
}

/** The data of one epoch. Only records change it, so a command and a restore have the same effect. */
export class State implements Metadata {
  readonly epoch: number;
  revision = 1;
  compactRevision = -1;
  clusterId = "";
  migration = "";
  /** The size of the last write that the quota rejected, or 0. It is not stored, and affects no command. */
  rejectedBytes = 0;
  readonly index: KeyIndex = new KeyIndex();
  /** The changes at and after `compactRevision`, in order. */
  changes: Version[] = [];
  readonly leases: Map<bigint, Lease> = new Map();
  /** The keys by lease. A key can be restored before its lease, whose latest record is that of a renewal. */
  readonly attached: Map<bigint, Set<string>> = new Map();
  readonly auth: AuthState = new AuthState();
  alarms: Alarms = { version: 0, active: [] };
  readonly #values = new ValueArena();
  #versionBytes = 0;
  #recordBytes = 0;
  /** The size of the versions that are visible at the current revision. */
  #visibleBytes = 0;
  /** The size of the current revision's other versions, which compaction keeps for watches. */
  #pinnedBytes = 0;

  constructor(epoch: number) {
    this.epoch = epoch;
  }

  get metadata(): Metadata {
    const { revision, compactRevision, clusterId, migration } = this;
    return { revision, compactRevision, clusterId, migration };
  }

  get sizeBytes(): number {
    return this.#versionBytes + this.leases.size * leaseBytes;
  }

  get historyBytes(): number {
    return this.#versionBytes - this.#visibleBytes - this.#pinnedBytes;
  }

  get recordBytes(): number {
    return this.#recordBytes + this.auth.sizeBytes + (this.leases.size + 1) * recordOverheadBytes;
  }

  get(key: string, revision: number): Version | undefined {
    const versions = this.index.get(key);
    const latest = versions.at(-1);
    if (latest === undefined || latest.modRevision > revision) return visibleAt(versions, revision);
    return latest.version === 0 ? undefined : latest;
  }

  leaseKeys(id: bigint): string[] {
    return [...(this.attached.get(id) ?? [])].toSorted();
  }

  apply({ change, imported, lease, endedLeaseId, metadata, auth, alarms }: StoreRecord): void {
    if (change) this.changes.push(this.#add(change));
    else if (imported) this.#add(imported);
    else if (lease) this.leases.set(lease.id, lease);
    else if (endedLeaseId !== undefined) this.leases.delete(endedLeaseId);
    else if (auth) this.auth.apply(auth);
    else if (alarms) this.alarms = alarms;
    else if (metadata) {
      this.#advance(metadata.revision);
      this.#compact(metadata.compactRevision);
      this.clusterId = metadata.clusterId;
      this.migration = metadata.migration;
    } else throw new Error("the checkpoint has a record of an unknown kind");
  }

  /** Whether a sweep must keep a record. `compactedAtStart` is the compacted revision when the sweep started. */
  needs({ epoch, change, imported, lease, metadata, auth, alarms }: StoreRecord, compactedAtStart: number): boolean {
    if (epoch !== this.epoch) return false;
    if (lease) return this.leases.get(lease.id)?.renewedAt === lease.renewedAt;
    if (metadata) return metadata.compactRevision === this.compactRevision;
    if (auth) return this.auth.needs(auth);
    if (alarms) return alarms.version === this.alarms.version;
    const kv = change ?? imported;
    // A lease that ended did so before the sweep started, so its earlier records are already dropped.
    if (kv === undefined) return false;
    // The sweep may have kept the value that this tombstone hides, even if both have been compacted since.
    if (kv.version === 0) return kv.modRevision >= compactedAtStart;
    const versions = this.index.get(toKey(kv.key));
    return versions[countBefore(versions, kv.modRevision)]?.modRevision === kv.modRevision;
  }

  #advance(revision: number): void {
    if (revision <= this.revision) return;
    this.revision = revision;
    this.#pinnedBytes = 0;
  }

  #add(kv: KeyValue): Version {
    const { createRevision, modRevision, version, value, lease } = kv;
    const added = { key: toKey(kv.key), createRevision, modRevision, version, value, lease };
    this.#values.add(added);
    const previous = this.index.append(added);
    // The versions of a key share one string.
    if (previous) added.key = previous.key;
    this.#advance(modRevision);
    this.#account(added, 1);
    if (previous && previous.version !== 0) {
      this.#visibleBytes -= sizeOf(previous);
      if (previous.modRevision === this.revision) this.#pinnedBytes += sizeOf(previous);
      const keys = this.attached.get(previous.lease);
      if (keys?.delete(added.key) && keys.size === 0) this.attached.delete(previous.lease);
    }
    if (version === 0) this.#pinnedBytes += sizeOf(added);
    else this.#visibleBytes += sizeOf(added);
    if (lease !== 0n) this.#attach(added.key, lease);
    return added;
  }

  #attach(key: string, lease: bigint): void {
    const keys = this.attached.getOrInsertComputed(lease, () => new Set()).add(key);
    this.auth.noteAdded(keys, key);
  }

  /** Visits only the keys that have changed since the last compaction. */
  #compact(revision: number): void {
    for (const { key, modRevision } of this.changes) {
      if (modRevision > revision) break;
      const versions = this.index.get(key);
      const keepsOlder = (visibleAt(versions, revision)?.modRevision ?? revision) < revision;
      const obsolete = versions.slice(0, countBefore(versions, revision) - (keepsOlder ? 1 : 0));
      for (const version of obsolete) {
        this.#account(version, -1);
        this.#values.release(version);
      }
      if (obsolete.length > 0) this.index.trim(key, obsolete.length);
    }
    this.#values.defragment();
    this.changes = this.changes.slice(countBefore(this.changes, revision));
    this.compactRevision = revision;
  }

  #account(version: Version, sign: 1 | -1): void {
    this.#versionBytes += sign * sizeOf(version);
    this.#recordBytes += sign * (version.key.length + version.value.length + recordOverheadBytes);
  }
}
