import type { Applied, Current } from "./change.ts";

/** An atomic snapshot of a transaction's keys. An absent key maps to undefined. */
export type Contents = ReadonlyMap<string, Current | undefined>;

/** The writes and output of a transaction. Keys that are not in `writes` are unchanged. */
export interface Resolution<Output> {
  /** The new payload of each key to write. Undefined deletes the key. */
  readonly writes: ReadonlyMap<string, Uint8Array | undefined>;
  /** The metadata to store with the new payloads, by key. */
  readonly tags?: ReadonlyMap<string, string> | undefined;
  /**
   * If true and this transaction writes nothing, it runs again when a later transaction in the same group commit
   * changes one of its keys. The caller then gets the latest values, on which a retry can succeed.
   */
  readonly prefersLatest?: boolean | undefined;
  /**
   * The size limit for the value of the primary (lowest) key, in place of the configured one. The other writes may use the
   * rest of a peer message, so no operation may ever write a larger value to that key.
   */
  readonly primaryBytesMax?: number | undefined;
  /** Declares that the writes remove more data than they add. Like deletes, they are then accepted while the disks are full. */
  readonly freesSpace?: boolean | undefined;
  /** The value returned to the caller. */
  readonly output: Output;
}

/**
 * Computes a transaction's writes from the contents of its keys. It may be asynchronous. A retry runs it again on newer
 * contents, and only the run that commits takes effect. If it throws, the transaction ends without changing anything.
 *
 * The contents may include the uncommitted writes of earlier transactions in the same group, so it must have no side
 * effects. If it keeps other transactions waiting for more than about 40 ms, they go first and it may run again.
 *
 * `nextRevisionOf` returns the revision that a key gets if this run writes it and commits. It may be absent
 * for a transaction on a single key.
 */
export type Transform<Output> = (
  contents: Contents,
  nextRevisionOf?: (key: string) => string,
) => Resolution<Output> | Promise<Resolution<Output>>;

/** The callbacks and hints of `Replica.transact`. */
export interface TransactOptions {
  /** Called before the promise resolves, with the new revision and version of the primary (lowest) key, if they are known. */
  readonly onPrimary?: ((primary: Omit<Applied<unknown>, "output">) => void) | undefined;
  /** Called likewise for every key. */
  readonly onKey?: ((key: string, result: Omit<Applied<unknown>, "output"> | undefined) => void) | undefined;
  /**
   * Called when the transaction conflicts with another node while it waits for its keys. If it returns true, the
   * transaction rejects with OVERLOADED and is not applied, so that the caller can forward it over the peer channel.
   */
  readonly shouldYield?: (() => boolean) | undefined;
  /**
   * The keys that probably do not exist yet. Their prepare phase starts without first searching the local store for a
   * promise. A wrong hint costs at most that phase.
   */
  readonly newKeys?: readonly string[] | undefined;
}
