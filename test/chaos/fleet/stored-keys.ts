import { isDeepStrictEqual } from "node:util";
import type { Register } from "@quorate/replica";
import { decodeEnvelope } from "@quorate/replica/internal";
import { openLevelStore } from "@quorate/store-level";
import { type Checksum, checksumOf } from "../load/write-log.ts";

/** The accepted value of a key in one store. A tombstone has a ballot and no checksum. */
export interface StoredKey {
  readonly accepted: Register["accepted"];
  readonly checksum: Checksum;
}

/** What one store holds. */
export interface StoredKeys {
  /** The keys that have an accepted value, as a listing returns them. */
  readonly listed: ReadonlyMap<string, StoredKey>;
  /** The keys for which a get disagrees with the listing. Replication lag cannot cause that. */
  readonly problems: readonly string[];
}

const namespace = "kv/";
const pageEntries = 500;
const pageBytes = 16 * 2 ** 20;

/**
 * Reads all keys from the store of a stopped node, both with gets and with a listing. A listing merges all tables,
 * whereas a get stops at the first that has the key. `keys` are those that were ever written.
 */
export async function readStoredKeys(directory: string, keys: readonly string[]): Promise<StoredKeys> {
  const store = openLevelStore({ directory });
  const [fetched, listed] = [new Map<string, StoredKey>(), new Map<string, StoredKey>()];
  await store.open();
  try {
    // The gets come first, because opening the store can start a compaction that puts the versions back in order.
    for (let start = 0; start < keys.length; start += pageEntries) {
      const names = keys.slice(start, start + pageEntries).map((key) => namespace + key);
      const registers = await store.get(names);
      for (const [index, name] of names.entries()) addRegister(fetched, name, registers[index]);
    }
    for (let after: string | undefined, isLast = false; !isLast;) {
      const { entries, last } = await store.list(after, pageEntries, pageBytes);
      for (const [name, register] of entries) addRegister(listed, name, register);
      [after, isLast] = [entries.at(-1)?.[0], last];
    }
  } finally {
    await store.close();
  }
  const problems = keys
    .filter((key) => !isDeepStrictEqual(fetched.get(key), listed.get(key)))
    .map((key) => `${key} has ${format(fetched.get(key))} in a get, but ${format(listed.get(key))} in a listing`);
  return { listed, problems };
}

function addRegister(found: Map<string, StoredKey>, name: string, register: Register | undefined): void {
  if (register?.value === undefined || !name.startsWith(namespace)) return;
  const checksum = checksumOf(decodeEnvelope(register.value).payload);
  found.set(name.slice(namespace.length), { accepted: register.accepted, checksum });
}

function format(stored: StoredKey | undefined): string {
  if (stored === undefined) return "no value";
  const { epoch, counter } = stored.accepted;
  return `the ${stored.checksum === undefined ? "tombstone" : "value"} of ballot ${epoch}.${counter}`;
}
