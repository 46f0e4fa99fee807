import type { Stream } from "@quorate/simulator/services";
import type { Calls } from "../../../apps/etcd/src/gateway/api.ts";
import type { Sparse } from "../../../apps/etcd/src/wire/codec.ts";
import {
  EventType,
  CompareResult,
  CompareTarget,
  type RangeResponse,
  type WatchRequest,
  type WatchResponse,
} from "../../../apps/etcd/src/wire/messages.ts";
import {
  type Change,
  type Report,
  RevisionHistory,
  type Start,
  type Write,
  markerKey,
  textOf,
  toEntries,
} from "./revision-history.ts";

/** A connection to a simulated or real gateway. */
export interface Connection {
  call<Name extends keyof Calls>(name: Name, request: Sparse<Parameters<Calls[Name]>[0]>): ReturnType<Calls[Name]>;
  /** Opens a watch stream. `onEnd` is called if it fails. */
  watch(
    onResponse: (response: WatchResponse) => void,
    onEnd: () => void,
  ): { send(request: Sparse<WatchRequest>): void; close(): void };
}

export interface LoadOptions {
  readonly stream: Stream;
  /** The longest pause between two calls of a caller. */
  readonly thinkMs: number;
  /** The current connection to one of the three gateways. */
  readonly connectionTo: (index: number) => Connection;
  /** Returns the outcome of a failed call, and reports an error that no fault explains. */
  readonly classify: (error: unknown) => "not-applied" | "unknown";
  readonly isOver: () => boolean;
  readonly count: (event: string) => void;
  readonly report: Report;
  /** By default, the namespace is empty. */
  readonly start?: Start | undefined;
}

export const allKeys = { key: new Uint8Array(1), rangeEnd: new Uint8Array(1) };
const gateways = [0, 1, 2];
const ttl = 2;
const sleep = (delayMs: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, delayMs));

/** Writes, reads, watches, leases and compactions on three gateways of a namespace, and their invariants. */
export class CheckedLoad {
  readonly history: RevisionHistory;
  readonly #options: LoadOptions;
  /** The last revision that the watcher of each gateway has seen. */
  readonly #cursors: number[];
  /** For each leased key: until when its holder may rely on it, and when a watcher first saw it deleted. */
  readonly #leased = new Map<string, { validUntil: number; deletedAt?: number }>();
  #compacted: number;
  #watching: Promise<unknown> | undefined;
  #isStopped = false;

  constructor(options: LoadOptions) {
    this.#options = options;
    this.history = new RevisionHistory(options.report, options.start);
    this.#compacted = this.history.start.revision;
    this.#cursors = gateways.map(() => this.#compacted);
  }

  /** Makes calls until the load is over. The watchers continue until `stop`. */
  async run(): Promise<void> {
    const { stream, thinkMs, connectionTo } = this.#options;
    this.#watching = Promise.all(gateways.map((index) => this.#watch(index)));
    await Promise.all([
      ...gateways.flatMap((index) => [
        this.#repeat(thinkMs, () => this.write(connectionTo(index))),
        this.#repeat(2 * thinkMs, () => this.write(connectionTo(index))),
        this.#repeat(2 * thinkMs, () => this.read(connectionTo(index))),
        this.#repeat(500, () => this.#holdLease()),
      ]),
      this.#repeat(400, () => this.compact(stream.pick([0, 3, 20]))),
    ]);
  }

  /** Describes what has yet to happen after the faults, or returns undefined. */
  async findUnfinishedWork(): Promise<string | undefined> {
    for (const index of gateways) {
      const connection = this.#options.connectionTo(index);
      const { leases } = await connection.call("leaseLeases", {});
      if (leases.length > 0) return `${leases.length} leases have not expired`;
      await this.read(connection);
    }
    const { highest, watchedThrough } = this.history;
    const seen = Math.min(watchedThrough, ...this.#cursors);
    return seen < highest ? `a watcher is at revision ${seen} of ${highest}` : undefined;
  }

  /** Ends the watchers and checks the history. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#watching;
    this.history.check();
    for (const [key, { validUntil, deletedAt = validUntil }] of this.#leased) {
      if (deletedAt < validUntil)
        this.#options.report("no lease expires early", "E5", `${key} was deleted ${validUntil - deletedAt} ms early`);
    }
  }

  async read(connection: Connection): Promise<void> {
    const floor = this.history.highest;
    this.#addRead(floor, await connection.call("range", allKeys));
  }

  async write(connection: Connection): Promise<void> {
    const { stream, classify, count } = this.#options;
    const { writes, highest: floor } = this.history;
    const write: Write = {
      id: String(writes.size).padEnd(stream.pick([0, 0, 0, 300]), "."),
      kind: stream.chance(0.8) ? "put" : "deleteBefore",
      // The keys move on, so that no later write hides the loss of an old one.
      key: `k${100_000 + Math.floor(writes.size / 8) + stream.below(4)}`,
      unchangedSince: stream.chance(0.3) ? floor + 1 : Number.MAX_SAFE_INTEGER,
      floor,
      outcome: "unknown",
    };
    writes.set(write.id, write);
    const [key, value] = [Buffer.from(write.key), Buffer.from(write.id)];
    const change =
      write.kind === "put" ? { requestPut: { key, value } } : { requestDeleteRange: { ...allKeys, rangeEnd: key } };
    try {
      const { header, succeeded, responses } = await connection.call("txn", {
        compare: [{ key, target: CompareTarget.mod, result: CompareResult.less, modRevision: write.unchangedSince }],
        success: [{ requestPut: { key: Buffer.from(markerKey), value } }, change],
        failure: [{ requestRange: allKeys }],
      });
      write.outcome = succeeded ? header.revision : "not-applied";
      this.history.observe(header.revision);
      if (!succeeded) this.#addRead(floor, responses.at(0)!.responseRange!);
      count(succeeded ? "write applied" : "write rejected");
    } catch (error) {
      write.outcome = classify(error);
      count(`write ${write.outcome}`);
      throw error;
    }
  }

  #addRead(floor: number, { header: { revision }, kvs }: RangeResponse): void {
    this.history.reads.push({ revision, floor, entries: toEntries(kvs) });
    this.history.observe(revision);
    this.#options.count("read");
  }

  async #repeat(pauseMsMax: number, call: () => Promise<void>): Promise<void> {
    const { stream, isOver, classify } = this.#options;
    while (!isOver()) {
      await call().catch((error: unknown) => {
        if (!/lease not found|has been compacted/.test(String(error))) classify(error);
        return sleep(100);
      });
      await sleep(stream.between(1, pauseMsMax));
    }
  }

  #anyConnection(): Connection {
    return this.#options.connectionTo(this.#options.stream.pick(gateways));
  }

  /** It stays behind the fastest watcher, so that the history is complete. */
  async compact(keptRevisions: number): Promise<void> {
    const revision = this.history.watchedThrough - keptRevisions;
    if (revision <= this.#compacted) return;
    this.#compacted = revision;
    await this.#anyConnection().call("compact", { revision });
  }

  /** Renews a lease, often just as it expires. */
  async #holdLease(): Promise<void> {
    const { stream, isOver, count } = this.#options;
    const key = `leased${this.history.start.revision - 1 + this.#leased.size}`;
    const held = { validUntil: performance.now() + ttl * 1_000 };
    this.#leased.set(key, held);
    const { id } = await this.#anyConnection().call("leaseGrant", { ttl });
    await this.#anyConnection().call("put", { key: Buffer.from(key), lease: id });
    while (!isOver()) {
      await sleep(stream.pick([500, stream.between(2_000, 2_500)]));
      const sentAt = performance.now();
      if ((await this.#anyConnection().call("leaseKeepAlive", { id })).ttl === 0) return count("lease lost");
      held.validUntil = sentAt + ttl * 1_000;
      count("lease renewed");
    }
  }

  async #watch(index: number): Promise<void> {
    const { stream, connectionTo } = this.#options;
    while (!this.#isStopped) {
      let isOpen = true;
      const floor = this.history.highest;
      const onResponse = (response: WatchResponse): void => {
        if (isOpen) this.#checkWatchResponse(index, floor, response);
        if (response.canceled === true) isOpen = false;
      };
      const watch = connectionTo(index).watch(onResponse, () => (isOpen = false));
      watch.send({ createRequest: { ...allKeys, startRevision: this.#cursors.at(index)! + 1, progressNotify: true } });
      for (await sleep(100); isOpen && !this.#isStopped; await sleep(100)) {
        // After the faults, events must arrive without the help of a request.
        if (stream.chance(0.2) && !this.#options.isOver()) watch.send({ progressRequest: {} });
      }
      isOpen = false;
      watch.close();
    }
  }

  #checkWatchResponse(index: number, floor: number, response: WatchResponse): void {
    const { report, count } = this.#options;
    const { header, created, canceled, compactRevision = 0, events = [] } = response;
    const cursors = this.#cursors;
    const fail = (what: string): void =>
      report("a watcher sees every revision once and in order", "E1", `${what} after revision ${cursors[index]}`);
    if (created === true) {
      if (header.revision < floor)
        report("a watch starts at the current revision", "E3", `${header.revision} is before ${floor}`);
    } else if (canceled === true) {
      if (compactRevision <= cursors.at(index)! + 1 || compactRevision > this.#compacted)
        fail(`compaction at ${compactRevision}`);
      cursors[index] = compactRevision - 1;
      count("watch compacted");
    } else if (events.length === 0) {
      if (header.revision !== cursors[index]) fail(`progress at ${header.revision}`);
      count("watch progress");
    }
    for (const [revision, group] of Map.groupBy(events, ({ kv }) => kv.modRevision)) {
      if (revision !== cursors.at(index)! + 1) fail(`revision ${revision}`);
      cursors[index] = revision;
      const changes = group.map(
        ({ type, kv }): Change => [textOf(kv.key), type === EventType.put ? textOf(kv.value) : undefined],
      );
      this.history.addRevision(revision, changes);
      for (const [key, value] of changes) {
        const held = this.#leased.get(key);
        if (held !== undefined && value === undefined) held.deletedAt ??= performance.now();
      }
    }
  }
}
