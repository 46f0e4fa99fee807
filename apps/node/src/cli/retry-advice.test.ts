import { QuorateError } from "@quorate/client";
import { unknownOutcomeAdvice } from "@quorate/primitives";
import { expect, it } from "vitest";
import { runCli } from "./fake-cluster.test-support.ts";

function fail(): never {
  const facts = { reason: "OUTCOME_UNKNOWN", outcome: "unknown", retryable: false, code: 2, metadata: {} } as const;
  throw new QuorateError(`no response; ${unknownOutcomeAdvice}`, facts);
}

it.each([
  [["put", "k", "v"], true],
  [["cas", "k", "r1", "v"], true],
  [["lock", "job"], false],
  [["lease", "grant", "10s"], false],
])("%j advises an idempotency key only if it accepts one", async (argv, isAdvised) => {
  const client = { put: fail, compareAndSet: fail, lock: fail, leases: { grant: fail }, close: () => {} };
  const { stderr } = await runCli(argv, { connect: () => client as never });
  expect(stderr).toContain("may have been applied");
  expect(stderr.includes("idempotency key")).toBe(isAdvised);
});
