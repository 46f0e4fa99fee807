import { sleep } from "@quorate/primitives";
import { expect, it, vi } from "vitest";
import { BulkWindow, BulkWindows } from "./bulk-window.ts";
import { ManualClock } from "./manual-clock.test-support.ts";

/** Runs 400 tasks on a FIFO server. Returns the longest wait in that server's queue, and the total time. */
async function saturate(serviceMs: number, roundTripMs: number) {
  const clock = new ManualClock();
  const window = new BulkWindow(clock, 32);
  let [freeAt, queuedMs] = [0, 0];
  const task = (): Promise<void> => {
    queuedMs = Math.max(queuedMs, freeAt - clock.now());
    freeAt = Math.max(freeAt, clock.now()) + serviceMs;
    return sleep(clock, freeAt - clock.now() + roundTripMs);
  };
  await clock.run(Promise.all(Array.from({ length: 400 }, () => window.run(1, 1e6, task))));
  return { queuedMs, totalMs: clock.now() };
}

it("keeps a slow server busy and its queue short", async () => {
  const { queuedMs, totalMs } = await saturate(50, 0);
  expect(queuedMs).toBeLessThanOrEqual(300);
  expect(totalMs).toBeLessThan(1.05 * 400 * 50);
});

it("grows to its maximum if the latency is due to distance", async () => {
  expect((await saturate(0, 300)).totalMs).toBeLessThanOrEqual((400 / 32 + 4) * 300);
});

it("rejects a queued task as not applied after half of its time", async () => {
  const clock = new ManualClock();
  const window = new BulkWindow(clock, 32);
  void window.run(32, 5_000, () => sleep(clock, 3_000));
  const task = vi.fn<() => Promise<void>>();
  const error = await clock.run(window.run(1, 5_000, task).catch((thrown: unknown) => thrown));
  expect(error).toMatchObject({ reason: "OVERLOADED", outcome: "not-applied" });
  await clock.advance(5_000);
  expect(task).not.toHaveBeenCalled();
});

it("frees the room of a task that throws or rejects", async () => {
  const window = new BulkWindow(new ManualClock(), 32);
  const fail = (): never => {
    throw new Error("invalid");
  };
  expect(() => window.run(32, 0, fail)).toThrow("invalid");
  await expect(window.run(32, 0, async () => fail())).rejects.toThrow("invalid");
  expect(await window.run(32, 0, async () => "ran")).toBe("ran");
});

it("grows again after the quorum has become distant", async () => {
  const clock = new ManualClock();
  const window = new BulkWindow(clock, 32);
  const tasks = Array.from({ length: 400 }, (_, at) => window.run(1, 1e6, () => sleep(clock, at === 0 ? 5 : 300)));
  await clock.run(Promise.all(tasks));
  expect(clock.now()).toBeLessThan(2 * (400 / 32) * 300);
});

it("does not queue a put behind slow transitions", async () => {
  const [windows, call] = [new BulkWindows(new ManualClock()), { deadline: 5_000, isClosed: () => false }];
  for (let count = 0; count < 100; count++) void windows.write(16_000, call, () => new Promise(() => {}), true);
  expect(await windows.write(2_000, call, async () => "written")).toBe("written");
});

it("does not start a write whose client left while it was queued", async () => {
  const clock = new ManualClock();
  const [windows, task] = [new BulkWindows(clock), vi.fn<() => Promise<void>>()];
  const call = { deadline: 5_000, isClosed: () => clock.now() > 0 };
  void windows.write(2 ** 21, call, () => sleep(clock, 100));
  await expect(clock.run(windows.write(2 ** 21, call, task))).rejects.toThrow("deadline");
  expect(task).not.toHaveBeenCalled();
});

it("rejects a small write while the queued ones fill their memory", async () => {
  const clock = new ManualClock();
  const [windows, call] = [new BulkWindows(clock, 10 * 16_384), { deadline: 5_000, isClosed: () => false }];
  const burst = async (): Promise<number> => {
    const writes = Array.from({ length: 1_000 }, () => windows.write(16_384, call, () => sleep(clock, 10)));
    return (await clock.run(Promise.allSettled(writes))).filter(({ status }) => status === "fulfilled").length;
  };
  // The window starts with room for 16, and grows by one for each that has waited.
  expect([await burst(), await burst()]).toEqual([16 + 10, 26 + 10]);
});
