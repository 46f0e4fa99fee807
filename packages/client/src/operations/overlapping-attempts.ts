import { offAbort, onAbort } from "../abort.ts";
import { classifyFailure } from "../classify-failure.ts";
import type { Endpoint } from "../connection/endpoint.ts";
import type { CallResult } from "../connection/method.ts";
import { waitWithTimeout } from "../wait.ts";
import { type Interruption, type Network, type RetriedOperation, runWithFailover } from "./operation.ts";

/** A call that is harmless if it runs several times at once. */
export interface RepeatableCall<Response> extends Pick<RetriedOperation<Response>, "timeoutMs" | "header"> {
  readonly attempt: (endpoint: Endpoint, limitMs: number, stop: AbortSignal) => Promise<CallResult<Response>>;
}

/** The next attempt starts after this share of an attempt's usual timeout, when a node would give up on it. */
const patienceShare = 3 / 4;
/** It starts earlier if this share of the remaining time has passed, so that a short timeout also allows a failover. */
const remainingShareMax = 1 / 2;
/** An attempt that starts within this last share of the timeout is the last. More would only load a slow cluster. */
const lastAttemptShare = 1 / 8;

/**
 * Runs a call with failover, like a read. A slow attempt is not cancelled, but continues beside the next ones, and the
 * first response counts. The call therefore survives a hung node, and also a cluster that needs most of the timeout.
 */
export async function runWithOverlappingAttempts<Response>(
  network: Network,
  { timeoutMs, header, attempt }: RepeatableCall<Response>,
  stop: AbortSignal,
  interruption: Interruption,
): Promise<Response> {
  const { platform } = network.pool;
  const deadline = platform.now() + timeoutMs;
  const lateResponse = Promise.withResolvers<Response>();
  const ended = new AbortController();
  const end = (): void => ended.abort();
  const call = async (endpoint: Endpoint, limitMs: number): Promise<CallResult<Response>> => {
    const leftMs = deadline - platform.now();
    const running = attempt(endpoint, leftMs, ended.signal);
    if (leftMs <= lastAttemptShare * timeoutMs) return await running;
    const patienceMs = Math.min(patienceShare * limitMs, remainingShareMax * leftMs);
    const waited = await waitWithTimeout(platform, running, patienceMs, undefined);
    if (waited.kind === "value") return waited.value;
    void running.then((result) => {
      if (result.kind === "refused") {
        // The later attempts would get the same final error, but perhaps not before the deadline.
        const failure = classifyFailure(result.error, "read", endpoint.url);
        if (failure.fromServer && !failure.shouldRetry) lateResponse.reject(failure.error);
      }
      if (result.kind !== "answered") return;
      const error = network.directory.recordResponse(endpoint, header(result.response), "read");
      if (error !== undefined) return;
      network.pool.recordSuccess(endpoint);
      lateResponse.resolve(result.response);
    });
    return { kind: "late" };
  };
  if (stop.aborted) end();
  onAbort(stop, end);
  try {
    const operation = { kind: "read", timeoutMs, startMs: timeoutMs, call, header } as const;
    return await Promise.race([runWithFailover(network, operation, ended.signal, interruption), lateResponse.promise]);
  } finally {
    offAbort(stop, end);
    end();
  }
}
