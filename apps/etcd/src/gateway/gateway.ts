import { QuorateError } from "@quorate/client";
import { messageOf } from "@quorate/primitives";
import { LogError } from "../log/api.ts";
import { etcdError } from "../wire/errors.ts";
import type { Calls, Gateway, GatewayMetrics, GatewayOptions, WatchSink, WatchStream } from "./api.ts";
import { Compactor } from "./compactor.ts";
import { countdownsRequest, encodeCountdowns, fetchCountdowns } from "./countdown-exchange.ts";
import { kvCalls } from "./kv.ts";
import { LeaseExpiry, expiryIntervalMs } from "./lease-expiry.ts";
import { leaseCalls } from "./leases.ts";
import { maintenanceCalls } from "./maintenance.ts";
import { Members, registrationIntervalMs } from "./members.ts";
import { openLog, servePeer } from "./open-log.ts";
import { Pacer } from "./pacer.ts";
import { Replica, type StoreLog } from "./replica.ts";
import { WatchHub } from "./watch-hub.ts";
import { Stream } from "./watch-stream.ts";

const checkIntervalMs = 500;
/** The cluster is unreachable after this many checks without contact. A pause of this process counts as only one. */
const missedChecksMax = 10;

/** Loads a namespace and starts its services. Waits for an unavailable cluster, and rejects on any other error. */
export async function openGateway(options: GatewayOptions): Promise<Gateway> {
  let gateway: Services | undefined;
  const log = await openLog(options, {
    onChange: () => gateway?.handleChange(),
    hasWatchers: () => gateway?.hasWatchers ?? false,
    onError: (task, error) => gateway?.handleError(task, error),
  });
  const members = new Members(options, log.machine.clusterId);
  await members.register(options.signal).catch((error: unknown) => options.onError("register", error));
  return (gateway = new Services(log, members, options));
}

class Services implements Gateway {
  readonly calls: Calls;
  readonly #options: GatewayOptions;
  readonly #log: StoreLog;
  readonly #replica: Replica;
  readonly #members: Members;
  readonly #expiry: LeaseExpiry;
  readonly #countdownsRequest: Buffer;
  readonly #hub: WatchHub;
  readonly #compactor: Compactor;
  readonly #compactNow: () => void;
  readonly #streams = new Set<Stream>();
  readonly #leaderListeners = new Set<() => void>();
  readonly #closing = new AbortController();
  #contactAt = 0;
  #missedChecks = 0;
  #hasFailed = false;
  #wasFull = false;

  constructor(log: StoreLog, members: Members, options: GatewayOptions) {
    this.#options = options;
    this.#log = log;
    this.#members = members;
    const replica = (this.#replica = new Replica(log, options));
    const request = (this.#countdownsRequest = countdownsRequest(log.machine.clusterId, options.namespace));
    const askPeers = () =>
      replica.store.leases.size === 0
        ? []
        : members.peerUrls.map((url) => fetchCountdowns(options.transport, url, request));
    const expiry = (this.#expiry = new LeaseExpiry(replica, askPeers));
    const delaysReads = (): boolean => options.isBuildingResponse?.() === true || options.isCongested?.() === true;
    // Watches and reads have separate pacers, so that events do not wait behind large lists.
    this.#hub = new WatchHub(replica, new Pacer(options.isCongested), () => log.wake());
    this.#compactor = new Compactor(replica, options.compaction);
    this.calls = {
      ...kvCalls(replica, new Pacer(delaysReads), options.maxTxnOps),
      ...leaseCalls(replica, expiry),
      ...maintenanceCalls(replica, members, () => this.hasLeader),
    };
    this.#compactNow = this.#repeat("compact", checkIntervalMs, () => this.#compactor.check());
    this.#repeat("expire", expiryIntervalMs, () => expiry.check());
    this.#repeat("register", registrationIntervalMs, () => members.register(this.#closing.signal));
    this.#repeat("progress", options.progressIntervalMs ?? 600_000, () => this.#notifyProgress());
    this.#repeat("evict", checkIntervalMs, () => {
      for (const stream of this.#streams) stream.failIfCompacted();
    });
    this.#repeat("monitor", checkIntervalMs, () => this.#checkContact());
    this.#repeat("space", checkIntervalMs, () => this.#reportAlarm());
  }

  get hasLeader(): boolean {
    return this.#missedChecks < missedChecksMax || this.#log.status.contactAt > this.#contactAt;
  }

  get hasWatchers(): boolean {
    return this.#hub.size > 0;
  }

  get metrics(): GatewayMetrics {
    const { status, store, quotaBytes } = this.#replica;
    const { revision, compactRevision, sizeBytes, leases } = store;
    return {
      ...status,
      revision,
      compactRevision,
      sizeBytes,
      quotaBytes,
      leases: leases.size,
      watchers: this.#hub.size,
    };
  }

  onLeaderLost(listener: () => void): () => void {
    this.#leaderListeners.add(listener);
    return () => this.#leaderListeners.delete(listener);
  }

  watch(sink: WatchSink): WatchStream {
    const stream: Stream = new Stream(this.#replica, this.#hub, sink, () => this.#streams.delete(stream));
    this.#streams.add(stream);
    return stream;
  }

  async checkHealth({ serializable, needsSpace }: Parameters<Gateway["checkHealth"]>[0]): Promise<string | undefined> {
    const findAlarm = () => (needsSpace === true && this.#replica.isFull ? "ALARM NOSPACE" : undefined);
    if (serializable) return findAlarm();
    if (!this.hasLeader) return "RAFT NO LEADER";
    return await this.#replica.sync().then(findAlarm, (error: unknown) => `RANGE ERROR:${messageOf(error)}`);
  }

  servePeer(request: Uint8Array): Promise<Uint8Array> {
    if (this.#countdownsRequest.equals(request)) return Promise.resolve(encodeCountdowns(this.#expiry.countdowns));
    return servePeer(this.#log, request);
  }

  async close(): Promise<void> {
    this.#closing.abort();
    this.#stopStreams();
    await Promise.all([this.#log.close(), this.#members.close()]);
  }

  handleChange(): void {
    if (this.#replica.store.migration !== undefined) this.#stopStreams();
    this.#hub.dispatch();
    if (this.#compactor.isUrgent) this.#compactNow();
  }

  handleError(task: string, error: unknown): void {
    if (this.#closing.signal.aborted || this.#hasFailed) return;
    if (!(error instanceof LogError && this.#isFatal(task, error))) return this.#options.onError(task, error);
    this.#hasFailed = true;
    this.#options.onFatal(error);
  }

  #isFatal(task: string, { reason, cause }: LogError): boolean {
    if (reason === "format") return task !== "forward";
    // One endpoint of another cluster is harmless while the others work.
    return cause instanceof QuorateError && cause.reason === "CLUSTER_ID_MISMATCH" && !this.hasLeader;
  }

  #stopStreams(): void {
    for (const stream of this.#streams) stream.fail(etcdError("stopped"));
  }

  async #notifyProgress(): Promise<void> {
    if (!this.hasWatchers) return;
    await this.#replica.sync();
    for (const stream of this.#streams) stream.notifyProgress();
  }

  #reportAlarm(): void {
    const { isFull, areDisksFull, store, quotaBytes } = this.#replica;
    const isNew = isFull && !this.#wasFull;
    this.#wasFull = isFull;
    if (!isNew) return;
    const cause = areDisksFull
      ? "the disks of the cluster are full; free space on its voters"
      : `the namespace uses ${store.sizeBytes} of ${quotaBytes} bytes; delete keys and compact, or raise --quota-backend-bytes`;
    this.handleError("space", new Error(`alarm NOSPACE: ${cause}`));
  }

  #checkContact(): void {
    const { contactAt } = this.#log.status;
    this.#missedChecks = contactAt > this.#contactAt ? 0 : this.#missedChecks + 1;
    this.#contactAt = contactAt;
    if (this.#missedChecks === missedChecksMax) for (const listener of this.#leaderListeners) listener();
  }

  /** Runs a task periodically, never twice at once. Returns a function that starts it early. */
  #repeat(name: string, intervalMs: number, task: () => Promise<void> | void): () => void {
    let running: Promise<void> | undefined;
    const run = (): void => {
      running ??= Promise.resolve()
        .then(task)
        .catch((error: unknown) => this.handleError(name, error))
        .finally(() => (running = undefined));
    };
    const timer = setInterval(run, intervalMs);
    this.#closing.signal.addEventListener("abort", () => clearInterval(timer));
    return run;
  }
}
