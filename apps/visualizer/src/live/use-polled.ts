import { useEffect, useRef, useState } from "preact/hooks";
import type { ApiResponse, PageQuery } from "./node-api.ts";
import { type Polling, browserHost, startPolling, type PollingOptions } from "./polling.ts";
import { labels } from "./labels.ts";
import { useHistoryState } from "./use-history-state.ts";

const intervalMs = 2_000;
/** Longer than the node's default request timeout, so that the node reports the cause. */
const timeoutMs = 10_000;
/** After a slow response the page pauses for this multiple of its latency, which bounds its load on a busy node. */
const pauseFactor = 4;

/** Polls while the component is mounted, and starts over if an input changes. Returns a function that polls now. */
export function usePolling<Result>(
  inputs: readonly unknown[],
  options: Omit<PollingOptions<Result>, "host">,
): () => void {
  const polling = useRef<Polling | undefined>(undefined);
  useEffect(() => {
    const started = startPolling({ ...options, host: browserHost });
    polling.current = started;
    return () => {
      started.stop();
      // An action that ends after its page has closed must not restart the polling.
      polling.current = undefined;
    };
  }, inputs);
  return () => polling.current?.pollNow();
}

export interface Polled<Value> {
  /** The last successful response for the current key. */
  readonly value: Value | undefined;
  /** Why the last request failed, and how old the value is. */
  readonly problem: string | undefined;
  /** Whether the value is from before a failed request. */
  readonly isStale: boolean;
  /** Polls immediately. */
  readonly refresh: () => void;
}

/** Polls a request that needs a quorum. `key` identifies the request; a new key starts over. */
export function usePolledRequest<Value>(
  key: string,
  request: (signal: AbortSignal) => Promise<ApiResponse<Value>>,
): Polled<Value> {
  const [last, setLast] = useState<{
    readonly key: string;
    readonly success?: { readonly value: Value; readonly atMs: number } | undefined;
    readonly cause?: string;
  }>();
  const fail = (cause: string): void =>
    setLast((before) => ({ key, success: before?.key === key ? before.success : undefined, cause }));
  const refresh = usePolling([key], {
    intervalMs,
    timeoutMs,
    pauseFactor,
    request,
    onResponse(response, atMs) {
      if (response.kind === "ok") setLast({ key, success: { value: response.value, atMs } });
      // The page must not go on showing what the user may no longer read.
      else if (response.reason === "PERMISSION_DENIED") setLast({ key, cause: labels.refused(response.detail) });
      else fail(labels.refused(response.detail));
    },
    onFailure: () => fail(labels.noResponse),
  });
  const { success, cause } = last?.key === key ? last : {};
  const isStale = success !== undefined && cause !== undefined;
  const problem = isStale ? `${cause} ${labels.outdated(success.atMs)}` : cause;
  return { value: success?.value, problem, isStale, refresh };
}

/**
 * Polls one page of a list. `cursors` holds the cursor of each page after the first, up to the current one. The
 * browser's history keeps them under `name`.
 */
export function usePolledPage<Filter extends object, Page>(
  name: string,
  base: string,
  filter: Filter,
  fetchPage: (
    base: string,
    query: Filter & Pick<PageQuery, "after">,
    signal: AbortSignal,
  ) => Promise<ApiResponse<Page>>,
): Polled<Page> & { readonly cursors: readonly string[]; readonly setCursors: (cursors: readonly string[]) => void } {
  const [cursors, setCursors] = useHistoryState<readonly string[]>(`${name} cursors`, []);
  const query = { ...filter, after: cursors.at(-1) };
  const polled = usePolledRequest(JSON.stringify([base, query]), (signal) => fetchPage(base, query, signal));
  return { ...polled, cursors, setCursors };
}
