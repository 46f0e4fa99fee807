// @isolated: replaces globals
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { releaseMemoryWhenIdle, toleratesPause } from "./idle-release.ts";

const mebibyte = 1024 ** 2;

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

function startWithHeap() {
  const state = { utilization: 0, used: 30, committed: 35 };
  const [release, setShrinking] = [vi.fn<() => void>(), vi.fn<(isEnabled: boolean) => void>()];
  releaseMemoryWhenIdle({
    utilization: () => state.utilization,
    size: () => ({ usedBytes: state.used * mebibyte, committedBytes: state.committed * mebibyte }),
    setShrinking,
    release,
  });
  const run = (seconds: number, change: Partial<typeof state>): void => {
    Object.assign(state, change);
    vi.advanceTimersByTime(seconds * 1_000);
  };
  return { run, release, setShrinking };
}

const busy = { utilization: 0.9, used: 80, committed: 150 };
const idle = { utilization: 0.02 };

it("releases memory once after each burst, when the node has been idle for a minute", () => {
  const { run, release } = startWithHeap();
  for (const bursts of [1, 2]) {
    run(10, busy);
    run(55, idle);
    expect(release).toHaveBeenCalledTimes(bursts - 1);
    run(5, idle);
    expect(release).toHaveBeenCalledTimes(bursts);
    run(600, idle);
    expect(release).toHaveBeenCalledTimes(bursts);
  }
});

it("does not shrink the heap during shorter pauses", () => {
  const { run, release, setShrinking } = startWithHeap();
  for (let count = 0; count < 10; count++) {
    run(5, busy);
    run(50, idle);
  }
  expect(release).not.toHaveBeenCalled();
  expect(setShrinking.mock.calls).toEqual([[false]]);
});

it("does not pause a node whose heap has not grown", () => {
  const { run, release } = startWithHeap();
  run(10, { utilization: 0.9, committed: 45 });
  run(600, idle);
  expect(release).not.toHaveBeenCalled();
});

it("releases memory after a burst that was too short to count as load", () => {
  const { run, release } = startWithHeap();
  run(600, idle);
  run(60, { committed: 100 });
  expect(release).toHaveBeenCalledOnce();
});

it("leaves a large heap to V8 for as long as it is large", () => {
  const { run, release, setShrinking } = startWithHeap();
  run(10, { ...busy, used: 500, committed: 600 });
  run(600, idle);
  expect(release).not.toHaveBeenCalled();
  run(5, { used: 50 });
  expect(release).toHaveBeenCalledOnce();
  expect(setShrinking.mock.calls).toEqual([[false], [true], [false]]);
});

it.each([
  [{ requestTimeoutMs: 5_000 }, 2, true],
  [{ requestTimeoutMs: 5_000 }, 1, false],
  [{ requestTimeoutMs: 1_000 }, 2, false],
  [{ requestTimeoutMs: 5_000, failoverTimeoutMs: 300 }, 2, false],
])("a node with %o on %i cores tolerates the pause: %s", (options, cores, expected) => {
  expect(toleratesPause(options, cores)).toBe(expected);
});

it("does not mistake its own pause for a burst", () => {
  const pauses: number[] = [];
  const release = vi.fn<() => void>(() => void pauses.push(0.2));
  let committedBytes = 0;
  const size = () => ({ usedBytes: 0, committedBytes });
  releaseMemoryWhenIdle({ utilization: () => pauses.pop() ?? 0, size, setShrinking: () => {}, release });
  committedBytes = 100 * mebibyte;
  vi.advanceTimersByTime(600_000);
  expect(release).toHaveBeenCalledOnce();
});
