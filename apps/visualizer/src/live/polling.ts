/** The browser facilities that polling depends on. */
export interface PollingHost {
  /** The current time in milliseconds. */
  now(): number;
  /** Runs `task` once after `delayMs`; the returned function cancels it. */
  schedule(delayMs: number, task: () => void): () => void;
  isVisible(): boolean;
  /** Runs `task` whenever the page becomes visible. Returns a function that unsubscribes. */
  onVisible(task: () => void): () => void;
}

export interface PollingOptions<Result> {
  readonly host: PollingHost;
  /** The interval between the starts of two requests. */
  readonly intervalMs: number;
  /** The minimum pause after a request, as a multiple of its latency. Default: 0. */
  readonly pauseFactor?: number;
  /** The timeout of one request. */
  readonly timeoutMs: number;
  readonly request: (signal: AbortSignal) => Promise<Result>;
  readonly onResponse: (result: Result, atMs: number) => void;
  readonly onFailure: (error: unknown, atMs: number) => void;
}

export interface Polling {
  /** Polls immediately. Any pending request is aborted and its response ignored. */
  pollNow(): void;
  stop(): void;
}

const pauseMsMax = 10_000;

/** Polls repeatedly, one request at a time, while the page is visible. */
export function startPolling<Result>(options: PollingOptions<Result>): Polling {
  const { host, intervalMs, timeoutMs, pauseFactor = 0, request, onResponse, onFailure } = options;
  let current: AbortController | undefined;
  let cancelNext: (() => void) | undefined;

  function poll(): void {
    cancelNext?.();
    current?.abort();
    current = undefined;
    // Polling resumes when the page becomes visible again.
    if (!host.isVisible()) return;
    const controller = new AbortController();
    current = controller;
    const startedAtMs = host.now();
    const cancelDeadline = host.schedule(timeoutMs, () =>
      controller.abort(new Error(`no response within ${timeoutMs} ms`)),
    );
    const finish = (notify: () => void) => {
      cancelDeadline();
      if (current !== controller) return;
      current = undefined;
      const latencyMs = host.now() - startedAtMs;
      cancelNext = host.schedule(
        Math.max(0, intervalMs - latencyMs, Math.min(pauseFactor * latencyMs, pauseMsMax)),
        poll,
      );
      notify();
    };
    request(controller.signal).then(
      (result) => finish(() => onResponse(result, host.now())),
      (error: unknown) => finish(() => onFailure(error, host.now())),
    );
  }

  const unsubscribe = host.onVisible(() => {
    if (current === undefined) poll();
  });
  poll();
  return {
    pollNow: poll,
    stop() {
      unsubscribe();
      cancelNext?.();
      const controller = current;
      current = undefined;
      controller?.abort();
    },
  };
}

/** The polling host of a real browser. */
export const browserHost: PollingHost = {
  now: () => Date.now(),
  schedule: (delayMs, task) => {
    const timer = setTimeout(task, delayMs);
    return () => clearTimeout(timer);
  },
  isVisible: () => document.visibilityState === "visible",
  onVisible: (task) => {
    const onVisibilityChange = () => {
      if (document.visibilityState === "visible") task();
    };
    document.addEventListener("visibilitychange", onVisibilityChange);
    return () => document.removeEventListener("visibilitychange", onVisibilityChange);
  },
};
