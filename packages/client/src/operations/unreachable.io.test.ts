// @isolated: replaces globals
import { useEventLoopClock } from "@quorate/harness/clock";
import { beforeEach, expect, it, onTestFinished, vi } from "vitest";
import { Endpoint } from "../connection/endpoint.ts";
import { findUnusedUrl } from "../fake-node.test-support.ts";
import { connectTo, rejectionOf } from "../harness.test-support.ts";

beforeEach(useEventLoopClock);

// Node.js rounds timers to whole milliseconds, so a timer can fire just before performance.now() reaches the deadline.
it("an operation fails with UNREACHABLE even if the timer of its last connection attempt fires early", async () => {
  const connected = vi
    .spyOn(Endpoint.prototype, "waitForConnection")
    .mockResolvedValueOnce("failed")
    .mockResolvedValue("late");
  onTestFinished(() => connected.mockRestore());
  const error = await rejectionOf(connectTo([await findUnusedUrl()], { timeoutMs: 200 }).get("k"));
  expect(connected.mock.calls.length).toBeGreaterThan(1);
  expect(error).toMatchObject({ reason: "UNREACHABLE", outcome: "not-applied" });
});
