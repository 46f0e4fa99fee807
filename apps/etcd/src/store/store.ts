import type { StateMachine } from "../log/api.ts";
import { noBytes } from "../wire/codec.ts";
import { EtcdError } from "../wire/errors.ts";
import * as wire from "../wire/messages.ts";
import { hasAlarm } from "./alarms.ts";
import type { Caller } from "./auth/format.ts";
import { Permissions } from "./permissions.ts";
import type { AuthState } from "./auth/state.ts";
import { decodeCommand } from "./commands.ts";
import { execute } from "./execute.ts";
import { type KeyRange, fromKey } from "./keys.ts";
import { checkNotMigrating } from "./migration.ts";
import { type Lease, type StoreRecord, recordCodec } from "./records.ts";
import { repairPartial } from "./repair-partial.ts";
import { type Context, State } from "./state.ts";
import { Transaction } from "./transaction.ts";
import { copiedBytesMax } from "./value-arena.ts";
import { type Version, countBefore, toKeyValue } from "./versions.ts";

/** Fewer changes than this are faster to scan than to look up by key. */
const indexedChangesMin = 64;
const searchedMax = 4_096;

/** The response of the call that a command stands for, or its error. */
export type Result = wire.Response | EtcdError;

/** etcd's multi-version store as a deterministic state machine. Callers must not modify the bytes that it returns. */
export class Store implements StateMachine<Result> {
  #state = new State(0);

  get revision(): number {
    return this.#state.revision;
  }

  /** The oldest revision that can be read or watched, or -1 before the first compaction. */
  get compactRevision(): number {
    return this.#state.compactRevision;
  }

  /** The quorate cluster that was adopted last, or empty. */
  get clusterId(): string {
    return this.#state.clusterId;
  }

  /** The source of an unfinished migration. */
  get migration(): string | undefined {
    return this.#state.migration || undefined;
  }

  /** The size that counts against the quota. */
  get sizeBytes(): number {
    return this.#state.sizeBytes;
  }

  /** The part of `sizeBytes` that a compaction at the current revision would free. */
  get historyBytes(): number {
    return this.#state.historyBytes;
  }

  get liveBytes(): number {
    return this.#state.recordBytes;
  }

  get leases(): ReadonlyMap<bigint, Lease> {
    return this.#state.leases;
  }

  get auth(): Omit<AuthState, "apply"> {
    return this.#state.auth;
  }

  /** The alarms that clients have activated. */
  get alarms(): readonly wire.AlarmMember[] {
    return this.#state.alarms.active;
  }

  /** Whether a migration or the CORRUPT alarm rejects compactions and expiries. */
  get isFrozen(): boolean {
    return this.migration !== undefined || hasAlarm(this.#state, wire.AlarmType.corrupt);
  }

  /** Use the result before the store changes. */
  permissionsOf(caller: Caller | undefined): Permissions {
    return new Permissions(this.#state, caller);
  }

  /** All keys at a readable revision, in order. Later changes and compactions do not affect the result. */
  keysAt(revision: number): readonly Version[] {
    return [...this.#state.index.scan({ start: "", end: undefined }, revision)];
  }

  /** Returns the size of the last write that the quota has rejected since the previous call, or 0. */
  takeRejectedBytes(): number {
    const { rejectedBytes } = this.#state;
    this.#state.rejectedBytes = 0;
    return rejectedBytes;
  }

  leaseKeys(id: bigint): Uint8Array[] {
    return this.#state.leaseKeys(id).map(fromKey);
  }

  /** Throws an `EtcdError` if the request cannot be served. */
  range(request: wire.RangeRequest): wire.RangeResponse {
    checkNotMigrating(this.#state);
    return this.#read().range(request);
  }

  /** Like `range`, but also during a migration, which verifies its copy before it finishes. */
  rangeOfCopy(request: wire.RangeRequest): wire.RangeResponse {
    return this.#read().range(request);
  }

  /** Like `range`, for a read-only transaction. */
  readTxn(request: wire.TxnRequest): wire.TxnResponse {
    checkNotMigrating(this.#state);
    return this.#read().txn(request);
  }

  /** The revision of the change that follows the oldest `count` ones, if there are that many. */
  revisionAfterChanges(count: number): number | undefined {
    return this.#state.changes[count]?.modRevision;
  }

  /** Yields the changes in order, from a revision that is not compacted. The store must not change meanwhile. */
  *changesFrom(first: number, last: number = this.revision): Generator<Version> {
    const { changes } = this.#state;
    for (let index = countBefore(changes, first); index < changes.length; index++) {
      const change = changes[index] as Version;
      if (change.modRevision > last) return;
      yield change;
    }
  }

  /**
   * Like `changesFrom`, but may omit changes outside a range, so that narrow watches do not each scan the whole history.
   * `searched` counts the index entries that it visited.
   */
  findChanges(range: KeyRange, first: number, last: number): { changes: Iterable<Version>; searched: number } {
    const { changes, index } = this.#state;
    const count = countBefore(changes, last + 1) - countBefore(changes, first);
    if (count < indexedChangesMin) return { changes: this.changesFrom(first, last), searched: 0 };
    const { found, searched } = index.search(range, first, last, Math.min(searchedMax, count / 4));
    return { changes: found ? this.#inHistoryOrder(found) : this.changesFrom(first, last), searched };
  }

  *#inHistoryOrder(found: readonly Version[]): Generator<Version> {
    const sorted = found.toSorted((a, b) => a.modRevision - b.modRevision);
    for (const [revision, versions] of Map.groupBy(sorted, ({ modRevision }) => modRevision)) {
      // The index lacks the order within a revision. At the compacted one, it can also have keys that a migration copied.
      yield* versions.length === 1 && revision > this.compactRevision ? versions : this.changesFrom(revision, revision);
    }
  }

  /** As in etcd, an event at the compacted revision has no previous value. */
  toEvent(change: Version, withPrevKv: boolean): wire.Event {
    const { key, version, modRevision } = change;
    const previous = withPrevKv && version !== 1 ? this.#state.get(key, modRevision - 1) : undefined;
    const type = version === 0 ? wire.EventType.delete : wire.EventType.put;
    return { type, kv: toKeyValue(change), prevKv: previous && toKeyValue(previous) };
  }

  apply(encoded: Uint8Array, position: number, isLocal: boolean, emit: (record: Uint8Array) => void): Result {
    const state = this.#state;
    const write = this.#writerTo(emit);
    try {
      const command = decodeCommand(encoded);
      const response = execute({ state, position, quotaBytes: command.quotaBytes, isLocal, write }, command);
      return response ?? { header: { revision: this.revision } };
    } catch (error) {
      if (error instanceof EtcdError) return error;
      // A failed allocation is not the same on every gateway, so it cannot be the command's result.
      throw error;
    }
  }

  /** Restores the invariants of a state that was loaded with records missing (E10). */
  repairPartial(position: number, emit: (record: Uint8Array) => void): void {
    repairPartial({ state: this.#state, position, quotaBytes: 0, isLocal: false, write: this.#writerTo(emit) });
  }

  restore(record: Uint8Array): void {
    this.#applyRecord(recordCodec.decode(record));
  }

  startSweep(): (record: Uint8Array) => boolean {
    const { compactRevision } = this.#state;
    return (record) => this.#state.needs(recordCodec.decode(record), compactRevision);
  }

  outline(encoded: Uint8Array): Uint8Array {
    const record = recordCodec.decode(encoded);
    const [change, imported] = [record.change, record.imported].map((kv) => kv && { ...kv, value: noBytes });
    // The encoder returns a view of a shared pool, which an outline would keep alive.
    return new Uint8Array(recordCodec.encode({ ...record, change, imported }));
  }

  #writerTo(emit: (record: Uint8Array) => void): Context["write"] {
    const { epoch } = this.#state;
    return (fields) => {
      const record = { epoch, ...fields };
      const encoded = recordCodec.encode(record);
      // The state and the record, which waits for the next checkpoint, share one copy of a large value.
      this.#applyRecord(record.change && encoded.length > copiedBytesMax ? recordCodec.decode(encoded) : record);
      emit(encoded);
    };
  }

  #applyRecord(record: StoreRecord): void {
    if (record.epoch !== this.#state.epoch) this.#state = new State(record.epoch);
    this.#state.apply(record);
  }

  #read(): Transaction {
    return new Transaction({ state: this.#state, position: 0, quotaBytes: 0, isLocal: true, write: rejectWrite });
  }
}

function rejectWrite(): never {
  throw new Error("a transaction that writes must be submitted as a command");
}
