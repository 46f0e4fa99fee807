import { expect, it } from "vitest";
import { createError } from "../error.ts";
import type { Runner } from "../operations/runner.ts";
import { nodePlatform } from "../platform.ts";
import { toKeyEvent } from "./events.ts";
import { NetworkSource } from "./network.ts";
import type { Listener } from "./source.ts";
import { Watcher } from "./watcher.ts";

it("an established watch outlasts any outage, but fails once it has been rejected as OVERLOADED for its timeout", async () => {
  let [nowMs, endedAtMs] = [0, 0];
  const watcher = new Watcher(
    { add: () => {}, remove: () => {}, trackProgress: () => {} },
    {
      target: { prefix: "" },
      timeoutMs: 5_000,
      signal: undefined,
      platform: { ...nodePlatform, now: () => nowMs },
      eventOf: toKeyEvent,
      onEnd: () => (endedAtMs = nowMs),
    },
  );
  for (const [reason, untilMs] of [
    ["UNREACHABLE", 10_000],
    ["OVERLOADED", 14_000],
    ["OVERLOADED", 30_000],
  ] as const) {
    watcher.receive([]);
    for (; nowMs < untilMs; nowMs += 500) watcher.recordRejection(createError(reason, "rejected"));
  }
  expect(endedAtMs).toBe(19_000);
  await expect(watcher.next()).rejects.toMatchObject({ reason: "OVERLOADED" });
});

it("repeated retries are less frequent while many watches are rejected as OVERLOADED", () => {
  const error = createError("OVERLOADED", "rejected");
  const timers: { fire: () => void; delayMs: number }[] = [];
  const setTimeout = (fire: () => void, delayMs: number) => {
    timers.push({ fire, delayMs });
    return { unref: () => {} };
  };
  const classifyNodeError = () => ({ error, shouldRetry: true, endpoint: "fine" });
  const source = new NetworkSource({ platform: { setTimeout }, classifyNodeError } as unknown as Runner);
  const lastDelayMs = (watches: number, lastError?: Error) => {
    for (const { fire } of timers.splice(0)) fire();
    const listener = { lastError, recordRejection: () => {} } as unknown as Listener;
    for (let count = 0; count < watches; count++) source.onWatchRejected({} as never, listener, {} as never);
    return timers.at(-1)?.delayMs;
  };
  expect([lastDelayMs(1_000), lastDelayMs(1_000, error), lastDelayMs(10, error)]).toEqual([500, 5_000, 500]);
});
