import { type Configuration, type ConfigurationId, initialConfiguration } from "@quorate/membership";
import { withSnapshot } from "@quorate/membership/internal";
import type { NodeId } from "@quorate/membership";
import type { StoreId } from "@quorate/synod";
import { expect, it } from "vitest";
import { createManualClock } from "../test-support/manual-clock.test-support.ts";
import { SnapshotGate } from "../peers/snapshot-gate.ts";
import { WriteBarrier, type WriteBarrierOptions } from "./write-barrier.ts";

const [a, b] = ["a", "b"].map((name) => ({ node: name as NodeId, store: name as StoreId, address: name })) as [
  { readonly node: NodeId; readonly store: StoreId; readonly address: string },
  { readonly node: NodeId; readonly store: StoreId; readonly address: string },
];

it("the write barrier of a node partitioned after a snapshot limits its pending requests, and cancels them on stop", async () => {
  const clock = createManualClock();
  const first = initialConfiguration(a, "c1" as ConfigurationId);
  const configuration: Configuration = withSnapshot(
    { ...first, members: [a, b], joined: [1, 1] },
    [a.store, b.store],
    "c2" as ConfigurationId,
  );
  const outstanding = new Set<object>();
  const currentConfiguration = {
    adopted: { configuration, ballot: { epoch: 1, counter: 1, proposer: "p" } },
    configuration,
    gate: new SnapshotGate(configuration, a.store, clock),
    onAdopted: () => () => undefined,
    context: () => ({ cluster: "x", epoch: configuration.epoch, configuration: configuration.id }),
    memberOf: () => b,
  } as unknown as WriteBarrierOptions["currentConfiguration"];
  let decisions = 0;
  const barrier = new WriteBarrier({
    self: a.store,
    currentConfiguration,
    exchange: {
      request: () => {
        const request = {};
        outstanding.add(request);
        return () => void outstanding.delete(request);
      },
      notify: () => undefined,
    },
    register: {
      decide: async () => {
        decisions++;
        return { kind: "undecided", detail: "nobody answers" };
      },
    },
    clock,
    random: { uint32: () => 0 },
    roundMs: 1_000,
    phaseMs: () => 1,
    newId: () => "c3" as ConfigurationId,
    narrate: () => undefined,
    onFatal: (error) => {
      throw error;
    },
  });
  await clock.advance(10_000);
  const soon = outstanding.size;
  expect(soon).toBeGreaterThan(10);
  await clock.advance(100_000);
  expect(outstanding.size).toBe(soon);
  const before = decisions;
  expect(before).toBeGreaterThan(100);
  barrier.stop();
  expect(outstanding.size).toBe(0);
  await clock.advance(10_000);
  expect(decisions).toBe(before);
});
