import { describe, expect, it, onTestFinished, vi } from "vitest";
import { DeadlineTimer } from "./deadline-timer.ts";

function createTimer() {
  vi.useFakeTimers({ now: 0 });
  onTestFinished(() => void vi.useRealTimers());
  const deadlines = new DeadlineTimer({
    now: () => Date.now(),
    after(ms, task) {
      const timeout = setTimeout(task, ms);
      return () => clearTimeout(timeout);
    },
  });
  const expired: string[] = [];
  return { deadlines, expired, expire: (name: string) => void expired.push(`${name} at ${Date.now()}`) };
}

describe("DeadlineTimer", () => {
  it("ends each wait once, shortly after its deadline, with one timer that it then releases", () => {
    const { deadlines, expired, expire } = createTimer();
    const waits = [70, 30, 50, 10].map((deadline) => deadlines.add(deadline, expire, String(deadline)));
    expect([waits[2]?.cancel(), waits[2]?.cancel(), vi.getTimerCount()]).toEqual([true, false, 1]);
    vi.advanceTimersByTime(80);
    expect(expired).toEqual(["10 at 20", "30 at 40", "70 at 80"]);
    expect([waits.some((wait) => wait.cancel()), vi.getTimerCount()]).toEqual([false, 0]);
  });

  it("lets a callback cancel and add waits", () => {
    const { deadlines, expired, expire } = createTimer();
    deadlines.add(0, () => second.cancel() && deadlines.add(0, expire, "added"), undefined);
    const second = deadlines.add(0, expire, "second");
    deadlines.add(0, expire, "third");
    vi.advanceTimersByTime(100);
    expect(expired).toEqual(["third at 20", "added at 40"]);
  });

  it("lists the pending subjects of one callback, and ends none after it has stopped", () => {
    const { deadlines, expired, expire } = createTimer();
    deadlines.add(0, () => {}, "other");
    ["a", "b", "c"].map((name) => deadlines.add(0, expire, name))[1]?.cancel();
    deadlines.stop();
    vi.advanceTimersByTime(100);
    expect([deadlines.subjectsOf(expire), expired]).toEqual([["a", "c"], []]);
  });

  it("settles like a result that arrives in time, and otherwise rejects", async () => {
    const { deadlines } = createTimer();
    const results = [Promise.resolve(1), Promise.reject(new Error("failed")), new Promise(() => {})];
    const settled = Promise.allSettled(results.map((result) => deadlines.within(10, result, () => new Error("late"))));
    await vi.advanceTimersByTimeAsync(20);
    expect(await settled).toMatchObject([{ value: 1 }, { reason: new Error("failed") }, { reason: new Error("late") }]);
  });
});
