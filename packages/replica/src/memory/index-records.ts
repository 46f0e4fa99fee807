import { BTreeEx } from "sorted-btree/extended/index.js";
import type { IndexRecord, StoreBatch } from "../api/ports.ts";
import { compareKeys } from "../encoding/keys.ts";

/** The index records of a store, in memory. See `AcceptorStore.listIndex`. */
export class MemoryIndexRecords {
  #records = new BTreeEx<string, string>(undefined, compareKeys);

  apply(changes: StoreBatch["index"] = []): void {
    for (const [key, value] of changes) {
      if (value === undefined) this.#records.delete(key);
      else this.#records.set(key, value);
    }
  }

  getIndex(keys: readonly string[]): readonly (string | undefined)[] {
    return keys.map((key) => this.#records.get(key));
  }

  listIndex(from: string, end: string | undefined, entriesMax: number): readonly IndexRecord[] {
    const found: IndexRecord[] = [];
    for (const record of this.#records.entries(from)) {
      if (found.length === entriesMax || (end !== undefined && compareKeys(record[0], end) >= 0)) break;
      found.push(record);
    }
    return found;
  }

  clone(): MemoryIndexRecords {
    const copy = new MemoryIndexRecords();
    copy.#records = this.#records.clone();
    return copy;
  }
}
