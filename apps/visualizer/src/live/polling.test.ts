import { describe, expect, it } from "vitest";
import { startPolling } from "./polling.ts";

/** Starts polling in virtual time, with responses supplied by the test. */
function startTestPolling() {
  let nowMs = 0;
  let isVisible = true;
  let shown: (() => void) | undefined;
  const timers = new Set<{ readonly atMs: number; readonly task: () => void }>();
  const requests: { signal: AbortSignal; respond: (text: string) => void; fail: (error: Error) => void }[] = [];
  const results: string[] = [];
  const polling = startPolling<string>({
    host: {
      now: () => nowMs,
      schedule: (delayMs, task) => {
        const timer = { atMs: nowMs + delayMs, task };
        timers.add(timer);
        return () => timers.delete(timer);
      },
      isVisible: () => isVisible,
      onVisible: (task) => {
        shown = task;
        return () => {
          shown = undefined;
        };
      },
    },
    intervalMs: 1_000,
    timeoutMs: 3_000,
    request: (signal) =>
      new Promise((resolve, reject) => {
        signal.addEventListener("abort", () => reject(signal.reason as Error));
        requests.push({ signal, respond: resolve, fail: reject });
      }),
    onResponse: (text, atMs) => results.push(`${atMs}: ${text}`),
    onFailure: (error, atMs) => results.push(`${atMs}: failed: ${(error as Error).message}`),
  });
  return {
    polling,
    questions: requests,
    told: results,
    timers,
    last: () => requests.at(-1) ?? expect.unreachable("nothing was asked"),
    advance: async (ms: number) => {
      nowMs += ms;
      for (const timer of [...timers].toSorted((a, b) => a.atMs - b.atMs)) {
        if (timer.atMs > nowMs || !timers.delete(timer)) continue;
        timer.task();
      }
      await flushPromises();
    },
    hide: () => {
      isVisible = false;
    },
    show: () => {
      isVisible = true;
      shown?.();
    },
  };
}

/** Lets the callbacks of settled promises run. */
async function flushPromises(): Promise<void> {
  for (let turn = 0; turn < 5; turn++) await Promise.resolve();
}

describe("startPolling", () => {
  it("sends a request immediately, and the next one an interval after the previous one started", async () => {
    const { advance, last, questions: requests, told: results } = startTestPolling();
    await advance(300);
    last().respond("one");
    await flushPromises();
    await advance(699);
    expect(requests).toHaveLength(1);
    await advance(1);
    expect(requests).toHaveLength(2);
    last().respond("two");
    await flushPromises();
    expect(results).toEqual(["300: one", "1000: two"]);
  });

  it("sends one request at a time and aborts a request that times out", async () => {
    const { advance, last, questions: requests, told: results } = startTestPolling();
    await advance(2_999);
    expect(requests).toHaveLength(1);
    await advance(1);
    expect(results).toEqual(["3000: failed: no response within 3000 ms"]);
    await advance(0);
    expect(requests).toHaveLength(2);
    last().respond("again");
    await flushPromises();
    expect(results.at(-1)).toBe("3000: again");
  });

  it("continues polling after a failed request", async () => {
    const { advance, last, questions: requests, told: results } = startTestPolling();
    last().fail(new Error("refused"));
    await flushPromises();
    await advance(1_000);
    expect(requests).toHaveLength(2);
    expect(results).toEqual(["0: failed: refused"]);
  });

  it("pauses while the page is hidden and polls immediately when it becomes visible", async () => {
    const { advance, last, questions: requests, hide, show } = startTestPolling();
    last().respond("one");
    await flushPromises();
    hide();
    await advance(60_000);
    expect(requests).toHaveLength(1);
    show();
    expect(requests).toHaveLength(2);
    show();
    expect(requests, "only one request is in flight").toHaveLength(2);
  });

  it("polls on demand and ignores the response to the earlier request", async () => {
    const { polling, questions: requests, told: results, last } = startTestPolling();
    const [old] = requests;
    polling.pollNow();
    expect(old?.signal.aborted).toBe(true);
    old?.respond("old");
    last().respond("new");
    await flushPromises();
    expect(results).toEqual(["0: new"]);
  });

  it("sends no requests, calls no callbacks and leaves no timers after stop", async () => {
    const { polling, questions: requests, told: results, last, advance, show, timers } = startTestPolling();
    polling.stop();
    expect(last().signal.aborted).toBe(true);
    await flushPromises();
    show();
    await advance(10_000);
    expect(requests).toHaveLength(1);
    expect(results).toEqual([]);
    expect(timers.size).toBe(0);
  });
});
