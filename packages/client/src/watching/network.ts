import type { SessionFailure } from "@quorate/protos/contract";
import { services } from "@quorate/protos/calls";
import { isMachineMissing } from "../classify-failure.ts";
import { QuorateError, isTransient } from "../error.ts";
import { watchRetryMs } from "../limits.ts";
import { sleepWithBackoff } from "../operations/operation.ts";
import type { Runner } from "../operations/runner.ts";
import { ProgressPoll } from "./progress.ts";
import { WatchStream, type StreamEvents } from "./stream.ts";
import type { Listener, Source, Target } from "./source.ts";

/** A stream that ends sooner than this does not reset the backoff. */
const stableStreamMs = 1_000;

/** How long the other endpoints are tried while one of them belongs to a different cluster. */
const otherClusterGraceMs = 5_000;

/**
 * A watch that is rejected as OVERLOADED again waits longer for each other rejected watch. Thousands of retries per
 * second would leave the node no time for the watches that it has admitted.
 */
const retryMsPerWatch = 10;
const retryMsMax = 5_000;

/** Serves all watches of a client from one stream to one node, and fails over when that stream is lost. */
export class NetworkSource implements Source, StreamEvents {
  private readonly runner: Runner;
  private readonly listeners = new Set<Listener>();
  private stream: WatchStream | undefined;
  /** Cancels the search for a node. */
  private search: AbortController | undefined;
  /** The number of attempts since the last long-lived stream, for backoff. */
  private round = 0;
  private openedAt = 0;
  /** The number of rejected watches that wait for their retry. */
  private retries = 0;
  /** The start of the first search that found only a different cluster, since this cluster last responded. */
  private foreignSince: number | undefined;
  private readonly poll: ProgressPoll;

  constructor(runner: Runner) {
    this.runner = runner;
    this.poll = new ProgressPoll(runner.platform, (listener) => this.stream?.requestProgress(listener));
  }

  add(listener: Listener): void {
    this.listeners.add(listener);
    if (this.stream !== undefined) this.stream.createWatch(listener);
    else if (this.search === undefined) void this.openWithRetries();
  }

  remove(listener: Listener): void {
    this.listeners.delete(listener);
    this.poll.remove(listener);
    this.stream?.cancelWatch(listener);
    if (this.listeners.size > 0) return;
    // The next watch should not inherit the backoff of earlier ones.
    this.round = 0;
    this.foreignSince = undefined;
    this.search?.abort();
    this.stream?.close();
    this.stream = undefined;
  }

  trackProgress(listener: Listener): void {
    this.poll.add(listener);
  }

  onHeaderChanged(stream: WatchStream): void {
    // A node that had no cluster when the stream opened may have joined a different one.
    if (!this.runner.verifyCluster(stream.endpoint, stream.header)) this.failOver(stream);
  }

  onWatchRejected(stream: WatchStream, listener: Listener, failure: SessionFailure): void {
    const { error, shouldRetry, endpoint } = this.runner.classifyNodeError(stream.endpoint, failure);
    if (isMachineMissing(error) && "machine" in listener.target)
      return void this.moveToMachine(stream, listener, listener.target, error);
    if (!shouldRetry) return listener.end(error);
    const isStillOverloaded = error.reason === "OVERLOADED" && listener.lastError?.reason === "OVERLOADED";
    listener.recordRejection(error);
    if (endpoint !== "fine") return this.failOver(stream);
    const spacingMs = isStillOverloaded ? Math.min(retryMsMax, retryMsPerWatch * this.retries) : 0;
    const retry = (): void => {
      this.retries--;
      this.resumeWatch(listener);
    };
    this.retries++;
    this.runner.platform.setTimeout(retry, Math.max(watchRetryMs, spacingMs)).unref();
  }

  onBufferFull(listener: Listener, hasSpace: Promise<void>): void {
    void hasSpace.then(() => this.resumeWatch(listener));
  }

  onEnded(stream: WatchStream, why: "draining" | "broken"): void {
    if (why === "draining") stream.endpoint.recordOutOfService();
    else stream.endpoint.recordFailure();
    this.failOver(stream);
  }

  /**
   * Moves the stream to a node that has a watch's state machine. A read searches for that node, and makes it the preferred
   * one of this client or of its standby, so a misspelled name does not interrupt the other watches.
   */
  private async moveToMachine(
    stream: WatchStream,
    listener: Listener,
    { machine: { name: machine, id, prefix = "" } }: Extract<Target, { readonly machine: object }>,
    rejection: QuorateError,
  ): Promise<void> {
    listener.lastError = rejection;
    try {
      if (id !== undefined) await this.runner.runUnary("watch", "read", services.Machine.Get, { machine, id }, {});
      else await this.runner.runUnary("watch", "read", services.Machine.List, { machine, prefix, limit: 1 }, {});
    } catch (error) {
      if (!isTransient(error)) return listener.end(rejection);
    }
    if (this.listeners.has(listener)) this.failOver(stream);
  }

  private resumeWatch(listener: Listener): void {
    if (this.listeners.has(listener)) this.stream?.createWatch(listener);
  }

  /** Closes this stream and fails over to another node. */
  private failOver(stream: WatchStream): void {
    if (stream !== this.stream) return;
    stream.close();
    this.stream = undefined;
    if (this.runner.platform.now() - this.openedAt > stableStreamMs) this.round = 0;
    if (this.listeners.size > 0) void this.openWithRetries();
  }

  /** Retries until a stream is open or no watches are left. */
  private async openWithRetries(): Promise<void> {
    while (this.stream === undefined && this.listeners.size > 0) {
      const search = new AbortController();
      this.search = search;
      if (this.round++ > 0)
        await sleepWithBackoff(this.runner.platform, this.round, Number.POSITIVE_INFINITY, search.signal);
      const stream = await this.findStream(search.signal);
      if (stream?.isOpen !== true) continue;
      if (this.listeners.size === 0) stream.close();
      else this.stream = stream;
    }
    this.search = undefined;
    this.openedAt = this.runner.platform.now();
    for (const listener of this.listeners) this.stream?.createWatch(listener);
  }

  private async findStream(signal: AbortSignal): Promise<WatchStream | undefined> {
    const startedAt = this.runner.platform.now();
    const waiting = [...this.listeners].filter(({ hasStarted }) => !hasStarted);
    const timeoutMs =
      waiting.length === 0
        ? undefined
        : Math.max(1, Math.min(...waiting.map(({ deadline }) => deadline)) - this.runner.platform.now());
    try {
      const stream = await this.runner.openStream("watch", { timeoutMs, signal }, (endpoint, ...limits) =>
        new WatchStream(endpoint, this).open(...limits),
      );
      if (stream.header?.clusterId) this.foreignSince = undefined;
      return stream;
    } catch (error) {
      if (signal.aborted) return undefined;
      if (!(error instanceof QuorateError)) throw error;
      const isFinal = error.reason === "CLUSTER_ID_MISMATCH" ? this.isClusterReplaced(startedAt) : !error.retryable;
      for (const listener of this.listeners) {
        const isLate = !listener.hasStarted && listener.deadline <= this.runner.platform.now();
        // An embedded node that is being closed ends its streams before it closes its client.
        if (this.runner.isDraining) listener.end(undefined);
        else if (isFinal || (!listener.hasStarted && !error.retryable)) listener.end(error);
        else if (isLate) listener.end(listener.lastError ?? error);
      }
      return undefined;
    }
  }

  /**
   * Whether a different cluster has replaced this one, as after a restore. A single address may also have been
   * reassigned, so the remaining endpoints get some time to respond.
   */
  private isClusterReplaced(searchStartedAt: number): boolean {
    const { platform, pool } = this.runner;
    this.foreignSince ??= searchStartedAt;
    return (
      platform.now() - this.foreignSince >= otherClusterGraceMs ||
      pool.urls().every((url) => pool.find(url)?.isForeign === true)
    );
  }
}
