import { ChurnMap } from "@quorate/primitives";
import {
  type Ballot,
  type RecordSummary,
  type Register,
  type TransactionRecord,
  compareBallots,
  sameBallot,
} from "@quorate/synod";
import type { StoreBatch } from "../api/ports.ts";
import { encodeRecord, recordName } from "../encoding/transaction-record.ts";

interface Entry {
  record: TransactionRecord;
  /** Created on demand. One object serves all keys, so that a reply lists the keys only once. */
  summary: RecordSummary | undefined;
  /** The number of keys that point to this entry. */
  keyCount: number;
  isForgotten: boolean;
}

/** A key's place in a record. */
interface KeyEntry {
  readonly entry: Entry;
  readonly index: number;
}

/** The record of one register, as a promise reports it (M5). */
export interface RegisterRecord {
  readonly record: RecordSummary;
  /** The value that the transaction replaced, unless it is marked committed. */
  readonly previous: Uint8Array | undefined;
}

/**
 * The transaction records of one store, indexed by key (M2). The acceptor changes the table while it applies a batch,
 * and writes the changes with that batch, so between two batches the table equals the disk.
 */
export class RecordTable {
  readonly #byId = new ChurnMap<string, Entry>();
  readonly #byKey = new ChurnMap<string, KeyEntry>();
  /** The records that the current batch writes, or deletes if undefined. */
  #changes = new Map<string, TransactionRecord | undefined>();
  #forgotten: Entry[] = [];
  /** For each running read of the store, the keys that have lost their record since it began. */
  readonly #reads = new Set<Set<string>>();

  /** `stored` are the records that the store had at startup. */
  constructor(stored: readonly TransactionRecord[] = []) {
    for (const record of stored) this.#index(record);
  }

  /** The number of registers whose record is not known to be finished. */
  get unfinishedKeyCount(): number {
    return this.#forgotten.reduce((count, { keyCount }) => count - keyCount, this.#byKey.size);
  }

  /** Whether the current batch must write or delete a record. */
  get hasChanges(): boolean {
    return this.#changes.size > 0;
  }

  /** Returns all records. They are immutable, so the result is a snapshot (M11). */
  all(): readonly TransactionRecord[] {
    return this.#byId.values().map(({ record }) => record);
  }

  /** Returns the records of the transactions that are not known to be finished. */
  listUnfinished(): readonly TransactionRecord[] {
    return this.#byId.values().flatMap(({ record, isForgotten }) => (isForgotten ? [] : [record]));
  }

  /** Returns the keys whose registers still have the record of an unfinished transaction. */
  unfinishedKeysOf(id: string): readonly string[] {
    const entry = this.#byId.get(id);
    if (entry === undefined || entry.isForgotten) return [];
    return entry.record.keys.filter((key) => this.#byKey.get(key)?.entry === entry);
  }

  /** Returns the record of a register that has accepted `ballot`. A forgotten record is deleted instead. */
  reportOn(key: string, ballot: Ballot): RegisterRecord | undefined {
    const found = this.#find(key, ballot);
    if (found === undefined) return undefined;
    const { entry, index } = found;
    if (entry.isForgotten) {
      this.#delete(entry);
      return undefined;
    }
    const { id, keys, previous } = entry.record;
    entry.summary ??= { id, keys, isCommitted: previous === undefined };
    return { record: entry.summary, previous: previous?.[index] };
  }

  /** Stores the record of an accepted proposal. Its registers must have been written first. */
  add({ id, keys, ballots, previous }: TransactionRecord): void {
    const record = { id, keys, ballots, previous };
    this.#index(record);
    this.#changes.set(id, record);
  }

  /** Marks a record as committed and drops its previous values, unless it has been deleted (M3). */
  markCommitted(id: string): void {
    const entry = this.#byId.get(id);
    if (entry?.record.previous === undefined) return;
    entry.record = { ...entry.record, previous: undefined };
    entry.summary = undefined;
    this.#changes.set(id, entry.record);
  }

  /** Lets a later batch delete a finished transaction's record. Until then the record counts (M4). */
  forget(id: string): void {
    const entry = this.#byId.get(id);
    if (entry === undefined || entry.isForgotten) return;
    entry.isForgotten = true;
    this.#forgotten.push(entry);
  }

  /** Deletes the forgotten records in the current batch. */
  deleteForgotten(): void {
    if (this.#forgotten.length === 0) return;
    for (const entry of this.#forgotten) this.#delete(entry);
    this.#forgotten = [];
  }

  /** Deletes the whole record of a register that has accepted `ballot`, because its transaction is finished (M10). */
  deleteRecordOf(key: string, ballot: Ballot): void {
    const found = this.#find(key, ballot);
    if (found !== undefined) this.#delete(found.entry);
  }

  /** Must be called for every register that is written. A record is deleted once no register has it. */
  onRegisterWritten(key: string, register: Register | undefined): void {
    const found = this.#byKey.size === 0 ? undefined : this.#byKey.get(key);
    if (found === undefined || (register !== undefined && sameBallot(register.accepted, ballotOf(found)))) return;
    this.#detach(key, found.entry);
  }

  /** Returns the metadata records that the current batch must write. */
  takeChanges(): StoreBatch["meta"] {
    if (this.#changes.size === 0) return [];
    const changes = this.#changes;
    this.#changes = new Map();
    return Array.from(changes, ([id, record]) => [recordName(id), record && encodeRecord(record)]);
  }

  /**
   * Runs a read of the store, which must start between two batches. `hadRecord` is true for every key that had a record
   * at any time since then: the read is not ordered with later batches, so the current table may not match what it saw.
   */
  async during<Result>(read: (hadRecord: (key: string) => boolean) => Promise<Result>): Promise<Result> {
    const detached = new Set<string>();
    this.#reads.add(detached);
    try {
      return await read((key) => this.#byKey.has(key) || detached.has(key));
    } finally {
      this.#reads.delete(detached);
    }
  }

  #find(key: string, ballot: Ballot): KeyEntry | undefined {
    const found = this.#byKey.size === 0 ? undefined : this.#byKey.get(key);
    return found !== undefined && sameBallot(ballotOf(found), ballot) ? found : undefined;
  }

  #index(record: TransactionRecord): void {
    const entry: Entry = { record, summary: undefined, keyCount: 0, isForgotten: false };
    this.#byId.set(record.id, entry);
    record.keys.forEach((key, index) => {
      // At startup, several records may name one key. Only the one with the highest ballot can still apply.
      const other = this.#byKey.get(key);
      if (other !== undefined && compareBallots(ballotOf(other), ballotOf({ entry, index })) > 0) return;
      if (other !== undefined) this.#detach(key, other.entry);
      this.#byKey.set(key, { entry, index });
      entry.keyCount++;
    });
    if (entry.keyCount === 0) this.#delete(entry);
  }

  #detach(key: string, entry: Entry): void {
    this.#byKey.delete(key);
    if (this.#reads.size > 0) for (const detached of this.#reads) detached.add(key);
    if (--entry.keyCount === 0) this.#delete(entry);
  }

  #delete(entry: Entry): void {
    const { id, keys } = entry.record;
    if (this.#byId.get(id) !== entry) return;
    this.#byId.delete(id);
    this.#changes.set(id, undefined);
    if (entry.keyCount === 0) return;
    for (const key of keys) if (this.#byKey.get(key)?.entry === entry) this.#detach(key, entry);
  }
}

function ballotOf({ entry, index }: KeyEntry): Ballot {
  return entry.record.ballots[index] as Ballot;
}
