import type { Current } from "../api/change.ts";
import type { Contents, Resolution } from "../api/transaction.ts";
import { revisionOf } from "../encoding/envelope.ts";
import type { Position, Write } from "../encoding/transaction-state.ts";
import { copyShortLived } from "../encoding/slab.ts";
import type { Locked } from "./steps.ts";
import { writeBytesOf } from "./resolution.ts";

/**
 * The contents of a group commit's keys, as its transactions change them one after another in memory (R23). It
 * performs no I/O.
 *
 * The n-th write to a key gets the revision n positions after the one at which the group acquired the key: in the round
 * that took its lock, or that will carry its proposal. If the group commits, nothing else changed the key in the rest of
 * that round, so no other write has that revision, and every later write has a higher one. A transaction therefore sees
 * the final revision of an earlier transaction's write.
 */
export class Draft {
  readonly #locked: ReadonlyMap<string, Locked>;
  readonly #writes = new Map<string, Write & { readonly position: Position; readonly current: Current | undefined }>();
  #bytes = 0;

  constructor(locked: ReadonlyMap<string, Locked>) {
    this.#locked = locked;
  }

  /** Whether any key has been written. */
  get isChanged(): boolean {
    return this.#writes.size > 0;
  }

  /** Whether a key is locked, so that its content is known. */
  has(key: string): boolean {
    return this.#locked.has(key);
  }

  /** Returns the current contents of some locked keys. The payloads must not be modified. */
  contentsOf(keys: readonly string[]): Contents {
    return new Map(keys.map((key) => [key, this.currentOf(key)]));
  }

  currentOf(key: string): Current | undefined {
    return (this.#writes.get(key) ?? this.#locked.get(key))?.current;
  }

  /** Returns the revision that the next write of a locked key gets. */
  nextRevisionOf(key: string): string {
    return revisionOf(this.#nextPositionOf(key));
  }

  /** Returns the last write to a key, with the revision and version that it must be stored with. */
  writeOf(key: string): Write | undefined {
    const write = this.#writes.get(key);
    if (write === undefined) return undefined;
    const { payload, tag, position, current } = write;
    return { payload, tag, assigned: { ...position, version: current?.version ?? 0 } };
  }

  /** Returns the size that the values and tags would have in a commit record after `apply`. */
  bytesWith({ writes, tags }: Resolution<unknown>): number {
    let bytes = this.#bytes;
    for (const [key, payload] of writes) {
      const replaced = this.#writes.get(key);
      bytes += writeBytesOf(payload, tags?.get(key));
      if (replaced !== undefined) bytes -= writeBytesOf(replaced.payload, replaced.tag);
    }
    return bytes;
  }

  /** Applies the writes of one transaction. */
  apply(resolution: Resolution<unknown>): void {
    this.#bytes = this.bytesWith(resolution);
    for (const [key, written] of resolution.writes) {
      // Copy the payload, because the caller may reuse its array before the round runs.
      const payload = written && copyShortLived(written);
      const tag = payload && resolution.tags?.get(key);
      const position = this.#nextPositionOf(key);
      const version = (this.currentOf(key)?.version ?? 0) + 1;
      const current = payload && { payload, revision: revisionOf(position), version, tag };
      this.#writes.set(key, { payload, tag, position, current });
    }
  }

  #nextPositionOf(key: string): Position {
    const { ballot, index } = (this.#writes.get(key) ?? (this.#locked.get(key) as Locked)).position;
    return { ballot, index: index + 1 };
  }
}
