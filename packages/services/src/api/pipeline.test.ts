import { unknownOutcomeAdvice } from "@quorate/primitives";
import { services } from "@quorate/protos/codecs";
import { describe, expect, it, vi } from "vitest";
import { ServiceError } from "../store/base/error.ts";
import { nothing, withCaller } from "../store/auth/context.ts";
import { costOfWrite } from "../store/admission/cost.ts";
import { busyLanes, planWith } from "../store/admission/gate.test-support.ts";
import { MemoryReplica, memoryNode } from "../testing/memory-node.test-support.ts";
import type { Call, Operation } from "./operation.ts";
import { Instance } from "./operations/instances.ts";
import { KV } from "./operations/kv.ts";
import { Lease } from "./operations/leases.ts";
import { Maintenance } from "./operations/maintenance.ts";
import { Pipeline } from "./pipeline.ts";
import type { Definition } from "./rpc/proxied-rpc.ts";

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

  const tables = { KV, Lease, Instance, Maintenance };
  it.each([
    ["KV", "Write", {}, unknownOutcomeAdvice],
    ["KV", "CompareAndSet", { revision: "1" }, unknownOutcomeAdvice],
    ["KV", "Txn", {}, unknownOutcomeAdvice],
    ["KV", "TxnOnce", {}, unknownOutcomeAdvice],
    ["Lease", "PutOnce", {}, unknownOutcomeAdvice],
    ["Instance", "ReplaceState", {}, unknownOutcomeAdvice],
    ["Maintenance", "PutState", { revision: "1" }, unknownOutcomeAdvice],
    ["Lease", "Put", {}, /apply it twice$/],
    ["Instance", "Pause", {}, /apply it twice$/],
  ] as const)("advises a safe retry of %s.%s only if its request allows one", async (service, rpc, fields, advice) => {
    const { node, pipeline, run, operation, call } = setUp();
    run.mockRejectedValue(new ServiceError("OUTCOME_UNKNOWN", `no quorum; ${unknownOutcomeAdvice}`, {}, "unknown"));
    const method = Reflect.get(services[service], rpc) as Definition;
    const request = method.requestDeserialize(method.requestSerialize(fields)) as object;
    const stubbed = { ...(Reflect.get(tables[service], rpc) as object), ...operation } as Operation<object, object>;
    await expect(pipeline.invoke(node, stubbed, request, call())).rejects.toThrow(advice);
  });

  it("passes an idempotency key only to an operation that accepts one", async () => {
    const { node, pipeline, operation, call } = setUp();
    const keyed = call({ idempotencyKey: "k" });
    await expect(pipeline.invoke(node, operation, {}, keyed)).rejects.toThrow("does not support an idempotency key");
    const accepting = { ...operation, acceptsIdempotencyKey: true } as const;
    await expect(pipeline.invoke(node, accepting, {}, keyed)).resolves.toEqual({ idempotencyKey: "k" });
  });
});
