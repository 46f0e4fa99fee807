import { setMaxListeners } from "node:events";
import { QuorateError } from "@quorate/client";
import { LogError } from "../log/api.ts";
import { noBytes } from "../wire/codec.ts";
import { etcdError } from "../wire/errors.ts";
import type {
  CallContext,
  Calls,
  Gateway,
  GatewayMetrics,
  GatewayOptions,
  HealthCheck,
  StreamingCalls,
  WatchSink,
  WatchStream,
} from "./api.ts";
import { Access } from "./auth/access.ts";
import { authCalls } from "./auth/calls.ts";
import { ExposureRefusal, PortGuard } from "./auth/port-guard.ts";
import { isSignedRequest, signedRequest } from "./auth/tokens.ts";
import { watchAccess } from "./auth/watch-access.ts";
import { clusterCalls } from "./cluster.ts";
import { Compactor } from "./compactor.ts";
import { encodeCountdowns, fetchCountdowns } from "./countdown-exchange.ts";
import { electionCalls } from "./election/calls.ts";
import { observeLeader } from "./election/observe.ts";
import { Health, checkIntervalMs } from "./health.ts";
import { kvCalls } from "./kv.ts";
import { moveLeaderCall, takeOver } from "./leader-transfer.ts";
import { Leadership } from "./leadership.ts";
import { LeaseExpiry, expiryIntervalMs } from "./lease-expiry.ts";
import { leaseCalls } from "./leases.ts";
import { maintenanceCalls, snapshotCall } from "./maintenance.ts";
import { Members, registrationIntervalMs } from "./members.ts";
import { openLog, servePeer } from "./open-log.ts";
import { Pacer } from "./pacer.ts";
import { Replica, type StoreLog } from "./replica.ts";
import { WatchHub } from "./watch-hub.ts";
import { Stream } from "./watch-stream.ts";

const alarmIntervalMs = 5_000;
const restrictionIntervalMs = 2_000;

/** Loads a namespace and starts its services. Waits for an unavailable cluster, and rejects on any other error. */
export async function openGateway(options: GatewayOptions): Promise<Gateway> {
  let gateway: Services | undefined;
  const log = await openLog(options, {
    onChange: () => gateway?.handleChange(),
    hasWatchers: () => gateway?.hasWatchers ?? false,
    // The voters would take the log back from a learner (E12).
    mayLead: () => gateway?.isLearner === false,
    hasVoter: () => gateway?.isLearner === false,
    onError: (task, error) => gateway?.handleError(task, error),
  });
  const members = new Members(options, log.machine.clusterId, log.processId);
  await members.register(options.signal).catch((error: unknown) => options.onError("register", error));
  return await checkPorts((gateway = new Services(log, members, options)), options);
}

async function checkPorts(gateway: Services, { onError }: GatewayOptions): Promise<Gateway> {
  let refusal = gateway.guard.findRefusal();
  if (refusal === undefined) {
    await gateway.guard.update().catch((error: unknown) => {
      if (error instanceof QuorateError && error.reason === "INVALID_ARGUMENT")
        refusal = new ExposureRefusal(error.message);
      else onError("restrict", error);
    });
  }
  if (refusal === undefined) return gateway;
  await gateway.close();
  throw refusal;
}

class Services implements Gateway {
  readonly calls: Calls;
  readonly streamingCalls: StreamingCalls;
  readonly guard: PortGuard;
  readonly #options: GatewayOptions;
  readonly #log: StoreLog;
  readonly #replica: Replica;
  readonly #members: Members;
  readonly #expiry: LeaseExpiry;
  readonly #access: Access;
  readonly #leadership: Leadership;
  readonly #hub: WatchHub;
  readonly #compactor: Compactor;
  readonly #compactNow: () => void;
  readonly #streams = new Set<Stream>();
  readonly #health: Health;
  readonly #refreshAlarm: () => void;
  readonly #updatePorts: () => void;
  readonly #closing = new AbortController();
  #hasFailed = false;

  constructor(log: StoreLog, members: Members, options: GatewayOptions) {
    this.#options = options;
    this.#log = log;
    this.#members = members;
    const replica = (this.#replica = new Replica(log, options));
    const access = (this.#access = new Access(replica, options.tokenTtlMs));
    this.guard = new PortGuard(replica, options);
    const ask = (url: string) =>
      fetchCountdowns(options.transport, url, signedRequest("countdowns", replica.store, options.namespace));
    const askPeers = () => (replica.store.leases.size === 0 ? [] : members.peerUrls.map(ask));
    const health = (this.#health = new Health(replica, options));
    const expiry = (this.#expiry = new LeaseExpiry(replica, askPeers));
    // Watches and reads have separate pacers, so that events do not wait behind large lists.
    this.#hub = new WatchHub(replica, new Pacer(options.isCongested), () => log.wake(), options.watchBytes);
    this.#compactor = new Compactor(replica, options.compaction);
    const parts = { replica, access, hub: this.#hub, closing: this.#closing.signal, onError: options.onError };
    const leases = leaseCalls(replica, access, expiry, health);
    const kv = kvCalls(replica, access, new Pacer(options.isCongested), options.maxTxnOps);
    const leadership = (this.#leadership = new Leadership({ log, replica, members, health }));
    const maintenance = { ...parts, members, health, leadership };
    this.calls = {
      moveLeader: moveLeaderCall({ log, replica, access, members, options }),
      ...kv,
      ...leases,
      ...authCalls(replica, access, this.guard),
      ...electionCalls(parts, { ...kv, ...leases }),
      ...clusterCalls(replica, access, members),
      ...maintenanceCalls(maintenance),
    };
    this.streamingCalls = {
      observe: ({ name }, context) => observeLeader(parts, name, context),
      snapshot: snapshotCall(maintenance),
    };
    // Every waiting lock listens.
    setMaxListeners(0, this.#closing.signal);
    this.#compactNow = this.#repeat("compact", checkIntervalMs, () => this.#compactor.check());
    this.#repeat("expire", expiryIntervalMs, () => expiry.check());
    this.#repeat("register", registrationIntervalMs, () => this.#register());
    this.#repeat("progress", options.progressIntervalMs ?? 600_000, () => this.#notifyProgress());
    this.#repeat("evict", checkIntervalMs, () => {
      for (const stream of this.#streams) stream.failIfCompacted();
    });
    this.#repeat("monitor", checkIntervalMs, () => health.monitor());
    this.#repeat("takeover", checkIntervalMs, () => leadership.monitor());
    this.#updatePorts = this.#repeat("restrict", restrictionIntervalMs, () => this.guard.update());
    this.#refreshAlarm = this.#repeat("alarm", alarmIntervalMs, () => health.quota.refresh());
    this.#refreshAlarm();
  }

  get hasLeader(): boolean {
    return this.#health.hasLeader;
  }

  get isLearner(): boolean {
    return this.#members.isLearner(this.#replica.memberId);
  }

  get hasWatchers(): boolean {
    return this.#hub.size > 0;
  }

  get metrics(): GatewayMetrics {
    const { status, store, quotaBytes, memberId } = this.#replica;
    const { revision, compactRevision, sizeBytes, leases } = store;
    return {
      ...status,
      isLeader: this.#leadership.leaderId === memberId,
      isLearner: this.isLearner,
      revision,
      compactRevision,
      sizeBytes,
      quotaBytes,
      leases: leases.size,
      watchers: this.#hub.size,
    };
  }

  onLeaderLost(listener: () => void): () => void {
    return this.#health.onLeaderLost(listener);
  }

  watch(sink: WatchSink, context?: CallContext): WatchStream {
    const access = watchAccess(this.#replica, this.#access, context);
    const stream: Stream = new Stream(this.#replica, this.#hub, access, sink, () => this.#streams.delete(stream));
    this.#streams.add(stream);
    return stream;
  }

  checkHealth(options: HealthCheck): Promise<string | undefined> {
    return this.#health.check(options);
  }

  servePeer(request: Uint8Array): Promise<Uint8Array> {
    const [{ store }, { namespace }] = [this.#replica, this.#options];
    if (isSignedRequest(request, "countdowns", store, namespace))
      return Promise.resolve(encodeCountdowns(this.#expiry.countdowns));
    if (isSignedRequest(request, "take over", store, namespace))
      return takeOver(this.#log, this.#replica).then(() => noBytes);
    // The others would keep a leader that answers them, although it cannot write (E12).
    if (!this.hasLeader) return Promise.reject(new Error("it does not reach a quorum"));
    return servePeer(this.#log, request);
  }

  async close(): Promise<void> {
    this.#closing.abort();
    this.#stopStreams();
    await Promise.all([this.#log.close(), this.#members.close()]);
  }

  handleChange(): void {
    const refusal = this.guard.findRefusal();
    if (refusal !== undefined) return this.#fail(refusal);
    if (this.#replica.store.migration !== undefined) this.#stopStreams();
    if (this.guard.isOutdated) this.#updatePorts();
    this.#hub.dispatch();
    if (this.#health.observe()) this.#refreshAlarm();
    if (this.#compactor.isUrgent) this.#compactNow();
  }

  handleError(task: string, error: unknown): void {
    if (this.#closing.signal.aborted || this.#hasFailed) return;
    if (!(error instanceof LogError && this.#isFatal(task, error))) return this.#options.onError(task, error);
    this.#fail(error);
  }

  #fail(error: Error): void {
    if (this.#hasFailed) return;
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

  async #register(): Promise<void> {
    await this.#members.register(this.#closing.signal).catch((error: unknown) => {
      this.#replica.observeFailure(error);
      throw error;
    });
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
