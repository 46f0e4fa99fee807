import type { ProposerId, StoreId } from "@quorate/synod";
import { describe, expect, it } from "vitest";
import { Peers } from "./peers.ts";

const [b, c] = ["store-b" as StoreId, "store-c" as StoreId];
const process = "process-b" as ProposerId;

function peersWithB(): Peers {
  const peers = new Peers();
  peers.recordFrame(b, process, 0);
  return peers;
}

describe("Peers", () => {
  it("maps a process id to its store according to the last frame from that store", () => {
    const peers = peersWithB();
    expect(peers.storeOf(process)).toBe(b);
    peers.recordFrame(b, "process-b-again" as ProposerId, 5);
    expect(peers.storeOf(process)).toBeUndefined();
    expect(peers.storeOf("process-b-again" as ProposerId)).toBe(b);
    expect(peers.lastFrameAtMs(b)).toBe(5);
    expect(peers.lastFrameAtMs(c)).toBeUndefined();
  });

  it("knows the local store, and another one from its first frame", () => {
    const peers = new Peers(c);
    expect([peers.isKnown(b), peers.isKnown(c)]).toEqual([false, true]);
    peers.recordFrame(b, process, 0);
    expect(peers.isKnown(b)).toBe(true);
  });

  it("reports the minimum round-trip time of the last two windows", () => {
    const peers = peersWithB();
    expect(peers.roundTripMsOf(b)).toBeUndefined();
    const recordRoundTrip = (askedAtMs: number, atMs: number) => {
      peers.recordFrame(b, process, atMs);
      peers.recordResponse(b, 1, askedAtMs);
    };
    recordRoundTrip(0, 8);
    recordRoundTrip(10, 13);
    recordRoundTrip(20, 40);
    expect(peers.roundTripMsOf(b)).toBe(3);
    recordRoundTrip(40_000, 40_009);
    expect(peers.roundTripMsOf(b)).toBe(3);
    recordRoundTrip(80_000, 80_007);
    expect(peers.roundTripMsOf(b)).toBe(7);
    peers.recordResponse(b, 1, undefined);
    expect(peers.roundTripMsOf(b)).toBe(7);
  });

  it("keeps a peer marked unresponsive until it responds to a later request", () => {
    const peers = peersWithB();
    peers.markUnresponsive(b, 10);
    peers.markUnresponsive(b, 20);
    peers.recordResponse(b, 10, 0);
    expect(peers.isUnresponsive(b)).toBe(true);
    peers.recordResponse(b, 11, 0);
    expect(peers.isUnresponsive(b)).toBe(false);
  });

  it("tracks the minimum and the moving average of the forwarding latency", () => {
    const peers = peersWithB();
    peers.recordForwardLatency(b, 0, 10);
    peers.recordForwardLatency(b, 100, 120);
    expect(peers.forwardLatencyOf(b)).toEqual({ leastMs: 10, typicalMs: 12 });
    expect(peers.forwardLatencyOf(c)).toEqual({ leastMs: undefined, typicalMs: undefined });
  });

  it("bounds the number of tracked stores", () => {
    const peers = peersWithB();
    for (let index = 0; index < 1_000; index++) peers.recordFrame(`s${index}` as StoreId, `p${index}` as ProposerId, 0);
    expect(peers.storeOf("p999" as ProposerId)).toBe("s999");
    expect(peers.storeOf("p1" as ProposerId)).toBeUndefined();
  });
});

it.each([
  ["an earlier batch", process, 9, true],
  ["the same batch", process, 10, false],
  ["no batch, as before its first vote", process, 0, true],
  ["no batch, from an earlier process", "earlier", 0, true],
  ["no batch, after a restart", "later", 0, false],
])("R55: a full store then reports space with %s", (_, sender, durable, isFull) => {
  const peers = new Peers();
  for (const each of ["earlier" as ProposerId, process]) peers.recordFrame(b, each, 0);
  peers.setHasSpace(b, false, 10);
  peers.recordFrame(b, sender as ProposerId, 0);
  peers.setHasSpace(b, true, durable);
  expect(peers.isFull(b)).toBe(isFull);
});
