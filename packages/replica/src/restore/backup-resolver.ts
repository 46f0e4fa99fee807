import { decodeContent, revisionOf } from "../encoding/envelope.ts";
import type { Lock, Write } from "../encoding/transaction-state.ts";
import { copyOf } from "../encoding/slab.ts";
import type { BackupEntry } from "./backup-entry.ts";

/**
 * Converts the registers of a backup snapshot, or of rescued stores, to backup entries, and resolves unfinished
 * transactions. A committed transaction is applied entirely, and any other is discarded (R23, R25).
 *
 * Pass each register once, in key order, with the value of its highest ballot. The order matters because a
 * transaction's commit record is on its lowest key.
 */
export class BackupResolver {
  /** The writes of committed transactions to keys that have not been reached yet. */
  readonly #writes = new Map<string, Write | undefined>();
  #undecided = 0;

  /** The number of transaction locks that were discarded because their transaction had not committed. */
  get undecided(): number {
    return this.#undecided;
  }

  /** Returns the backup entry for a register's accepted `value`, or undefined if the key is deleted. */
  settle(key: string, value: Uint8Array): BackupEntry | undefined {
    const stored = decodeContent(value);
    const { transactionState } = stored;
    for (const { key: other, write } of transactionState?.commitRecord?.secondaryUpdates ?? []) {
      // Copy the payload, so that one retained value does not keep the store's entire page in memory.
      const copied = write?.payload && { ...write, payload: copyOf(write.payload) };
      this.#writes.set(pendingWriteKey(transactionState?.commitRecord?.transaction, other), copied ?? write);
    }
    const write = transactionState?.lock && this.#takePendingWrite(key, transactionState.lock);
    const { payload, tag } = write ?? stored;
    const version = write === undefined ? stored.version : (write.assigned?.version ?? stored.version + 1);
    return payload && { key, payload, version, ...(tag !== undefined && { tag }) };
  }

  /** Returns the revision of the entry for `value`; undefined if a transaction has locked it, and may have replaced it. */
  revisionOf(value: Uint8Array): string | undefined {
    const content = decodeContent(value);
    return content.transactionState?.lock === undefined ? revisionOf(content) : undefined;
  }

  /** Returns the write of a lock's transaction to its key, or undefined if it leaves the key unchanged. */
  #takePendingWrite(key: string, { transaction }: Lock): Write | undefined {
    const writeKey = pendingWriteKey(transaction, key);
    if (!this.#writes.has(writeKey)) this.#undecided++;
    const write = this.#writes.get(writeKey);
    this.#writes.delete(writeKey);
    return write;
  }
}

function pendingWriteKey(transaction: string | undefined, key: string): string {
  return `${transaction} ${key}`;
}
