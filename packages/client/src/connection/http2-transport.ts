import type { LookupFunction } from "node:net";
import { diagnoseUrls } from "../input/endpoint-diagnostics.ts";
import { type Encryption, ReloadingCredentials } from "../tls/renewal.ts";
import { parallelDialIntervalMs, parallelDialTimeoutMs, dialTimeoutMs } from "../limits.ts";
import { type Http2Attempt, Http2Connection } from "./http2-connection.ts";
import { ProxiedConnection } from "./proxied-connection.ts";
import type { ConnectAttempt, Transport } from "./transport.ts";

/**
 * Creates the default transport: gRPC over HTTP/2, with the TLS credentials and the token of `encryption`. `lookupFor`
 * supplies the DNS resolver of each connection.
 */
export function http2Transport(
  encryption: Encryption = new ReloadingCredentials(undefined),
  lookupFor?: (url: string) => LookupFunction,
  windowBytes?: number,
): Transport {
  return {
    hasBackgroundCalls: true,
    connect: (url) => connect(() => dial(url, encryption, lookupFor?.(url), windowBytes)),
    diagnose: (urls) => diagnoseUrls(urls, encryption),
  };
}

type Dial = Omit<Http2Attempt, "failure">;

/** A limit on streams reveals a proxy, also one that adds no header to responses, such as HAProxy or Traefik. */
function connect(startDial: () => Dial): ConnectAttempt {
  const { ready, cancel } = startDial();
  const adapt = (connection: Http2Connection | undefined) => {
    const streamsMax = connection?.streamsMax;
    return connection && streamsMax !== undefined
      ? new ProxiedConnection(connection, streamsMax, startDial)
      : connection;
  };
  return { ready: ready.then(adapt), cancel };
}

/**
 * Connects as soon as the node is reachable. TCP retransmits a SYN with exponential backoff, so an attempt started
 * during a partition stays idle after the partition heals. New attempts are therefore started in parallel.
 */
function dial(url: string, encryption: Encryption, lookup: LookupFunction | undefined, windowBytes?: number): Dial {
  const attempts = new Set<ConnectAttempt>();
  const timers = new Set<NodeJS.Timeout>();
  const { promise: ready, resolve: settle } = Promise.withResolvers<Http2Connection | undefined>();
  const finishDial = (connection: Http2Connection | undefined): void => {
    for (const timer of timers) clearTimeout(timer);
    const others = [...attempts];
    attempts.clear();
    for (const attempt of others) attempt.cancel();
    if (windowBytes !== undefined) connection?.setStreamWindow(windowBytes);
    settle(connection);
  };
  const startTimer = (delayMs: number, task: () => void): void => {
    const timer = setTimeout(() => {
      timers.delete(timer);
      task();
    }, delayMs).unref();
    timers.add(timer);
  };
  const startAttempt = (): ConnectAttempt => {
    const attempt = Http2Connection.open(url, encryption, lookup);
    attempts.add(attempt);
    void attempt.ready.then((connection) => {
      if (attempts.delete(attempt)) finishDial(connection);
      else connection?.destroy();
    });
    return attempt;
  };
  const startParallelAttempt = (): void => {
    startTimer(parallelDialIntervalMs, startParallelAttempt);
    const attempt = startAttempt();
    startTimer(parallelDialTimeoutMs, () => {
      if (attempts.delete(attempt)) attempt.cancel();
    });
  };
  // The first attempt gets the whole timeout, because the latency to the node may be high.
  startAttempt();
  startTimer(parallelDialIntervalMs, startParallelAttempt);
  startTimer(dialTimeoutMs, () => finishDial(undefined));
  return { ready, cancel: () => finishDial(undefined) };
}
