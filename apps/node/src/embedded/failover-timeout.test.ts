import { expect, it } from "vitest";
import { replicaLimits } from "../start/settings/limits.ts";
import { readOpenOptions } from "./options.ts";

const replicaLimitsFor = (failoverTimeoutMs?: number) =>
  replicaLimits(readOpenOptions({ name: "a", failoverTimeoutMs }).startOptions);

it("open() passes failoverTimeoutMs to the replica without changing the round timeout", () => {
  expect(replicaLimitsFor(5_000)).toMatchObject({
    roundMs: 1_000,
    failover: { timeoutMs: 5_000, returnAfterMs: 10_000 },
  });
  expect(replicaLimitsFor().failover).toBeUndefined();
});

it.each([99, 60_001])("open() rejects a failover timeout of %i ms", (ms) => {
  expect(() => replicaLimitsFor(ms)).toThrow("failoverTimeoutMs: must be between 100ms and 1m");
});
