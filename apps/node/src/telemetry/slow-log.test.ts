import type { ReplicaStatus, SlowStep } from "@quorate/replica";
import { type StoreId } from "@quorate/synod";
import { pino } from "pino";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { MemoryReplica, stableConfigurationOf } from "@quorate/services/testing/memory-node.test-support";
import { SlowLog } from "./slow-log.ts";

beforeEach(() => vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] }));
afterEach(() => vi.useRealTimers());

const storeIdOf = (name: string): StoreId => `store-${name}` as StoreId;

function setUp() {
  const lines: Record<string, unknown>[] = [];
  const replica = new MemoryReplica();
  replica.overrides.configuration = stableConfigurationOf(["n1", "n2", "n3"]);
  const log = pino({ base: null }, { write: (line) => void lines.push(JSON.parse(line)) });
  const status = (): ReplicaStatus => replica.status();
  const slow = new SlowLog({ slowMs: 300, clock: { now: () => performance.now() }, log, status });
  /** Simulates an operation that is queued for `waitingMs` and then runs these steps in sequence. */
  const simulateOperation = (key: string, waitingMs: number, ...steps: readonly Omit<SlowStep, "key">[]): void => {
    vi.advanceTimersByTime(waitingMs);
    for (const step of steps) {
      vi.advanceTimersByTime(step.tookMs);
      if (step.tookMs >= slow.delays.stepMs) slow.delays.onStep({ key, ...step });
    }
    const tookMs = waitingMs + steps.reduce((sum, step) => sum + step.tookMs, 0);
    if (tookMs >= slow.delays.operationMs) slow.delays.onOperation({ key, kind: "change", tookMs });
  };
  return { slow, lines, operate: simulateOperation };
}

describe("SlowLog", () => {
  it("logs the latency of each phase, the last member to respond and the members that had not responded", () => {
    const { slow, lines, operate: simulateOperation } = setUp();
    slow.recordSync(40);
    simulateOperation(
      "kv/a",
      50,
      { step: "prepare", tookMs: 100, last: storeIdOf("n3"), silent: [] },
      { step: "accept", tookMs: 400, last: storeIdOf("n2"), silent: [storeIdOf("n3")] },
    );
    expect(lines).toEqual([
      expect.objectContaining({
        level: 40,
        key: "kv/a",
        tookMs: 550,
        waitingMs: 50,
        prepareMs: 100,
        acceptMs: 400,
        last: "n2",
        silent: ["n3"],
        msg: 'slow operation: "kv/a" took 550 ms: 400 ms in accept, 100 ms in prepare, 50 ms queued; n2 responded last; no response yet from n3',
      }),
    ]);
  });

  it("counts time behind another operation's round as queued, and names the member that round waited for", () => {
    const { slow, lines } = setUp();
    vi.advanceTimersByTime(1_000);
    // The step began 600 ms before the operation arrived, and ended 400 ms after.
    slow.delays.onStep({ key: "kv/a", step: "accept", tookMs: 1_000, last: storeIdOf("n3"), silent: [] });
    slow.delays.onOperation({ key: "kv/a", kind: "change", tookMs: 400 });
    expect(lines).toEqual([expect.objectContaining({ waitingMs: 400, last: "n3" })]);
    expect(lines[0]).not.toHaveProperty("acceptMs");
  });

  it("reports a slow local fsync during the operation", () => {
    const { slow, lines } = setUp();
    vi.advanceTimersByTime(500);
    slow.recordSync(290);
    slow.delays.onStep({ key: "kv/a", step: "accept", tookMs: 310, last: storeIdOf("n1"), silent: [storeIdOf("n2")] });
    slow.delays.onOperation({ key: "kv/a", kind: "change", tookMs: 310 });
    expect(lines).toEqual([expect.objectContaining({ syncMs: 290, msg: expect.stringContaining("fsync took 290") })]);
  });

  it("logs the first slow operation and one summary per minute, and nothing once operations are fast", () => {
    const { lines, operate: simulateOperation } = setUp();
    for (let count = 0; count < 100; count++) {
      simulateOperation(`kv/${count}`, 0, {
        step: "accept",
        tookMs: count === 50 ? 900 : 400,
        last: storeIdOf("n2"),
        silent: [],
      });
    }
    expect(lines).toHaveLength(1);
    vi.advanceTimersByTime(60_000);
    expect(lines.map(({ msg }) => msg)).toEqual([
      expect.stringMatching(/^slow operation: "kv\/0" took 400 ms/),
      expect.stringMatching(
        /^slow operation: 99 more took over 300 ms in the last minute; the slowest: "kv\/50" took 900 ms/,
      ),
    ]);
    vi.advanceTimersByTime(600_000);
    expect(lines).toHaveLength(2);
    simulateOperation("kv/a", 300);
    expect(lines).toHaveLength(3);
  });

  it("ignores readiness probes, and operations and fsyncs below the threshold", () => {
    const { slow, lines, operate: simulateOperation } = setUp();
    simulateOperation("probe/ready", 5_000);
    simulateOperation("kv/a", 299);
    slow.recordSync(299);
    expect(lines).toEqual([]);
    slow.recordSync(300);
    expect(lines).toEqual([expect.objectContaining({ syncMs: 300, msg: "slow disk: an fsync took 300 ms" })]);
  });
});
