import { setTimeout as sleep } from "node:timers/promises";
import type { AcceptorStore, Clock, Replica } from "@quorate/replica";
import { withTimeout } from "@quorate/primitives";
import type { InFlight, Watchers } from "@quorate/services/internal";
import { type ProcessLogger, flushLog } from "../base/log.ts";
import { StartRefusal } from "../base/start-refusal.ts";
import type { Host } from "./host.ts";
import type { HttpServer } from "../http/server.ts";
import type { ConnectionLimiter } from "../net/connection-limiter.ts";
import type { GrpcServer } from "../grpc/server.ts";

/** How long a removed node keeps returning NOT_A_MEMBER, so that its clients can switch to other members. */
const removalGraceMs = 1_500;
/** Together with one second for the peer streams, these timeouts keep a shutdown within its ten-second limit. */
const drainMs = 3_500;
const serversMs = 5_000;
/** How long clients may take to close their connections after the last response. */
const closingMs = 500;
/** A store that is still closing after this long is abandoned. Everything that it has acknowledged is durable. */
const storeMs = 5_000;

/** The parts of a node, in the order they are stopped. */
export interface ShutdownOptions {
  readonly name: string;
  readonly log: ProcessLogger;
  readonly host: Host;
  /** Runs before a graceful shutdown, while the node still reaches its cluster. Resolves with the error if it cannot leave. */
  readonly depart?: (isLeaving: boolean) => Promise<Error | undefined>;
  readonly health: { stop(): void };
  /** Undefined if the store was never opened. */
  readonly replica: () => Replica | undefined;
  readonly inFlight: InFlight;
  readonly watchers: Pick<Watchers, "drain">;
  /** Stops the background work of the services. */
  readonly stop: () => void;
  readonly transport: { close(): Promise<void> };
  readonly grpc: GrpcServer;
  readonly http: HttpServer;
  readonly limiter: Pick<ConnectionLimiter, "waitUntilClosed">;
  readonly clock: Clock;
}

/** Stops a running node: on request, after its removal from the cluster, or after a fatal error. */
export class ShutdownController {
  readonly #options: ShutdownOptions;
  readonly #stopping = new AbortController();
  readonly #removalGrace = new AbortController();
  #isStopping = false;
  #isLeaving = false;

  constructor(options: ShutdownOptions) {
    this.#options = options;
  }

  /** Aborted when the node begins to stop. */
  get stopping(): AbortSignal {
    return this.#stopping.signal;
  }

  /**
   * Stops gracefully, without the grace period that follows a removal. A voter that is leaving first gives up its
   * membership, and ends with an error if it cannot.
   */
  stop(isLeaving = false): void {
    if (!this.#isStopping) this.#isLeaving = isLeaving;
    this.#removalGrace.abort();
    this.#beginShutdown(0);
  }

  /** Stops a node that was removed from its cluster `elapsedMs` ago. */
  stopAfterRemoval(elapsedMs: number): void {
    if (this.#isStopping) return;
    const { name, log } = this.#options;
    log.info(`${name} was removed from the cluster and is stopping; its data directory can be deleted`);
    this.#beginShutdown(Math.max(0, removalGraceMs - elapsedMs));
  }

  /** Stops without draining, because nothing may be served after a fatal error (R18). */
  fail(error: unknown): void {
    const { host, log } = this.#options;
    if (error instanceof StartRefusal) log.fatal({ reason: error.reason }, error.message);
    else log.fatal({ err: error }, "stopping immediately after a fatal storage or consensus error");
    host.onFailed(error);
    void this.#haltAndReport(error);
  }

  /** Restarts the node after a store failure that reopening the store resolves. */
  restart(store: Pick<AcceptorStore, "close">, error: unknown): void {
    const { host } = this.#options;
    if (host.startAgain === undefined) this.fail(error);
    else host.startAgain(store);
  }

  /** Releases all resources immediately. Never rejects. */
  async halt(): Promise<void> {
    this.#isStopping = true;
    this.#stopping.abort();
    this.#removalGrace.abort();
    await stopImmediately(this.#options, this.#options.replica());
  }

  async #haltAndReport(error: unknown): Promise<void> {
    await this.halt();
    this.#options.host.onEnded(error);
  }

  #beginShutdown(afterMs: number): void {
    if (this.#isStopping) return;
    this.#isStopping = true;
    this.#stopping.abort();
    void this.#stop(afterMs);
  }

  async #stop(afterMs: number): Promise<void> {
    const { replica, health, log, host } = this.#options;
    let leaveError: Error | undefined;
    try {
      if (afterMs > 0) {
        health.stop();
        await sleep(afterMs, undefined, { signal: this.#removalGrace.signal }).catch(() => undefined);
      }
      leaveError = await this.#options.depart?.(this.#isLeaving);
      if (leaveError !== undefined) log.error(leaveError.message);
      await stopGracefully(this.#options, replica());
    } catch (error) {
      log.error({ err: error }, "graceful shutdown failed");
      await flushLog();
      return host.onEnded(error);
    }
    log.info("stopped");
    await flushLog();
    host.onEnded(leaveError);
  }
}

/**
 * Stops without losing responses: reports NOT_SERVING, rejects new requests, finishes pending ones, then closes the
 * peer connections, the store and the servers. Operations that exceed the drain timeout fail with their outcome.
 */
async function stopGracefully(parts: ShutdownOptions, replica: Replica | undefined): Promise<void> {
  const { host, health, inFlight, watchers, stop, transport, grpc, http, limiter, clock } = parts;
  const drainedBy = clock.now() + drainMs;
  health.stop();
  if (host.begun !== undefined) await withTimeout(clock, drainMs, host.begun);
  grpc.drain();
  watchers.drain();
  stop();
  if (replica !== undefined) {
    const drained = Promise.all([replica.drain(drainedBy), inFlight.idle()]);
    await withTimeout(clock, drainedBy - clock.now(), drained);
  }
  const closed = transport.close().then(() => replica?.close());
  await withTimeout(clock, drainedBy + storeMs - clock.now(), closed, async () => {
    await Promise.all([grpc.stop(0), http.stop(0)]);
    throw new Error("the store did not close in time; its disk may be hung");
  });
  await Promise.all([grpc.stop(serversMs), http.stop(serversMs)]);
  // Exiting earlier would reset connections with unread input, and their last responses would be lost.
  await limiter.waitUntilClosed(closingMs);
}

/**
 * Releases all resources without waiting for requests. Errors are ignored, because the caller has a fatal one to
 * report.
 */
async function stopImmediately(parts: ShutdownOptions, replica: Replica | undefined): Promise<void> {
  const { stop, transport, grpc, http, limiter, clock } = parts;
  stop();
  // Close before any await, so that this node neither votes nor acknowledges again (R18).
  const closed = replica?.close();
  await withTimeout(
    clock,
    drainMs + storeMs,
    Promise.allSettled([closed, transport.close(), grpc.stop(0), http.stop(0)]),
  );
  await limiter.waitUntilClosed(0);
}
