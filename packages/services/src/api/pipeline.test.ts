import { unknownOutcomeAdvice } from "@quorate/primitives";
import { describe, expect, it, vi } from "vitest";
import { ServiceError } from "../store/base/error.ts";
import { nothing, withCaller } from "../store/auth/context.ts";
import { costOfWrite } from "../store/admission/cost.ts";
import { busyLanes, planWith } from "../store/admission/gate.test-support.ts";
import { MemoryReplica, memoryNode } from "../testing/memory-node.test-support.ts";
import type { Call, Operation } from "./operation.ts";
import { KV, write } from "./operations/kv.ts";
import { Lease } from "./operations/leases.ts";
import { Pipeline } from "./pipeline.ts";

const large = 100_000;

function setUp() {
  const node = memoryNode(new MemoryReplica(), { memory: planWith({ sending: large }) });
  const { clock } = node;
  const run = vi.fn<Operation<object, object>["run"]>(async (_, input) => input);
  const operation: Operation<object, object> = { permission: () => nothing, cost: () => costOfWrite([], large), run };
  const call = (more: Partial<Call> = {}): Call => ({
    name: "test",
    deadline: clock.now() + 60_000,
    isClosed: () => false,
    ...more,
  });
  const isMemoryFree = (): boolean => busyLanes(node).length === 0;
  return { node, pipeline: new Pipeline(node), run, operation, call, isMemoryFree };
}

describe("Pipeline", () => {
  it("does not start a call that was cancelled while it waited for memory, and releases the memory", async () => {
    const { node, pipeline, run, operation, call, isMemoryFree } = setUp();
    const onSent = node.gate.responses.open(() => {}).add(large);
    const result = pipeline.invoke(node, operation, {}, call({ isClosed: () => true }));
    onSent();
    await expect(result).rejects.toMatchObject({ reason: "OUTCOME_UNKNOWN" });
    expect([run.mock.calls, node.inFlight.count, isMemoryFree()]).toEqual([[], 0, true]);
  });

  it("does not start a call that was abandoned while the node refreshed its users", async () => {
    const { node, pipeline, run, operation, call } = setUp();
    const refresh = Promise.withResolvers<void>();
    vi.spyOn(node.access, "isOff", "get").mockReturnValueOnce(false);
    vi.spyOn(node.access, "refreshIfStale").mockReturnValueOnce(refresh.promise);
    const guarded = { ...operation, permission: () => ({ kind: "user" }) as const };
    const result = pipeline.invoke(withCaller(node, node.access.anonymous), guarded, {}, call());
    pipeline.abandon(() => true);
    await expect(result).rejects.toMatchObject({ reason: "OUTCOME_UNKNOWN", outcome: "unknown" });
    refresh.resolve();
    await new Promise<void>((resolve) => node.clock.defer(resolve));
    expect(run).not.toHaveBeenCalled();
  });

  it("turns a handler that throws synchronously into INTERNAL, and releases its memory", async () => {
    const { node, pipeline, run, operation, call, isMemoryFree } = setUp();
    run.mockImplementation(() => {
      throw new TypeError("bug");
    });
    await expect(pipeline.invoke(node, operation, {}, call())).rejects.toMatchObject({ reason: "INTERNAL" });
    expect([node.inFlight.count, isMemoryFree()]).toEqual([0, true]);
  });

  it("advises an idempotency key only for an operation that accepts one", async () => {
    const { node, pipeline, run, operation, call } = setUp();
    run.mockRejectedValue(new ServiceError("OUTCOME_UNKNOWN", `no quorum; ${unknownOutcomeAdvice}`, {}, "unknown"));
    await expect(pipeline.invoke(node, operation, {}, call())).rejects.toThrow(/apply it twice$/);
    const accepting = { ...operation, acceptsIdempotencyKey: true } as const;
    await expect(pipeline.invoke(node, accepting, {}, call())).rejects.toThrow("the same idempotency key");
  });

  const { Write, CompareAndSet, Txn, TxnOnce } = KV;
  const writes = { write, Write, CompareAndSet, Txn, TxnOnce, PutOnce: Lease.PutOnce };
  it.each(Object.entries(writes))("advises a safe retry for %s, whose request can carry one", async (_, rules) => {
    const { node, pipeline, run, operation, call } = setUp();
    run.mockRejectedValue(new ServiceError("OUTCOME_UNKNOWN", `no quorum; ${unknownOutcomeAdvice}`, {}, "unknown"));
    const stubbed = { ...rules, ...operation, lane: "keys" } as Operation<object, object>;
    await expect(pipeline.invoke(node, stubbed, {}, call())).rejects.toThrow(unknownOutcomeAdvice);
  });

  it("passes an idempotency key only to an operation that accepts one", async () => {
    const { node, pipeline, operation, call } = setUp();
    const keyed = call({ idempotencyKey: "k" });
    await expect(pipeline.invoke(node, operation, {}, keyed)).rejects.toThrow("does not support an idempotency key");
    const accepting = { ...operation, acceptsIdempotencyKey: true } as const;
    await expect(pipeline.invoke(node, accepting, {}, keyed)).resolves.toEqual({ idempotencyKey: "k" });
  });
});
