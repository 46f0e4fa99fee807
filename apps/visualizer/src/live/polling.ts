/** The browser facilities that polling depends on. */
export interface PollingHost {
  /** The current time in milliseconds. */
  now(): number;
  /** Runs `task` once after `delayMs`; the returned function cancels it. */
  after(delayMs: number, task: () => void): () => void;
  isVisible(): boolean;
  /** Runs `task` whenever the page becomes visible. Returns a function that unsubscribes. */
  onVisible(task: () => void): () => void;
}

export interface PollingOptions<Result> {
  readonly host: PollingHost;
  /** The interval between the starts of two requests. */
  readonly everyMs: number;
  /** The minimum pause after a request, as a multiple of its latency. Default: 0. */
  readonly pauseFactor?: number;
  /** The timeout of one request. */
  readonly deadlineMs: number;
  readonly ask: (signal: AbortSignal) => Promise<Result>;
  readonly onAnswer: (result: Result, atMs: number) => void;
  readonly onFailure: (error: unknown, atMs: number) => void;
}

export interface Polling {
  /** Polls immediately. Any pending request is aborted and its response ignored. */
  again(): void;
  stop(): void;
}

const pauseMsMax = 10_000;

/** Polls repeatedly, one request at a time, while the page is visible. */
export function startPolling<Result>(options: PollingOptions<Result>): Polling {
  const { host, everyMs, deadlineMs, pauseFactor = 0, ask, onAnswer, onFailure } = options;
  let current: AbortController | undefined;
  let cancelNext: (() => void) | undefined;

  function begin(): void {
    cancelNext?.();
    current?.abort();
    current = undefined;
    // Polling resumes when the page becomes visible again.
    if (!host.isVisible()) return;
    const question = new AbortController();
    current = question;
    const startedAtMs = host.now();
    const cancelDeadline = host.after(deadlineMs, () =>
      question.abort(new Error(`no response within ${deadlineMs} ms`)),
    );
    const end = (tell: () => void) => {
      cancelDeadline();
      if (current !== question) return;
      current = undefined;
      const latencyMs = host.now() - startedAtMs;
      cancelNext = host.after(Math.max(0, everyMs - latencyMs, Math.min(pauseFactor * latencyMs, pauseMsMax)), begin);
      tell();
    };
    ask(question.signal).then(
      (result) => end(() => onAnswer(result, host.now())),
      (error: unknown) => end(() => onFailure(error, host.now())),
    );
  }

  const endWatching = host.onVisible(() => {
    if (current === undefined) begin();
  });
  begin();
  return {
    again: begin,
    stop() {
      endWatching();
      cancelNext?.();
      const question = current;
      current = undefined;
      question?.abort();
    },
  };
}

/** The polling host of a real browser. */
export const browserHost: PollingHost = {
  now: () => Date.now(),
  after: (delayMs, task) => {
    const timer = setTimeout(task, delayMs);
    return () => clearTimeout(timer);
  },
  isVisible: () => document.visibilityState === "visible",
  onVisible: (task) => {
    const changed = () => {
      if (document.visibilityState === "visible") task();
    };
    document.addEventListener("visibilitychange", changed);
    return () => document.removeEventListener("visibilitychange", changed);
  },
};
