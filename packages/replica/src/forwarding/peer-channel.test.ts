import type { ProposerId } from "@quorate/synod";
import { describe, expect, it, vi } from "vitest";
import { createManualClock } from "../test-support/manual-clock.test-support.ts";
import { PeerChannelSender, type PeerChannelSenderOptions } from "./peer-channel.ts";
import { Peers } from "../peers/peers.ts";

type StoreId = PeerChannelSenderOptions["self"];

/** Sends one request with a 100 ms timeout to a coordinator that never responds, and waits for the request to end. */
async function sendUntilTimeout(roundTripMs?: number) {
  const clock = createManualClock();
  const store = "coordinator" as StoreId;
  const peers = new Peers();
  const receiveFrame = () => peers.recordFrame(store, "process" as ProposerId, clock.now());
  receiveFrame();
  vi.spyOn(peers, "roundTripMsOf").mockReturnValue(roundTripMs);
  const sender = new PeerChannelSender({
    clock,
    peers,
    roundMs: 1_000,
    latencyMs: () => 0,
    placement: { windowMs: 1_000 },
    exchange: { forward: () => () => {}, notify: () => {}, lastAttempt: 0 },
    currentConfiguration: {
      configuration: { kind: "stable", members: [{ store }] },
      context: () => ({}),
      onAdopted: () => {},
    },
  } as unknown as PeerChannelSenderOptions);
  const response = sender.send(store, new Uint8Array(), clock.now() + 100);
  expect(sender.pending).toBe(1);
  await clock.advance(60);
  expect(await response).toBeUndefined();
  return { clock, receiveFrame, isUnresponsive: () => peers.isUnresponsive(store) };
}

describe("a transaction coordinator that missed a request's short deadline", () => {
  it("is considered failed if it remains unresponsive", async () => {
    const { clock, isUnresponsive } = await sendUntilTimeout();
    await clock.advance(1_000);
    expect(isUnresponsive()).toBe(true);
  });

  it("is considered failed within a few rounds, even if a process pause inflated its round-trip time", async () => {
    const { clock, isUnresponsive } = await sendUntilTimeout(60_000);
    await clock.advance(5_000);
    expect(isUnresponsive()).toBe(true);
  });

  it("is not considered failed if it responds to a probe", async () => {
    const { clock, receiveFrame, isUnresponsive } = await sendUntilTimeout();
    receiveFrame();
    await clock.advance(1_000);
    expect(isUnresponsive()).toBe(false);
  });
});
