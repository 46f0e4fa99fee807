import { createHash } from "node:crypto";
import type { Store } from "../store/store.ts";
import { type Version, toKeyValue } from "../store/versions.ts";
import type { SnapshotResponse } from "../wire/messages.ts";
import { type Block, alignmentBytes, blockCodec, checksumBytes, lengthBytes, signature } from "./format.ts";

/** `remainingBytes` is an estimate, which is 0 only in the last part of a file. */
type Part = Omit<SnapshotResponse, "header">;

const blockBytes = 256 * 1_024;
const itemsPerBlock = 1_024;

/**
 * Yields a snapshot file of the state at the first call of `next`. The store may change afterwards. `cluster` is the id of
 * the cluster that a restore of the file may replace (R56).
 */
export function* encodeSnapshot(store: Store, cluster: string = ""): Generator<Part> {
  const hash = createHash("sha256");
  let size = 0;
  for (const { blob, remainingBytes } of encodeContents(store, cluster)) {
    hash.update(blob);
    size += blob.length;
    // A large value would exceed the message limit of some clients.
    for (let start = 0; start < blob.length; start += 2 * blockBytes) {
      yield { blob: blob.subarray(start, start + 2 * blockBytes), remainingBytes: remainingBytes + checksumBytes };
    }
  }
  const padding = Buffer.alloc(Math.ceil((size + lengthBytes) / alignmentBytes) * alignmentBytes - size);
  yield { blob: Buffer.concat([padding, hash.update(padding).digest()]), remainingBytes: 0 };
}

export function* encodeKeys(versions: readonly Version[]): Generator<Part> {
  let [start, bytes, remainingBytes] = [0, 0, dataBytesOf(versions)];
  for (const [index, { key, value }] of versions.entries()) {
    bytes += key.length + value.length;
    if (bytes < blockBytes && index + 1 < Math.min(versions.length, start + itemsPerBlock)) continue;
    remainingBytes -= bytes;
    yield { blob: encodeBlock({ kvs: versions.slice(start, index + 1).map(toKeyValue) }), remainingBytes };
    [start, bytes] = [index + 1, 0];
  }
}

function* encodeContents(store: Store, cluster: string): Generator<Part> {
  const { revision } = store;
  const versions = store.keysAt(revision);
  const leases = [...store.leases.values()].toSorted((a, b) => (a.id < b.id ? -1 : 1));
  const remainingBytes = dataBytesOf(versions);
  const header = encodeBlock({ revision, accounts: store.auth.accounts, ...(cluster !== "" && { cluster }) });
  yield { blob: Buffer.concat([signature, header]), remainingBytes };
  for (let start = 0; start < leases.length; start += itemsPerBlock) {
    yield { blob: encodeBlock({ leases: leases.slice(start, start + itemsPerBlock) }), remainingBytes };
  }
  yield* encodeKeys(versions);
}

function encodeBlock(block: Partial<Block>): Buffer {
  const [length, encoded] = [Buffer.alloc(lengthBytes), blockCodec.encode(block)];
  length.writeUInt32BE(encoded.length);
  return Buffer.concat([length, encoded]);
}

function dataBytesOf(versions: readonly Version[]): number {
  return versions.reduce((sum, { key, value }) => sum + key.length + value.length, 0);
}
