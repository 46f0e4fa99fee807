import type { ResponseHeaderReceived } from "@quorate/protos/contract";
import { offAbort, onAbort } from "../abort.ts";
import type { Endpoint } from "../connection/endpoint.ts";
import type { CallResult, Method } from "../connection/method.ts";
import type { Connection } from "../connection/transport.ts";
import { decodeHeader } from "../connection/unary-call.ts";
import { heartbeatMs, missedHeartbeatsMax } from "../limits.ts";
import type { CallOptions, Runner } from "../operations/runner.ts";
import type { Platform, Timer } from "../platform.ts";

/** The duration of one long poll, which is the maximum that a node allows. */
const waitMsMax = 30_000;

/**
 * The duration of a long poll through a proxy. It is short because a proxy answers pings itself, so only a completed
 * call shows that the node is alive.
 */
const proxiedWaitMs = 1_000;

/**
 * Many long polls through a proxy last longer, so that a client repeats about 20 per second. Each may cost the proxy a
 * new TLS connection to a node. The limit is below Envoy's default timeout of 15 s.
 */
const proxiedWaitMsPerPoll = 50;
const proxiedWaitMsMax = 10_000;

/** A long poll: a read to which the node responds when a lock changes. */
export interface LongPoll<Request, Response> {
  readonly name: string;
  readonly method: Method<Request & { readonly waitMs: number }, Response>;
  readonly request: Request;
  /** The time, by the monotonic clock, by which the node should respond. */
  readonly endsAt?: number;
  /** Ends the wait with the reason of the signal. */
  readonly until?: AbortSignal;
  /** Called for each request that was sent and got no successful response. */
  readonly onAbandoned?: (result: CallResult<unknown>) => void;
}

/**
 * Runs a long poll, with failover. `options.timeoutMs` limits the search for a node, not the wait. A timeout would
 * detect a frozen node too late, so the connection is pinged instead.
 */
export async function longPoll<Request, Response extends { readonly header: ResponseHeaderReceived | null }>(
  runner: Runner,
  wait: LongPoll<Request, Response>,
  options: CallOptions,
): Promise<Response> {
  const { response } = await runner.runLongPoll(wait.name, options, async (endpoint, ...limits) => {
    wait.until?.throwIfAborted();
    const result = await pollOnce(runner, wait, endpoint, ...limits);
    if (result.kind !== "answered" && result.kind !== "unsent") wait.onAbandoned?.(result);
    wait.until?.throwIfAborted();
    if (result.kind !== "answered") return result;
    return { kind: "answered", response: { header: decodeHeader(result.response.header), response: result.response } };
  });
  return response;
}

async function pollOnce<Request, Response>(
  runner: Runner,
  { method, request, endsAt = Number.POSITIVE_INFINITY, until }: LongPoll<Request, Response>,
  endpoint: Endpoint,
  limitMs: number,
  stop: AbortSignal,
  limitMsMax: number,
): Promise<CallResult<Response>> {
  const { current: connection, platform } = endpoint;
  if (connection === undefined || stop.aborted) return { kind: "unsent" };
  const waitMs = Math.max(0, Math.floor(Math.min(longestWaitMs(connection), endsAt - platform.now())));
  const call = new AbortController();
  const cancel = (): void => call.abort();
  let isLate = false;
  const stopMonitoring = monitorConnection(platform, connection, (isSilent) => {
    isLate = isSilent;
    if (isSilent || runner.isDraining) cancel();
  });
  for (const signal of [stop, until]) onAbort(signal, cancel);
  const result = await endpoint.unary(
    method,
    { ...request, waitMs },
    waitMs + limitMs,
    call.signal,
    waitMs + limitMsMax,
  );
  for (const signal of [stop, until]) offAbort(signal, cancel);
  stopMonitoring();
  return isLate && result.kind === "stopped" ? { kind: "late" } : result;
}

function longestWaitMs(connection: Connection): number {
  if (!connection.isProxied) return waitMsMax;
  const polls = heartbeats.get(connection)?.listeners.size ?? 0;
  return Math.min(proxiedWaitMsMax, Math.max(proxiedWaitMs, polls * proxiedWaitMsPerPoll));
}

/** Called after each heartbeat interval with whether the node has missed the ping deadline. */
type Listener = (isSilent: boolean) => void;

const heartbeats = new WeakMap<Connection, { readonly listeners: Set<Listener>; readonly timer: Timer }>();

/** Pings a connection until the returned function is called. All waits on a connection share the pings. */
function monitorConnection(platform: Platform, connection: Connection, listener: Listener): () => void {
  const heartbeat = heartbeats.getOrInsertComputed(connection, () => startHeartbeat(platform, connection));
  heartbeat.listeners.add(listener);
  return () => {
    heartbeat.listeners.delete(listener);
    if (heartbeat.listeners.size > 0) return;
    platform.clear(heartbeat.timer);
    heartbeats.delete(connection);
  };
}

function startHeartbeat(
  platform: Platform,
  connection: Connection,
): { readonly listeners: Set<Listener>; readonly timer: Timer } {
  const listeners = new Set<Listener>();
  let beats = 0;
  const timer = platform.setInterval(() => {
    // After a GOAWAY, Node.js sends no pings. A proxy completes the polls, and each is short and has a timeout.
    const isExcused = connection.isTransferring === true || (connection.isProxied && !connection.isOpen);
    beats = isExcused ? 0 : beats + 1;
    for (const listener of listeners) listener(beats >= missedHeartbeatsMax);
    if (beats === 1) connection.ping(() => (beats = 0));
  }, heartbeatMs);
  return { listeners, timer: timer.unref() };
}
