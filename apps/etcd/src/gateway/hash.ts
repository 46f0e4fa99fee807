import { createHash } from "node:crypto";
import { encodeKeys, encodeSnapshot } from "../snapshot/encode.ts";
import type { Store } from "../store/store.ts";
import { etcdError } from "../wire/errors.ts";

/** Hashes the keys, leases, users and roles. */
export function hashStore(store: Store, signal: AbortSignal | undefined): Promise<number> {
  return digest(encodeSnapshot(store), signal);
}

/** Hashes the keys at a revision. Without their history, the result does not depend on compactions. */
export function hashKeys(store: Store, revision: number, signal: AbortSignal | undefined): Promise<number> {
  if (revision > store.revision) throw etcdError("futureRevision");
  if (revision < store.compactRevision) throw etcdError("compacted");
  return digest(encodeKeys(store.keysAt(revision)), signal);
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
