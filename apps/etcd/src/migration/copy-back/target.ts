import { randomBytes } from "node:crypto";
import { mapConcurrently } from "@quorate/primitives";
import { toKey } from "../../store/keys.ts";
import type { Sparse } from "../../wire/codec.ts";
import { EtcdError, isEtcdError } from "../../wire/errors.ts";
import { CompareTarget, type KeyValue, type RequestOp } from "../../wire/messages.ts";
import { methods } from "../../wire/methods.ts";
import type { Connection } from "../connection.ts";
import { Source, allKeys } from "../source.ts";
import type { Contents } from "./contents.ts";

/** Exists in etcd until the copy is verified. */
const markerKey = Buffer.from("quorate-etcd/unfinished-copy");
const concurrentWrites = 16;
const resourceExhausted = 8;

/** The keys of the etcd cluster that receives a copy. */
export class Target {
  readonly #etcd: Connection;
  readonly #reader: Source;
  /** The revision at which the marker was last written, or 0. It keeps two copies from both succeeding. */
  #markedAt = 0;

  constructor(etcd: Connection) {
    this.#etcd = etcd;
    this.#reader = new Source(etcd);
  }

  /** Rejects unless etcd is empty, or has only what an interrupted copy of `contents` wrote. Returns its revision. */
  async requireEmpty(contents: Contents): Promise<number> {
    const { header, kvs } = await this.#etcd.call(methods.range, { key: markerKey });
    this.#markedAt = kvs[0]?.modRevision ?? 0;
    const own = this.#markedAt > 0 ? contents : { ...contents, keys: new Map<string, KeyValue>(), leases: [] };
    const refuse = (item: string): never => {
      throw new Error(`etcd must be empty, but has ${item}; start etcd with a new data directory`);
    };
    for await (const kv of this.#keys()) if (!findOriginal(own, kv)) refuse(describeKey(kv));
    const ids = new Set(own.leases.map(({ id }) => id));
    const { leases } = await this.#etcd.call(methods.leaseLeases, {});
    for (const { id } of leases) if (!ids.has(id)) refuse(`lease ${id.toString(16)}`);
    return header.revision;
  }

  /** Tries to write the largest key with a lease that does not exist, which changes nothing. */
  async checkRequestLimit({ keys }: Contents): Promise<void> {
    if (keys.size === 0) return;
    const sizeOf = ({ key, value }: KeyValue): number => key.length + value.length;
    const largest = [...keys.values()].reduce((a, b) => (sizeOf(b) > sizeOf(a) ? b : a));
    try {
      await this.#etcd.call(methods.put, { ...largest, lease: randomBytes(8).readBigInt64BE() });
    } catch (cause) {
      if (isEtcdError(cause, "leaseNotFound")) return;
      // gRPC rejects a much larger request before etcd sees it.
      const exceedsGrpc =
        cause instanceof EtcdError && cause.code === resourceExhausted && !isEtcdError(cause, "noSpace");
      if (!exceedsGrpc && !isEtcdError(cause, "requestTooLarge")) throw cause;
      const flag = `--max-request-bytes=${sizeOf(largest) + 4_096}`;
      throw new Error(`${describeKey(largest)} is too large for etcd; restart etcd with ${flag}`, { cause });
    }
  }

  /**
   * Marks the copy as unfinished, and returns etcd's revision. It removes an interrupted copy, whose expired keys would
   * return out of order.
   */
  async begin(): Promise<number> {
    const others = [
      { ...allKeys, rangeEnd: markerKey },
      { ...allKeys, key: Buffer.concat([markerKey, allKeys.key]) },
    ];
    const isRepeated = this.#markedAt > 0;
    const deletes = isRepeated ? others.map((requestDeleteRange) => ({ requestDeleteRange })) : [];
    await this.#commit([...deletes, { requestPut: { key: markerKey } }]);
    if (!isRepeated) return this.#markedAt;
    const { leases } = await this.#etcd.call(methods.leaseLeases, {});
    await mapConcurrently(leases, concurrentWrites, (lease) =>
      this.#etcd.call(methods.leaseRevoke, lease).catch((error: unknown) => {
        if (!isEtcdError(error, "leaseNotFound")) throw error;
      }),
    );
    // Otherwise each attempt would count against etcd's quota.
    await this.#etcd.call(methods.compact, { revision: this.#markedAt, physical: true });
    return this.#markedAt;
  }

  /** Writes the keys in the order of their creation, which decides who holds a lock. */
  async write({ keys }: Contents, onProgress: (written: number) => void): Promise<void> {
    const sorted = [...keys.values()].toSorted((a, b) => a.createRevision - b.createRevision);
    let written = 0;
    for (const group of Map.groupBy(sorted, ({ createRevision }) => createRevision).values()) {
      await mapConcurrently(group, concurrentWrites, (kv) => this.#etcd.call(methods.put, kv));
      onProgress((written += group.length));
    }
  }

  /** Compares every key, value and lease ID, and the order of creation. */
  async verify(contents: Contents): Promise<void> {
    const created: { readonly before: number; readonly now: number }[] = [];
    for await (const kv of this.#keys()) {
      const original = findOriginal(contents, kv);
      if (original === undefined) throw new Error(`${describeKey(kv)} in etcd differs from the source`);
      created.push({ before: original.createRevision, now: kv.createRevision });
    }
    if (created.length !== contents.keys.size)
      throw new Error(`etcd has only ${created.length} of ${contents.keys.size} keys`);
    created.sort((a, b) => a.now - b.now);
    if (created.some(({ before }, index) => before < (created[index - 1]?.before ?? 0)))
      throw new Error("the keys in etcd were created in another order");
  }

  /** Removes the marker, and returns etcd's revision. */
  async finish(): Promise<number> {
    await this.#commit([{ requestDeleteRange: { key: markerKey } }]);
    return this.#markedAt;
  }

  async #commit(success: readonly Sparse<RequestOp>[]): Promise<void> {
    const compare = [{ key: markerKey, target: CompareTarget.mod, modRevision: this.#markedAt }];
    const { succeeded, header } = await this.#etcd.call(methods.txn, { compare, success });
    if (!succeeded) throw new Error("another process is copying to the same etcd");
    this.#markedAt = header.revision;
  }

  async *#keys(): AsyncGenerator<KeyValue> {
    const { revision } = await this.#reader.header();
    for await (const page of this.#reader.pages(revision)) yield* page.filter(({ key }) => !markerKey.equals(key));
  }
}

function findOriginal({ keys }: Contents, { key, value, lease }: KeyValue): KeyValue | undefined {
  const original = keys.get(toKey(key));
  return original?.lease === lease && Buffer.compare(original.value, value) === 0 ? original : undefined;
}

function describeKey({ key }: KeyValue): string {
  return `the key ${JSON.stringify(Buffer.from(key.subarray(0, 200)).toString())}`;
}
