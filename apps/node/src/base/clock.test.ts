import { afterEach, expect, test, vi } from "vitest";
import { processClock } from "./clock.ts";

const busyMs = 6;
const delayMs = 8;

afterEach(() => {
  vi.useRealTimers();
});

/** Keeps the event loop, so that the time it last looked at is old. */
function work(): void {
  const untilMs = performance.now() + busyMs;
  while (performance.now() < untilMs);
}

test("a task runs when its delay has passed by the clock, and not earlier", async () => {
  const startedAtMs = await new Promise<number>((resolve) => {
    setImmediate(() => {
      work();
      resolve(processClock.now());
    });
  });
  await new Promise<void>((resolve) => processClock.after(delayMs, resolve));
  expect(processClock.now() - startedAtMs).toBeGreaterThanOrEqual(delayMs);
});

test("it goes on where the program around it stops its own time", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "setImmediate", "Date", "performance"] });
  const startedAtMs = processClock.now();
  await new Promise<void>((resolve) => processClock.defer(resolve));
  await new Promise<void>((resolve) => processClock.after(delayMs, resolve));
  expect(processClock.now() - startedAtMs).toBeGreaterThanOrEqual(delayMs);
});
