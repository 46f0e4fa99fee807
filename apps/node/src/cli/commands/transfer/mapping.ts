import { isUtf8 } from "node:buffer";
import { keyBytesMax, ttlMsMin, findEtcdKeyProblem } from "@quorate/services/values";
import type { SourceEntry } from "./formats.ts";
import { BadRecord, type Position } from "./json-records.ts";

/** The flags of `quorate import` that decide what is stored for an entry. */
export interface MappingFlags {
  readonly allowEtcdKeys?: true;
  readonly prefix?: string;
  readonly destPrefix?: string;
  /** A number is a TTL in milliseconds. */
  readonly etcdLeases?: "skip" | "permanent" | number;
  readonly ignoreConsulFlags?: true;
  readonly escapeKeys?: true;
  readonly skipInvalid?: true;
}

/** A key to store. */
export interface Write {
  readonly kind: "write";
  readonly position: Position;
  readonly key: string;
  readonly value: Buffer;
  readonly ttlMs: number | undefined;
}

/** An entry that the flags exclude. The kind is its counter in the summary. */
export type Excluded =
  | { readonly kind: "outsidePrefix" | "skippedLeased" | "skippedExpired" }
  | { readonly kind: "skippedInvalid"; readonly position: Position; readonly problem: string };

/** Maps an entry to a write. Throws {@link BadRecord} if data would be lost and no flag allows that. */
export function mapEntry(entry: SourceEntry, flags: MappingFlags, valueBytesMax: number): Write | Excluded {
  const { position, value, etcdLease, consulFlags } = entry;
  const bytes = applyPrefixFlags(entry.key, flags);
  if (bytes === undefined) return { kind: "outsidePrefix" };
  if (etcdLease !== undefined && flags.etcdLeases === "skip") return { kind: "skippedLeased" };
  const leftMs = timeLeftOf(entry, Date.now());
  // A list reports 1 ms for a key that has expired.
  if (entry.expiresAtMs !== undefined && (leftMs as number) <= 1) return { kind: "skippedExpired" };
  const skipOrReject = (problem: string, remedy: string): Excluded => {
    if (flags.skipInvalid === true) return { kind: "skippedInvalid", position, problem };
    throw new BadRecord(position, problem, `${remedy}, or pass --skip-invalid to skip such entries`);
  };
  const excludeByLength = (key: string, length: number): Excluded =>
    skipOrReject(`key ${quoteKey(key)} must be 1 to ${keyBytesMax} bytes, got ${length}`, "rename the key");
  if (bytes.length > keyBytesMax) return excludeByLength(bytes.toString("utf8", 0, keyBytesMax), bytes.length);
  const isText = isUtf8(bytes);
  const key = isText ? bytes.toString() : percentEncode(bytes);
  if (!isText && flags.escapeKeys !== true) {
    return skipOrReject(
      `key ${quoteKey(key)} (percent-encoded) must be valid UTF-8`,
      "pass --escape-keys to store it encoded",
    );
  }
  const keyBytes = Buffer.byteLength(key);
  if (keyBytes === 0 || keyBytes > keyBytesMax) return excludeByLength(key, keyBytes);
  const reserved = flags.allowEtcdKeys ? undefined : findEtcdKeyProblem(key);
  if (reserved !== undefined)
    return skipOrReject(reserved, "pass --allow-etcd-keys if quorate-etcd did not write this key");
  if (value.length > valueBytesMax) {
    const problem = `the value of key ${quoteKey(key)} must be at most ${valueBytesMax} bytes, got ${value.length}`;
    return skipOrReject(problem, "raise --max-value-bytes (up to 2MiB) on every node");
  }
  if (etcdLease !== undefined && flags.etcdLeases === undefined) {
    const problem = `key ${quoteKey(key)} has etcd lease ${etcdLease}, and etcd's output does not include its TTL`;
    throw new BadRecord(position, problem, "pass --etcd-leases with a TTL such as 60s, skip or permanent");
  }
  if (consulFlags !== undefined && flags.ignoreConsulFlags !== true) {
    const problem = `key ${quoteKey(key)} has Consul flags ${consulFlags}, which quorate cannot store`;
    throw new BadRecord(position, problem, "pass --ignore-consul-flags to import the values without their flags");
  }
  const ttlMs = etcdLease !== undefined && typeof flags.etcdLeases === "number" ? flags.etcdLeases : leftMs;
  return { kind: "write", position, key, value, ttlMs: ttlMs && Math.max(ttlMs, ttlMsMin) };
}

/** A clock that is behind that of the export adds no time. */
function timeLeftOf({ ttlMs, expiresAtMs }: SourceEntry, wallMs: number): number | undefined {
  return ttlMs === undefined || expiresAtMs === undefined ? ttlMs : Math.min(ttlMs, expiresAtMs - wallMs);
}

/** Quotes a key for a message. */
export function quoteKey(key: string): string {
  return JSON.stringify(key.length > 100 ? `${key.slice(0, 100)}…` : key);
}

function applyPrefixFlags(key: Buffer, { prefix = "", destPrefix }: MappingFlags): Buffer | undefined {
  if (prefix === "" && destPrefix === undefined) return key;
  const wanted = Buffer.from(prefix);
  if (!key.subarray(0, wanted.length).equals(wanted)) return undefined;
  return destPrefix === undefined ? key : Buffer.concat([Buffer.from(destPrefix), key.subarray(wanted.length)]);
}

/** Keeps the valid UTF-8 characters, and with them the key's prefix. "%" is encoded too, so that the result can be decoded. */
function percentEncode(bytes: Buffer): string {
  let text = "";
  for (let at = 0; at < bytes.length;) {
    const length = bytes[at] === 0x25 ? undefined : [1, 2, 3, 4].find((n) => isUtf8(bytes.subarray(at, at + n)));
    if (length === undefined) text += `%${bytes.toString("hex", at, at + 1).toUpperCase()}`;
    else text += bytes.toString("utf8", at, at + length);
    at += length ?? 1;
  }
  return text;
}
