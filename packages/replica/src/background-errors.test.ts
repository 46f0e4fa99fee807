import { expect, it, onTestFinished, vi } from "vitest";
import { notAppliedError } from "./api/error.ts";
import { startVirtualCluster } from "./test-support/virtual-cluster.test-support.ts";
import { ProposalAttempt } from "./transactions/proposal-attempt.ts";

it.each([
  ["reports a failed assertion", new Error("assertion failed"), ["assertion failed"]],
  ["ignores an operation error", notAppliedError("NO_QUORUM", "no quorum"), []],
])("the cleanup after a transaction %s, and the replica continues", async (_, error, reported) => {
  const cluster = await startVirtualCluster(["a"], 1);
  const finish = vi.spyOn(ProposalAttempt.prototype, "finish").mockRejectedValueOnce(error);
  onTestFinished(() => {
    finish.mockRestore();
    return cluster.close();
  });
  const a = cluster.node("a");
  const writes = new Map([["x", Uint8Array.of(1)]]);
  await a.replica.transact(["x", "y"], () => ({ writes, output: undefined }), Infinity);
  await cluster.put(a, "z", "1");
  expect(finish).toHaveBeenCalledOnce();
  expect(a.events.flatMap((event) => (event.kind === "error" ? event.error.message : []))).toEqual(reported);
});
