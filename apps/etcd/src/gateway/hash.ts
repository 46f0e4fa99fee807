import { createHash } from "node:crypto";
import { encodeKeys, encodeSnapshot } from "../snapshot/encode.ts";
import { etcdError } from "../wire/errors.ts";
import type { Replica } from "./replica.ts";

/** Hashes the keys, leases, users and roles. */
export function hashStore({ store, scans }: Replica, signal: AbortSignal | undefined): Promise<number> {
  return digest(scans.run(encodeSnapshot(store)), signal);
}

/** Hashes the keys at a revision. Without their history, the result does not depend on compactions. */
export function hashKeys(
  { store, scans }: Replica,
  revision: number,
  signal: AbortSignal | undefined,
): Promise<number> {
  if (revision > store.revision) throw etcdError("futureRevision");
  if (revision < store.compactRevision) throw etcdError("compacted");
  return digest(scans.run(encodeKeys(store.keysAt(revision))), signal);
}

async function digest(
  parts: Iterable<{ readonly blob: Uint8Array }>,
  signal: AbortSignal | undefined,
): Promise<number> {
  const hash = createHash("sha256");
  for (const { blob } of parts) {
    hash.update(blob);
    await new Promise((resolve) => setImmediate(resolve));
    signal?.throwIfAborted();
  }
  return hash.digest().readUInt32BE();
}
