import type { TransportEvent } from "@quorate/transport-grpc";
import { outdatedPeerAdvice } from "@quorate/transport-grpc/internal";
import { pino } from "pino";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { MemoryReplica, stableConfigurationOf } from "@quorate/services/testing/memory-node.test-support";
import { PeerMonitor } from "./peer-monitor.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

it("PeerMonitor logs one line when a member becomes unreachable and one when it returns, and ignores flapping", () => {
  const replica = new MemoryReplica();
  replica.overrides.configuration = stableConfigurationOf(["n1", "n2"]);
  const log = pino({ level: "silent" });
  const messages: unknown[] = [];
  vi.spyOn(log, "info").mockImplementation((...args) => void messages.push(args[1]));
  const watch = new PeerMonitor(() => replica.status(), log);
  const [[address] = [""]] = watch.peerStates(replica.status());
  const emitEvent = (kind: "peer-up" | "peer-down"): void =>
    watch.observe({ kind, direction: "outgoing", address, reason: "gone", hello: {} } as unknown as TransportEvent);
  const flapConnection = (): void => {
    for (let times = 0; times < 10; times++) {
      emitEvent("peer-down");
      vi.advanceTimersByTime(100);
      emitEvent("peer-up");
      vi.advanceTimersByTime(100);
    }
  };
  flapConnection();
  vi.advanceTimersByTime(5_000);
  expect(messages).toEqual([]);
  emitEvent("peer-down");
  vi.advanceTimersByTime(5_000);
  expect(messages).toEqual(["member n2 is unreachable"]);
  flapConnection();
  vi.advanceTimersByTime(5_000);
  expect(messages).toEqual(["member n2 is unreachable", "member n2 is reachable again"]);
  emitEvent("peer-down");
  replica.overrides.configuration = stableConfigurationOf(["n1"]);
  vi.advanceTimersByTime(5_000);
  expect(messages).toHaveLength(2);
});

it("PeerMonitor logs a rejected caller once, and reports an outdated peer until its stream changes", () => {
  const log = pino({ level: "silent" });
  const warn = vi.spyOn(log, "warn");
  const monitor = new PeerMonitor(() => undefined, log);
  const reason = `n2 is outdated; ${outdatedPeerAdvice}`;
  for (const address of ["host:1", "host:2"])
    monitor.observe({ kind: "refused", direction: "incoming", address, reason });
  expect(warn).toHaveBeenCalledOnce();
  const link = { direction: "outgoing", address: "http://n2" } as const;
  monitor.observe({ kind: "refused", ...link, reason });
  expect(monitor.incompatibilityAt(link.address)).toBe(reason);
  monitor.observe({ kind: "peer-down", ...link, reason: "connection refused" });
  expect(monitor.incompatibilityAt(link.address)).toBeUndefined();
});
