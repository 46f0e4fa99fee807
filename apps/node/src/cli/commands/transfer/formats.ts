import { findLossyJson, ttlMsMax } from "@quorate/services/values";
import { continuedEnd, incompleteField } from "./markers.ts";
import { BadRecord, type JsonRecord, type Position } from "./json-records.ts";
import { describeType } from "../../../base/text.ts";

/** The output of `quorate export`, `etcdctl get -w json` and `consul kv export`. */
export type Format = "jsonl" | "etcd" | "consul";

/** An entry as its source describes it. The key need not be a valid quorate key. */
export interface SourceEntry {
  readonly position: Position;
  readonly key: Buffer;
  readonly value: Buffer;
  readonly ttlMs?: number;
  /** When that TTL ends, by the wall clock. */
  readonly expiresAtMs?: number;
  /** The ID of the key's etcd lease, in hexadecimal as etcdctl takes it. */
  readonly etcdLease?: string;
  /** The key's Consul flags in decimal, unless they are 0. */
  readonly consulFlags?: string;
}

type Fields = Readonly<Record<string, unknown>>;

const fieldNames: Readonly<Record<Format, readonly string[]>> = {
  jsonl: ["key", "value", "valueBase64", "ttlMs", "expiresAt"],
  etcd: ["key", "value", "create_revision", "mod_revision", "version", "lease"],
  consul: ["key", "value", "flags", "namespace", "partition"],
};

/** Converts JSON records to entries. Unless a format is given, the first record determines it. */
export class EntryReader {
  format: Format | undefined;
  /** Whether the last etcd response says that its range has more keys. */
  isPartial = false;
  /** The position of the last record, if it says that another one follows. */
  continuedAt: Position | undefined;
  /** Whether any entry so far has a value that is not empty. */
  hasValues = false;

  constructor(format: Format | undefined) {
    this.format = format;
  }

  /** Returns undefined for the envelope of an etcd response. Throws {@link BadRecord}. */
  read(record: JsonRecord): SourceEntry | undefined {
    const { value, position, container } = record;
    if (typeof value !== "object" || value === null || Array.isArray(value)) {
      throw new BadRecord(position, `an entry must be a JSON object, got ${describeType(value)}`);
    }
    const fields = value as Fields;
    if (incompleteField in fields) {
      throw new BadRecord(position, "the export failed here, so the input is incomplete", "run the export again");
    }
    if ("Key" in fields && "ModifyIndex" in fields) {
      const message = "the input is a response of Consul's HTTP API, which is not supported";
      throw new BadRecord(position, message, "create the input with `consul kv export`");
    }
    const format = (this.format ??= detectFormat(record, fields));
    const isEnvelope = format === "etcd" && container === "top" && isEtcdResponse(fields);
    const known = isEnvelope ? ["header", "kvs", "more", "count"] : fieldNames[format];
    const unknown = Object.keys(fields).find((name) => !known.includes(name));
    if (unknown !== undefined) {
      const message = `unknown field ${JSON.stringify(unknown.slice(0, 80))}; the ${format} format has ${known.join(", ")}`;
      throw new BadRecord(position, message, "remove the field, or choose another --format");
    }
    const lossy = findLossyJson(record.text);
    if (lossy !== undefined) throw new BadRecord(position, `the entry ${lossy.slice(0, 200)}`);
    const isContinued = format === "jsonl" && record.text.endsWith(continuedEnd) && !record.text.includes("\n");
    this.continuedAt = isContinued ? position : undefined;
    this.hasValues ||= Boolean(fields["value"]);
    if (!isEnvelope) return entryReaders[format](fields, record);
    const kvs = fields["kvs"] ?? [];
    if (!Array.isArray(kvs)) throw wrongTypeError(position, "kvs", "an array", kvs);
    // The splitter removes the entries of a `kvs` array that it recognizes. Remaining entries mean that the name was
    // written with escapes.
    if (kvs.length > 0) throw new BadRecord(position, 'the name "kvs" must be written without escapes');
    this.isPartial = fields["more"] === true;
    return undefined;
  }
}

function isEtcdResponse(fields: Fields): boolean {
  return "header" in fields || "kvs" in fields;
}

function detectFormat({ container, position }: JsonRecord, fields: Fields): Format {
  if (container === "kvs" || isEtcdResponse(fields) || "mod_revision" in fields) return "etcd";
  if ("flags" in fields) return "consul";
  if (container === "top") return "jsonl";
  // Do not guess the format: that could store base64 as text, or decode text that happens to be valid base64.
  const next = "pass --format consul if the values are base64, or --format jsonl if they are text";
  throw new BadRecord(position, 'cannot detect the format of an array whose entries have no "flags"', next);
}

const entryReaders: Readonly<Record<Format, (fields: Fields, record: JsonRecord) => SourceEntry>> = {
  jsonl(fields, { position }) {
    const { key, value, valueBase64, ttlMs, expiresAt = null } = fields;
    if ((value === undefined) === (valueBase64 === undefined)) {
      throw new BadRecord(position, 'an entry must have exactly one of "value" and "valueBase64"');
    }
    const entry = {
      position,
      key: readUtf8Field(position, "key", key),
      value:
        value === undefined
          ? readBase64Field(position, "valueBase64", valueBase64)
          : readUtf8Field(position, "value", value),
    };
    if (ttlMs === undefined || ttlMs === null) {
      if (expiresAt === null) return entry;
      throw new BadRecord(
        position,
        'an entry with "expiresAt" must have "ttlMs"',
        "remove both to make the key permanent",
      );
    }
    if (typeof ttlMs === "number" && Number.isInteger(ttlMs) && ttlMs >= 1 && ttlMs <= ttlMsMax) {
      return {
        ...entry,
        ttlMs,
        ...(expiresAt !== null && { expiresAtMs: readTimeField(position, "expiresAt", expiresAt) }),
      };
    }
    const got = JSON.stringify(ttlMs).slice(0, 80);
    throw new BadRecord(position, `"ttlMs" must be an integer from 1 to ${ttlMsMax} (24h), got ${got}`);
  },
  etcd(fields, record) {
    const { position } = record;
    const key = readBase64Field(position, "key", fields["key"]);
    // etcdctl omits an empty value.
    const value = readBase64Field(position, "value", fields["value"] ?? "");
    const lease = readInt64Field(record, "lease", fields["lease"]);
    return lease === 0n ? { position, key, value } : { position, key, value, etcdLease: lease.toString(16) };
  },
  consul(fields, record) {
    const { position } = record;
    const key = readUtf8Field(position, "key", fields["key"]);
    const value = readBase64Field(position, "value", fields["value"] ?? "");
    const flags = readInt64Field(record, "flags", fields["flags"]);
    return flags === 0n ? { position, key, value } : { position, key, value, consulFlags: flags.toString() };
  },
};

function readUtf8Field(position: Position, name: string, text: unknown): Buffer {
  if (typeof text !== "string") throw wrongTypeError(position, name, "a string", text);
  if (!text.isWellFormed()) throw new BadRecord(position, `"${name}" contains an unpaired surrogate`);
  return Buffer.from(text);
}

function readTimeField(position: Position, name: string, text: unknown): number {
  const time = new Date(typeof text === "string" ? text : Number.NaN);
  // Only a round trip detects a missing time zone, or a day that does not exist.
  const canonical = time.toJSON() as string | null;
  if (canonical !== null && [canonical, canonical.replace(".000", "")].includes(text as string)) return time.getTime();
  const got = JSON.stringify(text).slice(0, 80);
  throw new BadRecord(position, `"${name}" must be a UTC time such as "2027-01-31T12:00:00Z", got ${got}`);
}

function readBase64Field(position: Position, name: string, text: unknown): Buffer {
  if (typeof text !== "string") throw wrongTypeError(position, name, "a base64 string", text);
  try {
    // The decoder skips all white space, but only line breaks are expected: the `base64` program wraps its lines.
    if (!/[ \t\f]|\r(?!\n)/.test(text))
      return Buffer.from(Uint8Array.fromBase64(text, { lastChunkHandling: "strict" }).buffer);
  } catch {
    // Reported below.
  }
  throw new BadRecord(position, `"${name}" must be standard base64 with padding`);
}

/** Reads a 64-bit integer from the source text, because `JSON.parse` rounds it. */
function readInt64Field({ text, position }: JsonRecord, name: string, value: unknown): bigint {
  if (value === undefined || value === null || value === 0) return 0n;
  const digits = typeof value === "number" ? new RegExp(`"${name}"\\s*:\\s*([^\\s,}]+)`).exec(text)?.[1] : value;
  // Converting a longer number would take more than linear time.
  if (typeof digits === "string" && /^-?\d{1,100}$/.test(digits)) return BigInt(digits);
  // Some JSON tools rewrite large integers with an exponent.
  if (typeof value === "number" && Number.isInteger(value)) return BigInt(value);
  throw wrongTypeError(position, name, "a 64-bit integer", value);
}

function wrongTypeError(position: Position, name: string, expected: string, value: unknown): BadRecord {
  if (value === undefined) return new BadRecord(position, `the entry has no "${name}"`);
  return new BadRecord(position, `"${name}" must be ${expected}, got ${describeType(value)}`);
}
