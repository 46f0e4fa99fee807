import type { Clock } from "@quorate/replica";
import { expect, it, vi } from "vitest";
import { silentLog } from "../../testing/platform.test-support.ts";
import { ServiceError } from "./error.ts";
import { TaskErrors } from "./task-errors.ts";

it("logs an unexpected error once a minute, and lists its task until a minute after the last", async () => {
  let nowMs = 0;
  const log = { ...silentLog, error: vi.fn<() => void>() };
  const errors = new TaskErrors({ clock: { now: () => nowMs } as Clock, log });
  for (; nowMs < 90_000; nowMs += 10_000) {
    errors.report("read", new ServiceError("NO_QUORUM", "routine"));
    await expect(errors.observe("write", Promise.reject(new TypeError("a bug")))).rejects.toThrow("a bug");
  }
  expect(log.error).toHaveBeenCalledTimes(2);
  nowMs = 139_000;
  expect(errors.failing).toEqual(["write"]);
  nowMs = 140_000;
  expect(errors.failing).toEqual([]);
});
