import type { TransportEvent } from "@quorate/transport-grpc";
import { pino } from "pino";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { MemoryReplica, stableConfigurationOf } from "@quorate/services/testing/memory-node.test-support";
import { PeerWatch } from "./peers.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

it("PeerMonitor logs one line when a member becomes unreachable and one when it returns, and ignores flapping", () => {
  const replica = new MemoryReplica();
  replica.overrides.configuration = stableConfigurationOf(["n1", "n2"]);
  const log = pino({ level: "silent" });
  const said: unknown[] = [];
  vi.spyOn(log, "info").mockImplementation((...words) => void said.push(words[1]));
  const watch = new PeerWatch(() => replica.status(), log);
  const [[address] = [""]] = watch.among(replica.status());
  const see = (kind: "peer-up" | "peer-down"): void =>
    watch.observe({ kind, direction: "outgoing", address, reason: "gone", hello: {} } as unknown as TransportEvent);
  const flap = (): void => {
    for (let times = 0; times < 10; times++) {
      see("peer-down");
      vi.advanceTimersByTime(100);
      see("peer-up");
      vi.advanceTimersByTime(100);
    }
  };
  flap();
  vi.advanceTimersByTime(5_000);
  expect(said).toEqual([]);
  see("peer-down");
  vi.advanceTimersByTime(5_000);
  expect(said).toEqual(["member n2 is unreachable"]);
  flap();
  vi.advanceTimersByTime(5_000);
  expect(said).toEqual(["member n2 is unreachable", "member n2 is reachable again"]);
  see("peer-down");
  replica.overrides.configuration = stableConfigurationOf(["n1"]);
  vi.advanceTimersByTime(5_000);
  expect(said).toHaveLength(2);
});
