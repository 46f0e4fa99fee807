import { messageOf, sleep } from "@quorate/primitives";
import { pollMs } from "../log/peer-client.ts";
import { Condition, timers } from "../log/timing.ts";
import { EtcdError, isEtcdError } from "../wire/errors.ts";
import type { WatchCreateRequest, WatchRequest, WatchResponse } from "../wire/messages.ts";
import type { WatchSink, WatchStream } from "./api.ts";
import type { WatchAccess } from "./auth/watch-access.ts";
import type { Replica } from "./replica.ts";
import type { WatchHub } from "./watch-hub.ts";
import { Watcher, toFragments } from "./watcher.ts";

/** The id in a response for the whole stream, or for a watch that was not created. */
const noWatchId = -1n;
const watchersMax = 1_000_000;
const [internal, unavailable] = [13, 14];

/** One call of etcd's Watch service. */
export class Stream implements WatchStream {
  readonly #replica: Replica;
  readonly #hub: WatchHub;
  readonly #access: WatchAccess;
  readonly #sink: WatchSink;
  readonly #onClose: () => void;
  /** As in etcd, a compacted watch keeps its id until the client cancels it. */
  readonly #watchers = new Map<bigint, Watcher>();
  /** The watchers with a backlog, which take turns. */
  readonly #behind = new Set<Watcher>();
  /** At most one batch of events or notifications, and the response to one request. */
  readonly #outbox: WatchResponse[] = [];
  readonly #resumed = new Condition();
  #requests: Promise<void> = Promise.resolve();
  #nextId = 0n;
  #state: "writable" | "full" | "closed" = "writable";
  #owesProgress = false;

  constructor(replica: Replica, hub: WatchHub, access: WatchAccess, sink: WatchSink, onClose: () => void) {
    this.#replica = replica;
    this.#hub = hub;
    this.#access = access;
    this.#sink = sink;
    this.#onClose = onClose;
  }

  handle(request: WatchRequest): Promise<void> {
    // A watch must not start at a stale revision, or report one. Pipelined requests share the read.
    const synced = request.cancelRequest ? undefined : this.#sync();
    this.#requests = Promise.all([this.#requests, synced])
      .then(() => this.#process(request))
      .catch((error: unknown) => this.fail(error));
    return this.#requests;
  }

  resume(): void {
    if (this.#state !== "full") return;
    this.#state = "writable";
    this.flush();
    this.#resumed.notifyAll();
  }

  close(): void {
    this.#state = "closed";
    this.#outbox.length = 0;
    this.#hub.pacer.cancel(this.flush);
    for (const watcher of this.#watchers.values()) this.#hub.release(watcher);
    this.#watchers.clear();
    this.#resumed.notifyAll();
    this.#onClose();
  }

  fail(error: unknown): void {
    if (this.#state === "closed") return;
    this.close();
    this.#sink.fail(error instanceof EtcdError ? error : new EtcdError(internal, messageOf(error)));
  }

  /** Queued fragments refer to the store's memory, which a stalled client must not keep from being freed. */
  failIfCompacted(): void {
    const revision = this.#outbox[0]?.events?.at(-1)?.kv?.modRevision;
    if (revision === undefined || revision >= this.#replica.store.compactRevision) return;
    this.fail(new EtcdError(unavailable, `revision ${revision} was compacted before the client read its events`));
  }

  /** Sends the periodic notification to the watchers that asked for it, and have had no events since the last call. */
  notifyProgress(): void {
    if (this.#state !== "writable") return;
    const header = this.#replica.header();
    for (const watcher of this.#watchers.values()) {
      const { progressNotify, startRevision } = watcher.options;
      if (progressNotify && watcher.isQuiet && watcher.backlog === undefined && startRevision <= header.revision) {
        this.#outbox.push({ header, watchId: watcher.id });
      }
      watcher.isQuiet = true;
    }
    this.flush();
  }

  /** Sends until the connection is full. It never throws, because the log calls it. */
  readonly flush = (): void => {
    const { ready, pacer } = this.#hub;
    ready.delete(this);
    try {
      const turns = this.#behind.values();
      while (this.#sendOutbox()) {
        if (this.#behind.size > 0 && !pacer.hasBudget) return pacer.defer(this.flush);
        const watcher = turns.next().value;
        if (watcher !== undefined) pacer.spend(this.#advance(watcher));
        else if (this.#owesProgress) this.#reportProgress();
        else return;
      }
    } catch (error) {
      this.fail(error);
    }
  };

  /** Outlasts an outage, because a failure would end the other watches of the stream. */
  async #sync(): Promise<void> {
    while (this.#state !== "closed") {
      try {
        return await this.#replica.sync();
      } catch (error) {
        if (!isEtcdError(error, "timeout")) throw error;
      }
      await sleep(timers, pollMs);
    }
  }

  /** Returns whether the connection can take more. */
  #sendOutbox(): boolean {
    while (this.#state === "writable" && this.#outbox.length > 0) {
      const hasRoom = this.#sink.send(this.#outbox.shift() as WatchResponse);
      if (!hasRoom && this.#state === "writable") this.#state = "full";
    }
    return this.#state === "writable";
  }

  async #process({ createRequest, cancelRequest, progressRequest }: WatchRequest): Promise<void> {
    if (this.#state === "closed") return;
    if (createRequest) this.#create(createRequest);
    else if (cancelRequest) this.#cancel(cancelRequest.watchId);
    else if (progressRequest) this.#owesProgress = true;
    const response = this.#outbox.at(-1);
    this.flush();
    while (this.#state === "full" && this.#outbox.some((queued) => queued === response)) {
      await this.#resumed.wait(Number.POSITIVE_INFINITY);
    }
  }

  #create(request: WatchCreateRequest): void {
    const header = this.#replica.header();
    let watchId = request.watchId;
    if (watchId === 0n) for (watchId = this.#nextId; this.#watchers.has(watchId);) watchId++;
    const watcher = new Watcher(watchId, request, this.#enqueue);
    const cancelReason = this.#access.checkCreation(watcher) ?? this.#admit(watcher);
    if (cancelReason !== undefined) {
      return void this.#outbox.push({ header, watchId: noWatchId, created: true, canceled: true, cancelReason });
    }
    if (request.watchId === 0n) this.#nextId = watchId + 1n;
    this.#watchers.set(watchId, watcher);
    this.#hub.add(watcher);
    this.#outbox.push({ header, watchId, created: true });
    if (request.startRevision !== 0) watcher.addBacklog(request.startRevision, header.revision);
  }

  /** Reserves the watcher's memory, or returns why it is rejected. */
  #admit(watcher: Watcher): string | undefined {
    const { id, start, end } = watcher;
    if (start >= end) return "mvcc: watcher range is empty";
    if (this.#watchers.has(id)) return "mvcc: duplicate watch ID provided on the WatchStream";
    if (Math.max(this.#hub.size, this.#watchers.size) >= watchersMax)
      return `a gateway serves at most ${watchersMax} watches`;
    return this.#hub.reserve(watcher) ? undefined : "the gateway has no memory for another watch";
  }

  #cancel(watchId: bigint): void {
    const watcher = this.#watchers.get(watchId);
    if (watcher === undefined) return;
    this.#watchers.delete(watchId);
    this.#behind.delete(watcher);
    this.#hub.release(watcher);
    this.#outbox.push({ header: this.#replica.header(), watchId, canceled: true });
  }

  readonly #enqueue = (watcher: Watcher): void => {
    this.#behind.add(watcher);
    this.#hub.ready.add(this);
  };

  /** Queues a watcher's next response. Returns its cost for the pacer. */
  #advance(watcher: Watcher): number {
    const [replica, watchId] = [this.#replica, watcher.id];
    const { compactRevision } = replica.store;
    this.#behind.delete(watcher);
    const cancelReason = this.#access.checkDelivery(watcher);
    if (cancelReason !== undefined) {
      this.#hub.delete(watcher);
      this.#outbox.push({ header: replica.header(0), watchId, canceled: true, cancelReason });
      return 0;
    }
    if (watcher.backlog !== undefined && watcher.backlog.first < compactRevision) {
      this.#hub.delete(watcher);
      this.#outbox.push({ header: replica.header(0), watchId, canceled: true, compactRevision });
      return 0;
    }
    const { events, costBytes } = watcher.read(replica.store);
    if (watcher.backlog !== undefined) this.#behind.add(watcher);
    if (events.length === 0) return costBytes;
    watcher.isQuiet = false;
    // Some clients resume after the header's revision, so it must not pass unsent events.
    const header = replica.header(watcher.backlog && watcher.backlog.first - 1);
    const parts = watcher.options.fragment ? toFragments(events, replica.maxRequestBytes) : [events];
    for (const part of parts) this.#outbox.push({ header, watchId, events: part, fragment: part !== parts.at(-1) });
    return costBytes;
  }

  #reportProgress(): void {
    this.#owesProgress = false;
    const header = this.#replica.header();
    // A client would move a watch that starts in the future back to this revision.
    const haveStarted = [...this.#watchers.values()].every(({ options }) => options.startRevision <= header.revision);
    if (this.#watchers.size > 0 && haveStarted) this.#outbox.push({ header, watchId: noWatchId });
  }
}
