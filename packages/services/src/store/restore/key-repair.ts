import type { BackupEntry, StagedRegisters } from "@quorate/replica/internal";
import { keyPrefix } from "../kv/list.ts";
import type { RepairReport } from "./report.ts";

/** The rescued keys, under the names that clients use. */
type StagedKeys = Omit<StagedRegisters, "getAll">;

/** Repairs the structures that a client library keeps in several keys, whose format only that library knows (R45). */
export interface KeyRepair {
  run(keys: StagedKeys, report: RepairReport): Promise<void>;
  /** How many bytes of a key's value `run` reads. */
  bytesRead(key: string): number;
}

/** Returns the keys among the registers of a restore. */
export function keysOf(registers: StagedRegisters): StagedKeys {
  const toKey = (entry: BackupEntry): BackupEntry => ({ ...entry, key: entry.key.slice(keyPrefix.length) });
  return {
    get: (key) => registers.get(keyPrefix + key).then((entry) => entry && toKey(entry)),
    async *scan(prefix) {
      for await (const page of registers.scan(keyPrefix + prefix)) yield page.map(toKey);
    },
    put: (key, payload) => registers.put(keyPrefix + key, payload),
    delete: (key) => registers.delete(keyPrefix + key),
  };
}
