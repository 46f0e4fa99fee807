import { type Configuration, type ConfigurationId, formed, withCut } from "@quorate/membership";
import type { NodeId } from "@quorate/membership";
import type { StoreId } from "@quorate/synod";
import { expect, it } from "vitest";
import { createManualClock } from "../test-support/manual-clock.test-support.ts";
import { SnapshotGate } from "../rounds/cut-gate.ts";
import { Gatekeeper, type GatekeeperOptions } from "./gatekeeper.ts";

const [a, b] = ["a", "b"].map((name) => ({ node: name as NodeId, store: name as StoreId, address: name })) as [
  { readonly node: NodeId; readonly store: StoreId; readonly address: string },
  { readonly node: NodeId; readonly store: StoreId; readonly address: string },
];

it("the write barrier bounds its outstanding requests while isolated after a snapshot, and cancels them on stop", async () => {
  const clock = createManualClock();
  const first = formed(a, "c1" as ConfigurationId);
  const configuration: Configuration = withCut(
    { ...first, members: [a, b], joined: [1, 1] },
    [a.store, b.store],
    "c2" as ConfigurationId,
  );
  const kept = new Set<object>();
  const inForce = {
    adopted: { configuration, ballot: { epoch: 1, counter: 1, proposer: "p" } },
    configuration,
    gate: new SnapshotGate(configuration, a.store, clock),
    onAdopted: () => () => undefined,
    context: () => ({ cluster: "x", epoch: configuration.epoch, configuration: configuration.id }),
    memberOf: () => b,
  } as unknown as GatekeeperOptions["inForce"];
  let decisions = 0;
  const gatekeeper = new Gatekeeper({
    self: a.store,
    inForce,
    exchange: {
      request: () => {
        const question = {};
        kept.add(question);
        return () => void kept.delete(question);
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
  const soon = kept.size;
  expect(soon).toBeGreaterThan(10);
  await clock.advance(100_000);
  expect(kept.size).toBe(soon);
  const before = decisions;
  expect(before).toBeGreaterThan(100);
  gatekeeper.stop();
  expect(kept.size).toBe(0);
  await clock.advance(10_000);
  expect(decisions).toBe(before);
});
