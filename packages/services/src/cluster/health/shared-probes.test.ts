import type { Replica } from "@quorate/replica";
import { describe, expect, it, onTestFinished } from "vitest";
import { VirtualCluster } from "../../testing/virtual-cluster.test-support.ts";
import { monitorHealth } from "./monitor.ts";
import { type ProbeResult, SharedProbes } from "./shared-probes.ts";

it.each(["", "g"])(
  "seven idle members with autopilot probe each other at most twice per interval, with %j down",
  async (down) => {
    const names = ["a", "b", "c", "d", "e", "f", "g"] as const;
    const cluster = await VirtualCluster.of(names);
    const stop = new AbortController();
    onTestFinished(() => stop.abort());
    await cluster.node("a").autopilot.configure({ kind: "set" }, Infinity);
    if (down !== "") await cluster.stop(down);
    for (const name of names.filter((each) => each !== down)) {
      monitorHealth(cluster.node(name), stop.signal);
      await cluster.sleep(430);
    }
    const replica = cluster.node("a").replica();
    const [probe, probed] = [replica.probe.bind(replica), [] as string[]];
    replica.probe = (address, deadline) => {
      probed.push(address);
      return probe(address, deadline);
    };
    await cluster.sleep(6_000);
    const perSecond = probed.filter((address) => address === "g").length / 6;
    expect(perSecond).toBeGreaterThan(0.5);
    expect(perSecond).toBeLessThanOrEqual(2);
  },
);

describe("a shared probe", () => {
  const response = { store: "s" } as ProbeResult;

  function setUp() {
    const time = { nowMs: 0 };
    const sent: ((result: ProbeResult) => void)[] = [];
    const replica = { probe: () => new Promise((resolve) => sent.push(resolve)) } as unknown as Replica;
    const clock = { now: () => time.nowMs, after: () => () => {}, defer: () => {} };
    const probes = new SharedProbes({ clock, replica: () => replica });
    /** Probes a target that would now give this result. */
    const observe = (result: ProbeResult, ageMsMax: number) => {
      const pending = probes.probe("b", 1_000, ageMsMax);
      for (const resolve of sent.splice(0)) resolve(result);
      return pending;
    };
    return { time, sent, probes, observe };
  }

  it("reuses a response only up to the requested age", async () => {
    const { time, observe } = setUp();
    await observe(response, 500);
    time.nowMs = 499;
    expect(await observe(undefined, 500)).toBe(response);
    time.nowMs = 500;
    expect(await observe(undefined, 500)).toBeUndefined();
  });

  it("reuses neither a timeout nor the response before it", async () => {
    const { observe } = setUp();
    await observe(response, 500);
    expect(await observe(undefined, 0)).toBeUndefined();
    expect(await observe(undefined, 500)).toBeUndefined();
    expect(await observe(response, 500)).toBe(response);
  });

  it("is not joined by a fresh survey, and is void for one that joined before a stall", async () => {
    const { time, sent, probes } = setUp();
    void probes.probe("b", 1_000, 500);
    time.nowMs = 900;
    const results = Promise.all([probes.probe("b", 1_000, 500), probes.probe("b", 1_000, 0)]);
    time.nowMs = 1_900;
    for (const resolve of sent) resolve(undefined);
    expect(await results).toEqual(["stalled", undefined]);
  });
});
