import type { SessionFailure } from "@quorate/protos/contract";
import type { Endpoint } from "../connection/endpoint.ts";
import type { Answer } from "../connection/method.ts";
import { QuorateError } from "../error.ts";
import { watchAgainMs } from "../limits.ts";
import { rest } from "../operations/operation.ts";
import type { Runner } from "../operations/runner.ts";
import { status } from "../status.ts";
import { ProgressPoll } from "./progress.ts";
import { Stream, type StreamEvents } from "./stream.ts";
import type { Listener, Source } from "./source.ts";

/** A stream that ends sooner than this does not reset the backoff. */
const shortMs = 1_000;

/** How long the other endpoints are tried while one of them belongs to a different cluster. */
const foreignMs = 5_000;

/** Serves all watches of a client from one stream to one node, and fails over when that stream is lost. */
export class NetworkSource implements Source, StreamEvents {
  private readonly runner: Runner;
  private readonly listeners = new Set<Listener>();
  private stream: Stream | undefined;
  /** Cancels the search for a node. */
  private search: AbortController | undefined;
  /** The number of attempts since the last long-lived stream, for backoff. */
  private round = 0;
  private openedAt = 0;
  /** The URLs of nodes that do not support watches. */
  private readonly lacking = new Set<string>();
  /**
   * The endpoints that have responded for a different cluster since this cluster last responded, and when the first of
   * them did.
   */
  private foreign: { readonly since: number; readonly urls: Set<string | undefined> } | undefined;
  private readonly poll: ProgressPoll;

  constructor(runner: Runner) {
    this.runner = runner;
    this.poll = new ProgressPoll(runner.platform, (listener) => this.stream?.requestProgress(listener));
  }

  add(listener: Listener): void {
    this.listeners.add(listener);
    if (this.stream !== undefined) this.stream.create(listener);
    else if (this.search === undefined) void this.open();
  }

  remove(listener: Listener): void {
    this.listeners.delete(listener);
    this.poll.remove(listener);
    this.stream?.cancel(listener);
    if (this.listeners.size > 0) return;
    // The next watch should not inherit the backoff of earlier ones.
    this.round = 0;
    this.foreign = undefined;
    this.search?.abort();
    this.stream?.leave();
    this.stream = undefined;
  }

  trackProgress(listener: Listener): void {
    this.poll.add(listener);
  }

  moved(stream: Stream): void {
    // A node that had no cluster when the stream opened may have joined a different one.
    if (!this.runner.isOurs(stream.endpoint, stream.header)) this.goOn(stream);
  }

  refused(stream: Stream, listener: Listener, failure: SessionFailure): void {
    const { error, again, endpoint } = this.runner.judge(stream.endpoint, failure);
    if (!again) return listener.end(error);
    listener.trouble = error;
    if (endpoint !== "fine") return this.goOn(stream);
    const timer = this.runner.platform.setTimeout(() => this.resume(listener), watchAgainMs);
    timer.unref();
  }

  full(listener: Listener, room: Promise<void>): void {
    void room.then(() => this.resume(listener));
  }

  ended(stream: Stream, why: "draining" | "broken"): void {
    if (why === "draining") stream.endpoint.dropped();
    else stream.endpoint.failed();
    this.goOn(stream);
  }

  private resume(listener: Listener): void {
    if (this.listeners.has(listener)) this.stream?.create(listener);
  }

  /** Closes this stream and fails over to another node. */
  private goOn(stream: Stream): void {
    if (stream !== this.stream) return;
    stream.leave();
    this.stream = undefined;
    if (this.runner.platform.now() - this.openedAt > shortMs) this.round = 0;
    if (this.listeners.size > 0) void this.open();
  }

  /** Retries until a stream is open or no watches are left. */
  private async open(): Promise<void> {
    while (this.stream === undefined && this.listeners.size > 0) {
      const search = new AbortController();
      this.search = search;
      if (this.round++ > 0) await rest(this.runner.platform, this.round, Number.POSITIVE_INFINITY, search.signal);
      const stream = await this.find(search.signal);
      if (stream?.isOpen !== true) continue;
      if (this.listeners.size === 0) stream.leave();
      else this.stream = stream;
    }
    this.search = undefined;
    this.openedAt = this.runner.platform.now();
    for (const listener of this.listeners) this.stream?.create(listener);
  }

  private async find(signal: AbortSignal): Promise<Stream | undefined> {
    const waiting = [...this.listeners].filter(({ hasBegun }) => !hasBegun);
    const timeoutMs =
      waiting.length === 0
        ? undefined
        : Math.max(1, Math.min(...waiting.map(({ deadline }) => deadline)) - this.runner.platform.now());
    let opened: Stream | undefined;
    try {
      const stream = await this.runner.open("watch", { timeoutMs, signal }, async (endpoint, limitMs, stop) => {
        const answer = await this.openAt(endpoint, limitMs, stop);
        if (answer.kind === "answered") opened = answer.response;
        return answer;
      });
      if (stream.header?.clusterId) this.foreign = undefined;
      return stream;
    } catch (error) {
      // The stream is already open if it was rejected because its header names a different cluster.
      opened?.leave();
      if (signal.aborted) return undefined;
      if (!(error instanceof QuorateError)) throw error;
      const isFinal = error.reason === "CLUSTER_ID_MISMATCH" ? this.isReplaced(error) : !error.retryable;
      for (const listener of this.listeners) {
        const isLate = !listener.hasBegun && listener.deadline <= this.runner.platform.now();
        if (isFinal || (!listener.hasBegun && !error.retryable)) listener.end(error);
        else if (isLate) listener.end(listener.trouble ?? error);
      }
      return undefined;
    }
  }

  /**
   * Whether a different cluster has replaced this one, as after a restore. A single address may also have been
   * reassigned, so the remaining endpoints get some time to respond.
   */
  private isReplaced({ metadata }: QuorateError): boolean {
    this.foreign ??= { since: this.runner.platform.now(), urls: new Set() };
    const { since, urls } = this.foreign;
    urls.add(metadata["endpoint"]);
    return this.runner.platform.now() - since >= foreignMs || this.runner.urls().every((url) => urls.has(url));
  }

  private async openAt(endpoint: Endpoint, limitMs: number, stop: AbortSignal): Promise<Answer<Stream>> {
    const answer = await Stream.open(endpoint, limitMs, stop, this);
    this.lacking.delete(endpoint.url);
    if (answer.kind !== "refused" || answer.error.code !== status.UNIMPLEMENTED) return answer;
    this.lacking.add(endpoint.url);
    // During a rolling upgrade, other nodes may support watches.
    const isLast = this.runner.urls().every((url) => this.lacking.has(url));
    const message = "the node runs an older release that does not support watches; upgrade it";
    const reason = isLast ? "UNIMPLEMENTED" : "NOT_READY";
    return { kind: "refused", error: { ...answer.error, message, reason, outcome: "not-applied" } };
  }
}
