import { services } from "@quorate/protos/calls";
import { parseUint64 } from "./input/integer.ts";
import {
  invalidArgument,
  requireBooleans,
  requireOnly,
  requireOptions,
  requireText,
  requireTimeout,
  requireValue,
  typeName,
} from "./input/validate.ts";
import { requireTtl } from "./leases/lease.ts";
import type { CallOptions, Runner } from "./operations/runner.ts";

/** A key to import. Without `ttlMs`, it does not expire. */
export interface ImportEntry {
  readonly key: string;
  readonly value: string | Uint8Array;
  readonly ttlMs?: number | undefined;
}

/** The options of `importPage`. */
export interface ImportPageOptions extends CallOptions {
  /** The ID of a lease that must exist. The keys are not attached to it. Only an empty page needs none. */
  readonly whileLease?: string | undefined;
  /** Writes only the keys that do not exist. */
  readonly ifAbsent?: boolean | undefined;
  /** Ends the call with an unknown outcome if its node neither responds nor transfers data for this long. */
  readonly silenceMs?: number | undefined;
}

/** The result of `importPage`. All other entries were written. */
export interface ImportedPage {
  /** With `ifAbsent`: the indexes of the entries whose keys exist. */
  readonly existing: readonly number[];
  /** The indexes of the entries that were not applied. Send them again. */
  readonly remaining: readonly number[];
  /** The size of the largest value that the node accepts. */
  readonly valueBytesMax: number;
}

const entryNames = { key: true, value: true, ttlMs: true } as const;

/** Implements `Client.importPage`. */
export async function importPage(
  runner: Runner,
  page: readonly ImportEntry[],
  given: ImportPageOptions = {},
): Promise<ImportedPage> {
  requireOptions(given, { whileLease: true, ifAbsent: true, silenceMs: true });
  const { whileLease, ifAbsent = false, silenceMs, ...options } = given;
  requireBooleans({ ifAbsent });
  const isArray: boolean = Array.isArray(page);
  if (!isArray) throw invalidArgument(`entries must be an array, got ${typeName(page)}`);
  const entries = page.map((entry) => {
    requireOnly(entry, entryNames, "entry");
    const [key, value] = [requireText("key", entry?.key), requireValue(entry.value)];
    return entry.ttlMs === undefined ? { key, value } : { key, value, ttlMs: requireTtl(entry.ttlMs) };
  });
  const isEmpty = entries.length === 0;
  const request = { entries, ifAbsent, lease: isEmpty ? "" : requireText("whileLease", whileLease) };
  const attempts = { attemptMs: silenceMs === undefined ? undefined : requireTimeout(silenceMs) };
  const kind = isEmpty ? "read" : "write";
  const response = await runner.runUnary("import", kind, services.KV.Import, request, options, attempts);
  const { existing, remaining, valueBytesMax } = response;
  return { existing, remaining, valueBytesMax: parseUint64(valueBytesMax) };
}
