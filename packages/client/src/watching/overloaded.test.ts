import { expect, it } from "vitest";
import { createError } from "../error.ts";
import { nodePlatform } from "../platform.ts";
import { toKeyEvent } from "./events.ts";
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
