import { decodeContent } from "../content/envelope.ts";
import type { Lock, Write } from "../content/marks.ts";
import { copyOf } from "../content/slab.ts";
import type { Kept } from "./kept.ts";

/**
 * Converts the registers of a backup snapshot, or of rescued stores, to backup entries, and resolves unfinished
 * transactions. A committed transaction is applied entirely, and any other is discarded (R23, R25).
 *
 * Pass each register once, in key order, with the value of its highest ballot. The order matters because a
 * transaction's commit record is on its lowest key.
 */
export class Settling {
  /** The writes of committed transactions to keys that have not been reached yet. */
  readonly #writes = new Map<string, Write | undefined>();
  #undecided = 0;

  /** The number of transaction locks that were discarded because the primary key had no commit record for them. */
  get undecided(): number {
    return this.#undecided;
  }

  /** Returns the backup entry for a register's accepted `value`, or undefined if the key is deleted. */
  settle(key: string, value: Uint8Array): Kept | undefined {
    const { payload, version, tag, transactionState: marks } = decodeContent(value);
    for (const { key: other, write } of marks?.commitRecord?.secondaryUpdates ?? []) {
      // Copy the payload, so that one retained value does not keep the store's entire page in memory.
      const kept = write?.payload && { ...write, payload: copyOf(write.payload) };
      this.#writes.set(placeOf(marks?.commitRecord?.transaction, other), kept ?? write);
    }
    const write = marks?.lock && this.#writeOf(key, marks.lock);
    if (write !== undefined) return keptOf(key, write.payload, write.assigned?.version ?? version + 1, write.tag);
    return keptOf(key, payload, version, tag);
  }

  /** Returns the write of a lock's transaction to its key, or undefined if it leaves the key unchanged. */
  #writeOf(key: string, { transaction }: Lock): Write | undefined {
    const place = placeOf(transaction, key);
    if (!this.#writes.has(place)) this.#undecided++;
    const write = this.#writes.get(place);
    this.#writes.delete(place);
    return write;
  }
}

function keptOf(
  key: string,
  payload: Uint8Array | undefined,
  version: number,
  tag: string | undefined,
): Kept | undefined {
  if (payload === undefined) return undefined;
  return tag === undefined ? { key, payload, version } : { key, payload, version, tag };
}

function placeOf(transaction: string | undefined, key: string): string {
  return `${transaction} ${key}`;
}
