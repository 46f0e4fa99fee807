import { defineMachine, reject } from "@quorate/machine";
import { describe, expect, it, onTestFinished } from "vitest";
import { z } from "zod";
import { testCluster } from "./cluster.ts";

const ignore = (): void => {};
const log = { debug: ignore, info: ignore, warn: ignore, error: ignore };

const timer = defineMachine({
  name: "timer",
  initial: [] as number[],
  transitions: {
    tick: {
      input: z.number(),
      apply: (times, afterMs, { now }) => ({
        state: [...times, now],
        alarms: { next: times.length < 10 ? { afterMs, transition: "tick", input: afterMs } : null },
      }),
    },
    set: { input: z.string(), apply: (state, transition) => ({ state, alarms: { next: { afterMs: 1, transition } } }) },
    refuse: { apply: () => reject("OBSOLETE") },
    crash: {
      apply: () => {
        throw new Error("a bug");
      },
    },
  },
});

async function start() {
  const cluster = await testCluster({ machines: [timer], log });
  onTestFinished(cluster.close);
  const fireFailingAlarm = async (id: string, transition: string): Promise<void> => {
    await cluster.client.machine(timer, id).execute("set", transition);
    await cluster.advance("1s");
  };
  const listFailureIds = async (): Promise<string[]> => {
    const ids = [];
    for await (const { id } of cluster.client.failures.list()) ids.push(id);
    return ids;
  };
  return { cluster, fail: fireFailingAlarm, failed: listFailureIds };
}

it.each([250, 1_001, 2_050, 9_001])(
  "an alarm that sets itself again after %i ms drifts by less than 1%%",
  async (ms) => {
    const { cluster } = await start();
    const instance = cluster.client.machine(timer, "a");
    await instance.execute("tick", ms);
    await cluster.advance(20 * ms);
    const { state } = await instance.get();
    const periodMs = ((state[10] ?? 0) - (state[0] ?? 0)) / 10;
    expect(periodMs).toBeGreaterThanOrEqual(ms);
    expect(periodMs).toBeLessThan(1.01 * ms);
  },
);

it("alarms of different instances start in order of due time after an outage, if every node has stored them", async () => {
  // They fire in the same millisecond, so their states cannot show the order.
  const started = new Set<number>();
  const reminder = defineMachine({
    name: "reminder",
    initial: 0,
    transitions: {
      set: {
        input: z.number(),
        apply: (_, afterMs) => ({ state: afterMs, alarms: { next: { afterMs, transition: "fire" } } }),
      },
      fire: {
        apply: (state) => {
          started.add(state);
          return { state };
        },
      },
    },
  });
  const cluster = await testCluster({ machines: [reminder], log });
  onTestFinished(cluster.close);
  for (const [id, afterMs] of Object.entries({ a: 5_400, b: 5_000, c: 5_600, d: 5_200 })) {
    await cluster.client.machine(reminder, id).execute("set", afterMs);
  }
  await cluster.advance("1s");
  for (const node of cluster.nodes) cluster.crash(node);
  await cluster.advance("8s");
  for (const node of cluster.nodes) cluster.restart(node);
  await cluster.advance("15s");
  expect([...started]).toEqual([5_000, 5_200, 5_400, 5_600]);
});

describe("failure record of an alarm", () => {
  it("expires after a day if its transition called reject, also across restarts", async () => {
    const { cluster, fail: fireFailingAlarm, failed: listFailureIds } = await start();
    await fireFailingAlarm("rejected", "refuse");
    await fireFailingAlarm("thrown", "crash");
    await cluster.advance("23h");
    for (const node of cluster.nodes) cluster.restart(node);
    expect(await listFailureIds()).toEqual(["rejected", "thrown"]);
    await cluster.advance("2h");
    expect(await listFailureIds()).toEqual(["thrown"]);
  });

  it("expires a day after its last occurrence, and never if any occurrence was an unexpected error", async () => {
    const { cluster, fail: fireFailingAlarm, failed: listFailureIds } = await start();
    await fireFailingAlarm("rejected", "refuse");
    await fireFailingAlarm("mixed", "crash");
    await cluster.advance("12h");
    for (const id of ["rejected", "mixed", "mixed"]) await fireFailingAlarm(id, "refuse");
    await cluster.advance("23h");
    expect(await listFailureIds()).toEqual(["mixed", "rejected"]);
    await cluster.advance("2h");
    expect(await listFailureIds()).toEqual(["mixed"]);
  });
});
