import type { ProposerId, StoreId } from "@quorate/synod";
import { describe, expect, it } from "vitest";
import { Peers } from "./peers.ts";
import { protocolOf } from "../api/protocol.ts";

const [b, c] = ["store-b" as StoreId, "store-c" as StoreId];
const process = "process-b" as ProposerId;

function known(): Peers {
  const peers = new Peers();
  peers.heard(b, process, 0);
  return peers;
}

describe("Peers", () => {
  it("maps a process to its store according to the store's last frame", () => {
    const peers = known();
    expect(peers.storeOf(process)).toBe(b);
    peers.heard(b, "process-b-again" as ProposerId, 5);
    expect(peers.storeOf(process)).toBeUndefined();
    expect(peers.storeOf("process-b-again" as ProposerId)).toBe(b);
    expect(peers.heardAtMs(b)).toBe(5);
    expect(peers.heardAtMs(c)).toBeUndefined();
  });

  it("derives the supported message kinds from a store's last frame, and supports all for the local store", () => {
    const peers = new Peers(c);
    const understood = (store: StoreId) => [peers.understands(store, "scan"), peers.understands(store, "compare")];
    expect([understood(b), understood(c)]).toEqual([
      [false, false],
      [true, true],
    ]);
    peers.heard(b, process, 0, protocolOf("compare"));
    expect(understood(b)).toEqual([true, true]);
    peers.heard(b, "an older release" as ProposerId, 1, undefined);
    expect(understood(b)).toEqual([true, false]);
  });

  it("reports the minimum round-trip time of the last two windows", () => {
    const peers = known();
    expect(peers.distanceOf(b)).toBeUndefined();
    const answered = (askedAtMs: number, atMs: number) => {
      peers.heard(b, process, atMs);
      peers.answered(b, 1, askedAtMs);
    };
    answered(0, 8);
    answered(10, 13);
    answered(20, 40);
    expect(peers.distanceOf(b)).toBe(3);
    answered(40_000, 40_009);
    expect(peers.distanceOf(b)).toBe(3);
    answered(80_000, 80_007);
    expect(peers.distanceOf(b)).toBe(7);
    peers.answered(b, 1, undefined);
    expect(peers.distanceOf(b)).toBe(7);
  });

  it("keeps a peer marked unresponsive until it responds to a later request", () => {
    const peers = known();
    peers.gone(b, 10);
    peers.gone(b, 20);
    peers.answered(b, 10, 0);
    expect(peers.isGone(b)).toBe(true);
    peers.answered(b, 11, 0);
    expect(peers.isGone(b)).toBe(false);
  });

  it("tracks the minimum and the moving average of the forwarding latency", () => {
    const peers = known();
    peers.applied(b, 0, 10);
    peers.applied(b, 100, 120);
    expect(peers.forwardingTo(b)).toEqual({ leastMs: 10, typicalMs: 12 });
    expect(peers.forwardingTo(c)).toEqual({ leastMs: undefined, typicalMs: undefined });
  });

  it("bounds the number of tracked stores", () => {
    const peers = known();
    for (let index = 0; index < 1_000; index++) peers.heard(`s${index}` as StoreId, `p${index}` as ProposerId, 0);
    expect(peers.storeOf("p999" as ProposerId)).toBe("s999");
    expect(peers.storeOf("p1" as ProposerId)).toBeUndefined();
  });
});
