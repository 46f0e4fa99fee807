import type { Clock, Replica } from "@quorate/replica";
import { withTimeout } from "@quorate/primitives";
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
/** A store that is still closing after this long is abandoned. Everything that it has acknowledged is durable. */
const storeMs = 5_000;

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
export async function stopGracefully(parts: Stoppable): Promise<void> {
  const { host, health, replica, inFlight, watchers, stop, transport, grpc, http, limiter, clock } = parts;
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
export async function stopImmediately(parts: Stoppable): Promise<void> {
  const { stop, replica, transport, grpc, http, limiter, clock } = parts;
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
