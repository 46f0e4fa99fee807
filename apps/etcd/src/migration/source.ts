import { mapConcurrently } from "@quorate/primitives";
import type { Accounts } from "../store/auth/format.ts";
import { EtcdError, etcdError, isEtcdError } from "../wire/errors.ts";
import {
  AlarmAction,
  AlarmType,
  type Event,
  type KeyValue,
  type LeaseGrantRequest,
  type ResponseHeader,
} from "../wire/messages.ts";
import { methods } from "../wire/methods.ts";
import { readAccounts } from "./accounts.ts";
import { type Connection, responseTimeoutMs } from "./connection.ts";

const zero: Uint8Array = Uint8Array.of(0);
export const allKeys: Readonly<Record<"key" | "rangeEnd", Uint8Array>> = { key: zero, rangeEnd: zero };

const pageBytes = 2 * 2 ** 20;
const pageKeysMax = 1_024;
const concurrentLeaseReads = 64;
const [resourceExhausted, dataLoss] = [8, 15];

/** Reads a whole cluster through etcd's API, and makes it read-only. */
export class Source {
  readonly #connection: Pick<Connection, "call" | "stream">;

  constructor(connection: Pick<Connection, "call" | "stream">) {
    this.#connection = connection;
  }

  /** Returns the cluster's ID and current revision, by a linearizable read. */
  async header(): Promise<ResponseHeader> {
    return (await this.#connection.call(methods.range, { key: zero, countOnly: true })).header;
  }

  /** Finds the oldest readable revision by bisection, because no call returns it. */
  async oldestRevision(): Promise<number> {
    let [low, high] = [1, (await this.header()).revision];
    while (low < high) {
      const revision = low + Math.floor((high - low) / 2);
      try {
        await this.#connection.call(methods.range, { key: zero, countOnly: true, revision });
        high = revision;
      } catch (error) {
        if (!isEtcdError(error, "compacted")) throw error;
        low = revision + 1;
      }
    }
    return low;
  }

  /** Yields all keys at a revision. etcd limits a page only by count, so the count adapts to the size of the values. */
  async *pages(revision: number): AsyncGenerator<readonly KeyValue[]> {
    for (let key = zero, limit = 1; ;) {
      try {
        const { kvs, more } = await this.#connection.call(methods.range, { ...allKeys, key, limit, revision });
        const last = kvs.at(-1);
        if (last !== undefined) yield kvs;
        if (last === undefined || !more) return;
        key = Buffer.concat([last.key, zero]);
        const bytes = kvs.reduce((sum, kv) => sum + kv.key.length + kv.value.length, 0);
        limit = Math.min(2 * limit, Math.ceil((limit * pageBytes) / bytes), pageKeysMax);
      } catch (error) {
        if (!(error instanceof EtcdError && error.code === resourceExhausted) || limit === 1) throw error;
        limit = 1;
      }
    }
  }

  /**
   * Yields whole revisions from `first` through at least `last`, and rejects if one is missing. Only `first` may have
   * no events, as revision 1 and a compacted revision can.
   */
  async *history(first: number, last: number): AsyncGenerator<readonly Event[]> {
    const createRequest = { ...allKeys, startRevision: first, fragment: true };
    let pending: readonly Event[] = [];
    let [revision, advancedAt] = [first, performance.now()];
    for await (const response of this.#connection.stream(methods.watch, { createRequest }, { progressRequest: {} })) {
      const { events = [], fragment } = response;
      if (response.compactRevision) throw etcdError("compacted");
      if (response.canceled) throw new Error(`etcd canceled the watch: ${response.cancelReason}`);
      if (response.created) continue;
      for (const { kv } of events) {
        if (kv.modRevision > revision + 1) throw new Error(`etcd's watch skipped revision ${revision + 1}`);
        revision = kv.modRevision;
      }
      pending = pending.concat(events);
      // A fragment can end in the middle of a revision.
      const whole = fragment ? pending.findIndex(({ kv }) => kv.modRevision === revision) : pending.length;
      if (whole > 0) yield pending.slice(0, whole);
      pending = pending.slice(whole);
      if (!fragment && revision >= last) return;
      if (events.length > 0) advancedAt = performance.now();
      if (performance.now() - advancedAt > responseTimeoutMs) break;
    }
    throw new Error(`etcd's watch stopped at revision ${revision} of ${last}`);
  }

  accounts(): Promise<Accounts> {
    return readAccounts(this.#connection);
  }

  async leases(): Promise<readonly LeaseGrantRequest[]> {
    const { leases } = await this.#connection.call(methods.leaseLeases, {});
    return await mapConcurrently(leases, concurrentLeaseReads, async ({ id }) => ({
      id,
      ttl: (await this.#connection.call(methods.leaseTimeToLive, { id })).grantedTtl,
    }));
  }

  /** Makes every member reject writes, even after a restart. The other alarm, NOSPACE, would still allow deletions. */
  async freeze(): Promise<void> {
    await this.#connection.call(methods.alarm, { action: AlarmAction.activate, alarm: AlarmType.corrupt });
  }

  /** Tries a write that cannot change anything, because no lease has the ID 0. */
  async isFrozen(): Promise<boolean> {
    try {
      await this.#connection.call(methods.leaseRevoke, { id: 0n });
    } catch (error) {
      if (error instanceof EtcdError && error.code === dataLoss) return true;
      if (!isEtcdError(error, "leaseNotFound")) throw error;
    }
    return false;
  }
}
