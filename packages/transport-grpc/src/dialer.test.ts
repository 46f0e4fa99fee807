import type { ProposerId, StoreId } from "@quorate/replica";
import { describe, expect, it } from "vitest";
import { Dialer, type Endpoint } from "./dialer.ts";
import type { TransportLimits } from "./options.ts";
import type { StreamEnd, PeerStream, StreamHooks } from "./peer-stream.ts";

const limits = { handshakeMs: 3_000, backoffMinMs: 50, backoffMaxMs: 3_000 } as TransportLimits;
const longestMs = 300_000;
const hello = { protocol: 3, cluster: "c1", node: "n2", store: "s2" as StoreId, process: "p2" as ProposerId };

/**
 * A peer that accepts a connection after `connectMs`, and completes the handshake `greetMs` later. It is partitioned
 * until `wholeAtMs`.
 */
interface SimulatedPeer {
  readonly connectMs: number;
  readonly greetMs: number;
  readonly wholeAtMs: number;
  /** Whether a proxy accepts connections even during the partition. */
  readonly isProxied?: boolean;
}

/** Returns the time from the start of dialing until a stream is established, or infinity if none ever is. */
function timeToConnect(
  { connectMs, greetMs, wholeAtMs, isProxied = false }: SimulatedPeer,
  probeFirst: boolean,
): number {
  const timers = new Set<{ readonly atMs: number; readonly task: () => void }>();
  let nowMs = 0;
  const after = (delayMs: number, task: () => void) => {
    const timer = { atMs: nowMs + delayMs, task };
    timers.add(timer);
    return () => void timers.delete(timer);
  };
  // TCP retransmits so late that a connection attempted during the partition is treated as lost.
  const isHealed = (): boolean => nowMs >= wholeAtMs;
  const endpoint: Endpoint = {
    open(timeoutMs, hooks: StreamHooks) {
      const cancels = [after(timeoutMs, () => stream.end({ kind: "peer-down", reason: "silence" }))];
      const stream = {
        startedAtMs: nowMs,
        hasConnected: false,
        end(end: StreamEnd) {
          for (const cancel of cancels) cancel();
          hooks.onEnded(stream as unknown as PeerStream, end);
        },
      };
      const markConnected = () => {
        stream.hasConnected = true;
      };
      if (isHealed() || isProxied) cancels.push(after(connectMs, markConnected));
      if (isHealed()) {
        const completeHandshake = () => {
          for (const cancel of cancels) cancel();
          hooks.onHandshake(stream as unknown as PeerStream, hello);
        };
        cancels.push(after(connectMs + greetMs, completeHandshake));
      }
      return stream as unknown as PeerStream;
    },
    probe({ shouldContinue, onConnected }) {
      const cancels = new Set<() => void>();
      const probeOnce = () => {
        if (!shouldContinue()) return;
        cancels.add(after(200, probeOnce));
        if (isHealed() || isProxied) cancels.add(after(connectMs, () => onConnected(connectMs)));
      };
      cancels.add(after(0, probeOnce));
      return () => {
        for (const cancel of cancels) cancel();
      };
    },
  };
  let reachedAtMs: number | undefined;
  const dialer = new Dialer(
    endpoint,
    { clock: { now: () => nowMs, after, defer: () => undefined }, random: { uint32: () => 0 }, limits },
    {
      isWanted: () => true,
      onHandshake: () => (reachedAtMs = nowMs),
      onReceived: () => undefined,
      onEnded: () => undefined,
      onAttemptFailed: () => undefined,
      onDialingChanged: () => undefined,
    },
  );
  dialer.startDialing(probeFirst);
  while (reachedAtMs === undefined) {
    const next = [...timers].toSorted((one, other) => one.atMs - other.atMs)[0];
    if (next === undefined || next.atMs > longestMs) return Number.POSITIVE_INFINITY;
    timers.delete(next);
    nowMs = next.atMs;
    next.task();
  }
  return reachedAtMs;
}

describe("Dialer", () => {
  it("eventually connects, however slow the peer's connect and handshake are", () => {
    for (const connectMs of [1, 150, 300, 2_500]) {
      for (const greetMs of [1, 999, 1_500, 2_900, 20_000]) {
        for (const probeFirst of [false, true]) {
          const endpoint = { connectMs, greetMs, wholeAtMs: 0 };
          expect(
            timeToConnect(endpoint, probeFirst),
            JSON.stringify({ ...endpoint, isDoubtful: probeFirst }),
          ).toBeLessThan(60_000);
        }
      }
    }
  });

  it("connects within 500 ms after a partition of any length heals", () => {
    for (const wholeAtMs of [0, 100, 250, 700, 3_100, 60_000]) {
      const reachedAtMs = timeToConnect({ connectMs: 5, greetMs: 20, wholeAtMs }, true);
      expect(reachedAtMs - wholeAtMs, `${wholeAtMs} ms`).toBeLessThan(500);
    }
  });

  it("connects soon after a partition heals, even if a proxy accepted connections during it", () => {
    for (const wholeAtMs of [0, 500, 3_100, 9_100, 20_000, 60_000]) {
      const reachedAtMs = timeToConnect({ connectMs: 5, greetMs: 20, wholeAtMs, isProxied: true }, true);
      expect(reachedAtMs - wholeAtMs, `${wholeAtMs} ms`).toBeLessThan(1_200);
    }
  });
});
