import { describe, expect, it, onTestFinished, vi } from "vitest";
import { type Hold, HoldQueue } from "./hold-queue.ts";

function setUp(waitingMax = 100) {
  vi.useFakeTimers({ now: 0 });
  onTestFinished(() => void vi.useRealTimers());
  const after = (ms: number, task: () => void) => {
    const timeout = setTimeout(task, ms);
    return () => clearTimeout(timeout);
  };
  const queue = new HoldQueue({ clock: { now: () => Date.now(), after }, waitingMax, patience: 1 / 2 });
  const started: string[] = [];
  /** Writes the keys that are the letters of `keys`. Resolves with the message of its error, if any. */
  const write = (keys: string, deadline = 1_000) =>
    queue
      .run(keys.split(""), deadline, () => Promise.resolve(void started.push(`${keys} at ${Date.now()}`)))
      .catch((error: Error) => `${error.message} at ${Date.now()}`);
  const hold = (keys: string, more: Partial<Hold> = {}): Hold => {
    const added = { covers: (key: string) => keys.includes(key), ...more };
    queue.add(added);
    return added;
  };
  return { queue, started, write, hold };
}

const refusal = (isFull: boolean) => new Error(isFull ? "full" : "late");

describe("HoldQueue", () => {
  it("keeps a write behind an earlier one of its key, although no hold covers that key", () => {
    const { queue, started, write, hold } = setUp();
    const onA = hold("a");
    for (const keys of ["ab", "b", "c"]) void write(keys);
    expect([started, queue.delays("b"), queue.delays("c")]).toEqual([["c at 0"], true, false]);
    queue.end(onA);
    expect([started, queue.size, vi.getTimerCount()]).toEqual([["c at 0", "ab at 0", "b at 0"], 0, 0]);
  });

  it("does not delay a write by a hold that came after it", () => {
    const { queue, started, write, hold } = setUp();
    const first = hold("a");
    void write("a");
    hold("a");
    queue.end(first);
    expect(started).toEqual(["a at 0"]);
  });

  it("lets a write pass after its share of time, with those ahead of it and no others", async () => {
    const { started, write, hold } = setUp();
    hold("abc");
    const all = [write("a"), write("ab"), write("c"), write("b", 100)];
    await vi.runAllTimersAsync();
    await Promise.all(all);
    expect(started).toEqual(["a at 50", "ab at 50", "b at 50", "c at 500"]);
  });

  it("fails a write at its deadline if a hold has a refusal, and reports only its wait for the others", async () => {
    const { started, write, hold } = setUp();
    const waits: number[] = [];
    hold("a", { refusal });
    hold("a", { onWaited: ({ sinceMs }) => waits.push(Date.now() - sinceMs) });
    const failing = write("a", 100);
    await vi.runAllTimersAsync();
    expect([await failing, waits, started]).toEqual(["late at 100", [50], []]);
  });

  it("is bounded: a further write passes or fails at once", async () => {
    const { queue, started, write, hold } = setUp(2);
    hold("abc");
    for (const keys of ["a", "b", "c"]) void write(keys);
    hold("abc", { refusal });
    expect([await write("a"), started, queue.size]).toEqual(["full at 0", ["c at 0"], 2]);
  });
});
