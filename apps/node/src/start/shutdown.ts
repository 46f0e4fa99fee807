import { setTimeout as sleep } from "node:timers/promises";
import type { Clock, Replica } from "@quorate/replica";
import type { HttpServer } from "../http/server.ts";
import type { ConnectionLimiter } from "../net/connection-limiter.ts";
import type { GrpcServer } from "../grpc/server.ts";
import type { InFlight, Watchers } from "@quorate/services/internal";
import type { Host } from "./host.ts";

/** Together with one second for the peer streams, these timeouts keep a shutdown within its ten-second limit. */
const drainMs = 3_500;
const serversMs = 5_000;
/** How long clients may take to close their connections after the last response. */
const closingMs = 500;

/** The parts of a node, in the order they are stopped. */
export interface Stoppable {
  readonly host: Pick<Host, "begun">;
  readonly health: { stop(): void };
  /** Undefined if the store was never opened. */
  readonly replica: Replica | undefined;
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

/**
 * Stops without losing responses: reports NOT_SERVING, rejects new requests, finishes pending ones, then closes the
 * peer connections, the store and the servers. Operations that exceed the drain timeout fail with their outcome.
 */
export async function stopGracefully({
  host,
  health,
  replica,
  inFlight,
  watchers,
  stop,
  transport,
  grpc,
  http,
  limiter,
  clock,
}: Stoppable): Promise<void> {
  const drainedBy = clock.now() + drainMs;
  health.stop();
  if (host.begun !== undefined) await waitWithTimeout(host.begun, drainMs);
  grpc.drain();
  watchers.drain();
  stop();
  if (replica !== undefined) {
    const drained = Promise.all([replica.drain(drainedBy), inFlight.idle()]);
    await waitWithTimeout(drained, Math.max(0, drainedBy - clock.now()));
  }
  await transport.close();
  await replica?.close();
  await Promise.all([grpc.stop(serversMs), http.stop(serversMs)]);
  // Exiting earlier would reset connections with unread input, and their last responses would be lost.
  await limiter.waitUntilClosed(closingMs);
}

/**
 * Releases all resources without waiting for requests. Errors are ignored, because the caller has a fatal one to
 * report.
 */
export async function stopImmediately(parts: Stoppable): Promise<void> {
  const { stop, replica, transport, grpc, http, limiter } = parts;
  stop();
  // Close before any await, so that this node neither votes nor acknowledges again (R18).
  const closed = replica?.close();
  await Promise.allSettled([closed, transport.close(), grpc.stop(0), http.stop(0)]);
  await limiter.waitUntilClosed(0);
}

async function waitWithTimeout(task: Promise<unknown>, timeoutMs: number): Promise<void> {
  const timeout = new AbortController();
  const timedOut = sleep(timeoutMs, undefined, { signal: timeout.signal }).catch(() => undefined);
  await Promise.race([task, timedOut]);
  timeout.abort();
}
