import type { Progress } from "@quorate/membership";
import { expect, it, onTestFinished } from "vitest";
import { testLimits, toTargets } from "../test-support/cluster.test-support.ts";
import { startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";
import { ProgressMeter } from "./progress-meter.ts";

function progressAt(keysDone: number): Progress {
  return { phase: "CATCH_UP", epoch: 2, keysDone, keysTotal: 1_000, bytesDone: 100 * keysDone, target: [] };
}

it("reports the recent rate, and no remaining time during a stall", () => {
  const meter = new ProgressMeter();
  expect(meter.measure(progressAt(0), 0)).toEqual(progressAt(0));
  expect(meter.measure(progressAt(200), 2_000)).toMatchObject({ bytesPerSecond: 10_000, remainingMs: 8_000 });
  expect(meter.measure(progressAt(200), 12_000)).toEqual({ ...progressAt(200), bytesPerSecond: 0 });
});

it.each([
  { name: "a slow start", slowMs: 1_000, slowKeys: 20 },
  { name: "large values in its first half", slowMs: 5_000, slowKeys: 100 },
])("does not predict minutes for a copy of 10 s with $name", ({ slowMs, slowKeys }) => {
  const [meter, keysTotal, endMs] = [new ProgressMeter(), 100_000, 10_000];
  const estimates = Array.from({ length: endMs / 250 }, (_, index) => {
    const atMs = 250 * index;
    const fastKeys = ((keysTotal - slowKeys) * Math.max(0, atMs - slowMs)) / (endMs - slowMs);
    const keysDone = Math.round(slowKeys * Math.min(1, atMs / slowMs) + fastKeys);
    return meter.measure({ ...progressAt(keysDone), keysTotal }, atMs).remainingMs;
  });
  expect(Math.max(...estimates.map((ms) => ms ?? 0))).toBeLessThan(60_000);
  expect(estimates.at(-1)).toBeLessThan(1_000);
});

it("starts again when another coordinator counts from zero", () => {
  const meter = new ProgressMeter();
  meter.measure(progressAt(500), 0);
  expect(meter.measure(progressAt(10), 1_000)).toEqual(progressAt(10));
  expect(meter.measure(progressAt(20), 2_000)).toMatchObject({ bytesPerSecond: 1_000 });
});

it("the coordinator and the other members estimate the rate and the end of a catch-up", async () => {
  const copyBytesPerSecond = 100_000;
  const limits = { change: { ...testLimits.change, copyBytesPerSecond }, pageEntriesMax: 10 };
  const cluster = await startVirtualCluster(["a", "b"], 1, { limits });
  onTestFinished(() => cluster.close());
  const [a, b] = [cluster.node("a"), cluster.node("b")];
  await Promise.all(Array.from({ length: 400 }, (_, key) => cluster.put(a, `key${key}`, "x".repeat(2_000))));
  await cluster.add("c");
  let reported: Progress | undefined;
  const request = { target: toTargets(cluster.nodes), replace: [], expectedEpoch: undefined, dryRun: false };
  const change = a.replica.reconfigure(request, (progress) => (reported = progress), Infinity);
  await cluster.pause(4_000);
  const [halfwayMs, estimates] = [cluster.now(), [reported, a.replica.status().progress, b.replica.status().progress]];
  await change;
  for (const { bytesPerSecond = 0, remainingMs = 0 } of estimates.map((each) => each ?? expect.unreachable())) {
    expect(Math.abs(bytesPerSecond / copyBytesPerSecond - 1)).toBeLessThan(0.3);
    expect(Math.abs(remainingMs / (cluster.now() - halfwayMs) - 1)).toBeLessThan(0.3);
  }
});
