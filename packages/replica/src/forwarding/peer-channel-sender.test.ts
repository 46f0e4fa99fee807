import { describe, expect, it } from "vitest";
import { createManualClock } from "../test-support/manual-clock.test-support.ts";
import { PeerChannelSender, type PeerChannelSenderOptions } from "./peer-channel-sender.ts";

type StoreId = PeerChannelSenderOptions["self"];

/** Sends one request with a 100 ms timeout to a coordinator that never responds, and waits for the request to end. */
async function timeOut() {
  const clock = createManualClock();
  const store = "coordinator" as StoreId;
  const seen = { heardAtMs: undefined as number | undefined, gone: [] as StoreId[] };
  const sender = new PeerChannelSender({
    clock,
    phaseMs: () => 0,
    exchange: { forward: () => () => {}, tell: () => {}, lastAttempt: 0 },
    inForce: { configuration: { kind: "stable", members: [{ store }] }, context: () => ({}) },
    peers: {
      processOf: () => "process",
      understands: () => true,
      distanceOf: () => 0,
      heardAtMs: () => seen.heardAtMs,
      gone: (gone: StoreId) => seen.gone.push(gone),
    },
  } as unknown as PeerChannelSenderOptions);
  const response = sender.send(store, new Uint8Array(), clock.now() + 100);
  expect(sender.pending).toBe(1);
  await clock.advance(60);
  expect(await response).toBeUndefined();
  return { clock, store, seen };
}

describe("a coordinator whose request timed out before the failure timeout", () => {
  it("is considered failed if it remains unresponsive", async () => {
    const { clock, store, seen } = await timeOut();
    await clock.advance(1_000);
    expect(seen.gone).toEqual([store]);
  });

  it("is not considered failed if it responds to a probe", async () => {
    const { clock, seen } = await timeOut();
    seen.heardAtMs = clock.now();
    await clock.advance(1_000);
    expect(seen.gone).toEqual([]);
  });
});
