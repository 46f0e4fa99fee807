import { describe, expect, it } from "vitest";
import { type SeedCheck, runChecks } from "../checks.ts";

const hint = "if the cause is fixed, expect no violation; if only the schedule changed, pin a seed that still fails";

describe("known liveness failures", () => {
  // A voter's suspension is accepted during the faults but not adopted, because the configuration is polled every 7 s.
  // The failover drill considers the cluster healthy and crashes the other voter, which is a second failure.
  it("writes do not resume if the survivor of a pending failover crashes", async () => {
    const check: SeedCheck = { by: "simulator", seed: 47206729 };
    const detail = "no write succeeded within 6000 ms of a failure at n1: crash";
    expect(await runChecks([check]), hint).toEqual([{ check, invariant: "writes resume after one failure", detail }]);
  });

  // The newest prepare always wins, and losing a ballot earns no priority. Distant nodes therefore preempt each other's
  // transactions and recoveries until a request times out.
  it("a contended transaction starves at round trips of 300 ms", async () => {
    const checks = [50000147, 51000300].map((seed): SeedCheck => ({ by: "client-simulation", seed }));
    const invariant = "without faults, no contended transaction fails";
    const detail: unknown = expect.stringContaining(
      "with 300 ms round trips: QuorateError: no quorum answered in time",
    );
    expect(await runChecks(checks), hint).toEqual(checks.map((check) => ({ check, invariant, detail })));
  });
});
