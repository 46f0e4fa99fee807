import { describe, expect, it } from "vitest";
import { createStatistics } from "./statistics.ts";

describe("Statistics", () => {
  it("counts operations and failures in the phase they end in", () => {
    const statistics = createStatistics();
    statistics.beginPhase("one", 0);
    statistics.addClient("a", 0);
    statistics.acknowledge("a", 10);
    statistics.recordFailure("unknown");
    statistics.beginPhase("two", 20);
    statistics.acknowledge("a", 30);
    statistics.acknowledge("a", 31);
    statistics.recordFailure("not-applied");
    statistics.endPhase(40);
    expect(statistics.phases()).toMatchObject([
      { name: "one", startedAtMs: 0, endedAtMs: 20, operations: 1, unknown: 1, notApplied: 0 },
      {
        name: "two",
        startedAtMs: 20,
        endedAtMs: 40,
        operations: 2,
        unknown: 0,
        notApplied: 1,
        operationsByClient: { a: 2 },
      },
    ]);
  });

  it("reports the longest stall of a single client, even while other clients make progress", () => {
    const statistics = createStatistics();
    statistics.beginPhase("one", 0);
    statistics.addClient("slow", 0);
    statistics.addClient("quick", 0);
    for (let atMs = 10; atMs <= 500; atMs += 10) statistics.acknowledge("quick", atMs);
    statistics.acknowledge("slow", 500);
    expect(statistics.phases()).toMatchObject([{ longestPauseMs: 500, longestPauseClient: "slow" }]);
  });

  it("counts a client's stall in every phase that it overlaps, and in no other", () => {
    const statistics = createStatistics();
    statistics.beginPhase("before", 0);
    statistics.addClient("a", 0);
    statistics.acknowledge("a", 10);
    statistics.acknowledge("a", 20);
    statistics.beginPhase("stall begins", 20);
    statistics.beginPhase("within", 30);
    statistics.beginPhase("stall ends", 40);
    statistics.acknowledge("a", 120);
    statistics.beginPhase("after", 120);
    statistics.acknowledge("a", 125);
    expect(statistics.phases().map(({ longestPauseMs }) => longestPauseMs)).toEqual([10, 100, 100, 100, 5]);
  });

  it("counts the time since a client's last acknowledgement as a stall when the client is removed", () => {
    const statistics = createStatistics();
    statistics.beginPhase("one", 0);
    statistics.addClient("a", 0);
    statistics.acknowledge("a", 10);
    statistics.removeClient("a", 1_000);
    statistics.endPhase(1_000);
    expect(statistics.phases()).toMatchObject([{ longestPauseMs: 990, operations: 1 }]);
  });
});
