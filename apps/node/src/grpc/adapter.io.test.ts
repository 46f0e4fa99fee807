// @isolated: replaces globals
import {
  type Client,
  type ClientReadableStream,
  Metadata,
  Server,
  type ServiceError as GrpcError,
  credentials,
  status,
} from "@grpc/grpc-js";
import { type Configuration, type ConfigurationEntry, enterJoint, newestLevel } from "@quorate/membership";
import { OperationError, type Reason } from "@quorate/replica";
import {
  type ChangeProgressReceived,
  clients,
  decodeErrorDetails,
  errorDetailsKey,
  services,
} from "@quorate/protos/contract";
import { hangMs } from "@quorate/harness/wait";
import { realClock } from "@quorate/services/testing/platform.test-support";
import { afterEach, describe, expect, it, vi, onTestFinished } from "vitest";
import { type ErrorReason, ServiceError } from "@quorate/services";
import { wireStatus } from "@quorate/services/internal";
import {
  MemoryReplica,
  memoryNode,
  memberNamed,
  stableConfigurationOf,
  stubReconfigure,
} from "@quorate/services/testing/memory-node.test-support";
import { RpcServer } from "@quorate/services/api/rpc/server";
import { addMethods } from "./adapter.ts";
import type { RequestContext } from "@quorate/services/assembly/services";
import { bindFreePort } from "./server.test-support.ts";

const cleanups: (() => void)[] = [];
afterEach(() => {
  for (const cleanup of cleanups.splice(0)) cleanup();
});

type Call = (message: object, options?: { readonly deadlineMs?: number }) => Promise<Record<string, unknown>>;

/** Starts a real gRPC server for the node, and returns its unary methods as promise-returning functions. */
async function startServer(node: RequestContext) {
  const server = new Server();
  addMethods(server, new RpcServer(node));
  const port = await bindFreePort(server);
  const target = `127.0.0.1:${port}`;
  const kv = new clients.KV(target, credentials.createInsecure());
  const cluster = new clients.Cluster(target, credentials.createInsecure());
  cleanups.push(() => {
    kv.close();
    cluster.close();
    server.forceShutdown();
  });
  const unaryMethod =
    (client: Client, method: string): Call =>
    (message, { deadlineMs = hangMs } = {}) =>
      new Promise((resolve, reject) => {
        const call = (client as unknown as Record<string, (...parts: unknown[]) => void>)[method];
        call?.call(
          client,
          message,
          new Metadata(),
          { deadline: Date.now() + deadlineMs },
          (error: unknown, response: never) => (error instanceof Error ? reject(error) : resolve(response)),
        );
      });
  return {
    kv,
    cluster,
    get: unaryMethod(kv, "get"),
    put: unaryMethod(kv, "put"),
    cas: unaryMethod(kv, "compareAndSet"),
    list: unaryMethod(cluster, "memberList"),
    abort: unaryMethod(cluster, "abort"),
  };
}

async function expectGrpcError(call: Promise<unknown>): Promise<GrpcError> {
  const error = await call.then(
    () => undefined,
    (thrown: unknown) => thrown as GrpcError,
  );
  if (error === undefined) throw new Error("the call succeeded");
  return error;
}

function trailersOf({ metadata }: GrpcError): { reason: unknown; outcome: unknown } {
  return { reason: metadata.get("quorate-reason")[0], outcome: metadata.get("quorate-outcome")[0] };
}

/** The expected gRPC and HTTP status of each reason code. */
const rows: readonly (readonly [ErrorReason, status, number])[] = [
  ["NO_QUORUM", status.UNAVAILABLE, 503],
  ["NOT_READY", status.UNAVAILABLE, 503],
  ["DRAINING", status.UNAVAILABLE, 503],
  ["OUTCOME_UNKNOWN", status.UNKNOWN, 504],
  ["REVISION_MISMATCH", status.FAILED_PRECONDITION, 412],
  ["KEY_EXISTS", status.ALREADY_EXISTS, 412],
  ["INSTANCE_DELETED", status.NOT_FOUND, 410],
  ["WAIT_TIMEOUT", status.ABORTED, 408],
  ["KEY_NOT_FOUND", status.NOT_FOUND, 404],
  ["REJECTED_BY_TRANSITION", status.FAILED_PRECONDITION, 422],
  ["TRANSITION_FAILED", status.INTERNAL, 500],
  ["UNKNOWN_TRANSITION", status.NOT_FOUND, 404],
  ["UNKNOWN_MACHINE", status.NOT_FOUND, 404],
  ["MACHINE_OUTDATED", status.UNAVAILABLE, 503],
  ["LEASE_NOT_FOUND", status.NOT_FOUND, 404],
  ["LOCKED", status.ABORTED, 409],
  ["UNAUTHENTICATED", status.UNAUTHENTICATED, 401],
  ["PERMISSION_DENIED", status.PERMISSION_DENIED, 403],
  ["NO_ADMINISTRATOR", status.FAILED_PRECONDITION, 409],
  ["NAME_EXISTS", status.ALREADY_EXISTS, 409],
  ["NAME_NOT_FOUND", status.NOT_FOUND, 404],
  ["NOT_A_MEMBER", status.FAILED_PRECONDITION, 421],
  ["CLUSTER_ID_MISMATCH", status.FAILED_PRECONDITION, 421],
  ["STORE_MISMATCH", status.FAILED_PRECONDITION, 409],
  ["RECONFIG_IN_PROGRESS", status.ABORTED, 409],
  ["RANGE_CHANGED", status.ABORTED, 409],
  ["RECONFIG_ABORTED", status.FAILED_PRECONDITION, 409],
  ["EPOCH_MISMATCH", status.FAILED_PRECONDITION, 412],
  ["UNSAFE_RECONFIG", status.FAILED_PRECONDITION, 409],
  ["MEMBER_UNREACHABLE", status.FAILED_PRECONDITION, 409],
  ["MEMBER_OUTDATED", status.FAILED_PRECONDITION, 409],
  ["MEMBER_EXISTS", status.ALREADY_EXISTS, 409],
  ["MEMBER_NOT_FOUND", status.NOT_FOUND, 404],
  ["LAST_MEMBER", status.FAILED_PRECONDITION, 409],
  ["VALUE_TOO_LARGE", status.INVALID_ARGUMENT, 413],
  ["INVALID_ARGUMENT", status.INVALID_ARGUMENT, 400],
  ["OVERLOADED", status.RESOURCE_EXHAUSTED, 429],
  ["NOSPACE", status.RESOURCE_EXHAUSTED, 507],
  ["CORRUPT", status.DATA_LOSS, 500],
  ["INTERNAL", status.INTERNAL, 500],
];

describe("the mapping of reason codes to statuses", () => {
  it("covers every reason exactly once", () => {
    expect(rows.map(([reason]) => reason).toSorted()).toEqual(Object.keys(wireStatus).toSorted());
  });

  it.each(rows)("maps %s to gRPC status %d and HTTP status %d", (reason, code, http) => {
    expect(wireStatus[reason]).toMatchObject({ code, http });
  });

  it("uses UNAVAILABLE, which service meshes retry automatically, only if nothing was applied", () => {
    for (const [reason, code] of rows) {
      if (code === status.UNAVAILABLE)
        expect(["NO_QUORUM", "NOT_READY", "DRAINING", "MACHINE_OUTDATED"]).toContain(reason);
    }
  });
});

describe("gRPC error responses", () => {
  it("carry the reason and outcome in trailers and in the error details", async () => {
    const replica = new MemoryReplica();
    replica.failure = new OperationError("NOT_A_MEMBER", "not-applied", "gone", { members: "http://a:1,http://b:2" });
    const { put } = await startServer(memoryNode(replica));
    const error = await expectGrpcError(put({ key: "k", value: Buffer.from("v") }));
    expect(error).toMatchObject({ code: status.FAILED_PRECONDITION, details: "gone" });
    expect(trailersOf(error)).toEqual({ reason: "NOT_A_MEMBER", outcome: "not-applied" });
    const [details] = error.metadata.get(errorDetailsKey);
    expect(decodeErrorDetails(details as Buffer)).toEqual({
      code: status.FAILED_PRECONDITION,
      message: "gone",
      reason: "NOT_A_MEMBER",
      metadata: { members: "http://a:1,http://b:2" },
    });
  });

  it.each<[Reason, "applied" | "not-applied" | "unknown"]>([
    ["NO_QUORUM", "not-applied"],
    ["OUTCOME_UNKNOWN", "unknown"],
    ["RECONFIG_ABORTED", "not-applied"],
  ])("preserve the outcome of a %s error", async (reason, outcome) => {
    const replica = new MemoryReplica();
    replica.failure = new OperationError(reason, outcome, "no");
    const { put } = await startServer(memoryNode(replica));
    expect(trailersOf(await expectGrpcError(put({ key: "k" })))).toEqual({ reason, outcome });
  });

  it("report an unexpected exception as INTERNAL with an unknown outcome and the error ID that was logged", async () => {
    const replica = new MemoryReplica();
    replica.failure = new TypeError("secret detail");
    const node = memoryNode(replica);
    const logged = vi.spyOn(node.log, "error");
    const { put, get } = await startServer(node);
    const error = await expectGrpcError(put({ key: "k" }));
    expect(error.code).toBe(status.INTERNAL);
    expect(error.details).not.toContain("secret");
    expect(trailersOf(error)).toEqual({ reason: "INTERNAL", outcome: "unknown" });
    const details = decodeErrorDetails(error.metadata.get(errorDetailsKey)[0] as Buffer);
    const { errorId } = details?.metadata ?? {};
    expect(logged).toHaveBeenCalledWith(expect.objectContaining({ errorId, err: replica.failure }), expect.anything());
    replica.failure = undefined;
    await expect(get({ key: "k" })).resolves.toMatchObject({ revision: "" });
  });

  it.each([
    ["ends in the middle of a length prefix", [0x0a, 0xff, 0xff, 0xff, 0xff]],
    ["declares a key length of 4 GiB", [0x0a, 0xff, 0xff, 0xff, 0xff, 0x0f, 0x01]],
    ["has a key that is not UTF-8", [0x0a, 0x02, 0xff, 0xfe]],
  ])("report INVALID_ARGUMENT, without writing or closing the connection, for a message that %s", async (_, bytes) => {
    const replica = new MemoryReplica();
    const { kv, get } = await startServer(memoryNode(replica));
    const malformed = new Promise((resolve, reject) => {
      const raw = Buffer.from(bytes);
      const { path } = services.KV.Put;
      kv.makeUnaryRequest(
        path,
        (bytes: Buffer) => bytes,
        (bytes: Buffer) => bytes,
        raw,
        (error, response) => (error === null ? resolve(response) : reject(error)),
      );
    });
    const error = await expectGrpcError(malformed);
    expect(error.code).toBe(status.INVALID_ARGUMENT);
    expect(trailersOf(error)).toEqual({ reason: "INVALID_ARGUMENT", outcome: "not-applied" });
    expect(replica.registers.size).toBe(0);
    await expect(get({ key: "k" })).resolves.toMatchObject({
      header: { clusterId: replica.status().cluster, member: "n1", epoch: "1" },
    });
  });

  it.each<[string, object, ErrorReason]>([
    ["an empty key", { key: "" }, "INVALID_ARGUMENT"],
    ["a key of 1025 bytes", { key: "k".repeat(1_025) }, "INVALID_ARGUMENT"],
    ["a key of 342 three-byte letters", { key: "€".repeat(342) }, "INVALID_ARGUMENT"],
    ["a value above the limit", { key: "k", value: Buffer.alloc(1_025) }, "VALUE_TOO_LARGE"],
  ])("reject %s before calling the replica", async (_, message, reason) => {
    const replica = new MemoryReplica();
    const { put } = await startServer(memoryNode(replica));
    const error = await expectGrpcError(put(message));
    expect(error.code).toBe(status.INVALID_ARGUMENT);
    expect(trailersOf(error)).toEqual({ reason, outcome: "not-applied" });
    expect(replica.deadlines).toEqual([]);
  });

  it("report NOT_READY for a member list if the node has not joined a cluster", async () => {
    const replica = new MemoryReplica();
    replica.overrides.configuration = undefined;
    const { list } = await startServer(memoryNode(replica));
    const error = await expectGrpcError(list({}));
    expect(error).toMatchObject({ code: status.UNAVAILABLE, details: expect.stringMatching(/n1 .*cluster/) });
    expect(trailersOf(error)).toEqual({ reason: "NOT_READY", outcome: "not-applied" });
  });

  it("report NOT_READY before the store is open", async () => {
    const replica = () => {
      throw new ServiceError("NOT_READY", "n1 is starting");
    };
    const { get, list } = await startServer(memoryNode(new MemoryReplica(), { replica }));
    for (const call of [get({ key: "k" }), list({})]) {
      expect(await expectGrpcError(call)).toMatchObject({ code: status.UNAVAILABLE });
    }
  });
});

describe("the deadline of a gRPC call", () => {
  it("is the client's deadline minus a margin for sending the response", async () => {
    const replica = new MemoryReplica();
    const node = memoryNode(replica, { requestTimeoutMs: 2 * hangMs, clock: { ...realClock, now: () => 0 } });
    const { put } = await startServer(node);
    // grpc-js computes the remaining time from the wall clock.
    vi.useFakeTimers({ toFake: ["Date"] });
    onTestFinished(() => void vi.useRealTimers());
    await put({ key: "k" }, { deadlineMs: hangMs });
    expect(replica.deadlines[0]).toBeLessThanOrEqual(hangMs - 50);
    expect(replica.deadlines[0]).toBeGreaterThan(hangMs - 500);
  });

  it("is capped by the node's request timeout", async () => {
    const replica = new MemoryReplica();
    const node = memoryNode(replica, { requestTimeoutMs: hangMs });
    const { put } = await startServer(node);
    const before = node.clock.now();
    await put({ key: "k" }, { deadlineMs: 2 * hangMs });
    expect((replica.deadlines[0] ?? 0) - node.clock.now()).toBeLessThanOrEqual(hangMs);
    expect((replica.deadlines[0] ?? 0) - before).toBeGreaterThanOrEqual(hangMs);
  });

  it("fails an operation that never completes with OUTCOME_UNKNOWN", async () => {
    const replica = new MemoryReplica();
    replica.change = () => new Promise(() => {});
    const { put } = await startServer(memoryNode(replica, { requestTimeoutMs: 100 }));
    const error = await expectGrpcError(put({ key: "k" }));
    expect(error.code).toBe(status.UNKNOWN);
    expect(trailersOf(error)).toEqual({ reason: "OUTCOME_UNKNOWN", outcome: "unknown" });
  });
});

describe("a streamed membership change", () => {
  function collectProgress(stream: ClientReadableStream<ChangeProgressReceived>): Promise<readonly unknown[]> {
    const phases: unknown[] = [];
    return new Promise((resolve, reject) => {
      stream.on("data", (progress: { readonly phase: string; readonly epoch: string }) => phases.push(progress));
      stream.on("error", reject);
      stream.on("end", () => resolve(phases));
    });
  }

  it("reports its progress and ends with exactly one DONE", async () => {
    const replica = new MemoryReplica();
    stubReconfigure(replica);
    const { cluster } = await startServer(memoryNode(replica));
    await expect(collectProgress(cluster.memberAdd({ name: "n2", peerUrl: "http://n2:1" }))).resolves.toEqual([
      {
        phase: "PROBING",
        epoch: "1",
        keysDone: "0",
        keysTotal: "0",
        bytesDone: "0",
        silent: [],
        changeId: "",
        level: "0",
      },
      {
        phase: "CATCH_UP",
        epoch: "2",
        keysDone: "3",
        keysTotal: "5",
        bytesDone: "432",
        silent: [],
        changeId: "",
        level: "0",
      },
      {
        phase: "DONE",
        epoch: "3",
        keysDone: "5",
        keysTotal: "5",
        bytesDone: "432",
        silent: [],
        changeId: "",
        level: String(newestLevel),
      },
    ]);
  });

  it("reports the rate and the remaining time of the copy", async () => {
    const replica = new MemoryReplica();
    const reconfigure = stubReconfigure(replica);
    replica.reconfigure = (request, onProgress, deadline) =>
      reconfigure(request, (progress) => onProgress({ ...progress, bytesPerSecond: 0, remainingMs: 90 }), deadline);
    const { cluster } = await startServer(memoryNode(replica));
    expect(await collectProgress(cluster.memberAdd({ name: "n2", peerUrl: "http://n2:1" }))).toContainEqual(
      expect.objectContaining({ phase: "CATCH_UP", bytesPerSecond: "0", remainingMs: "90" }),
    );
  });

  it("ends with the reason code if the change is rejected", async () => {
    const { cluster } = await startServer(memoryNode(new MemoryReplica()));
    const error = await expectGrpcError(collectProgress(cluster.memberRemove({ name: "n1" })));
    expect(error.code).toBe(status.FAILED_PRECONDITION);
    expect(trailersOf(error)).toEqual({ reason: "LAST_MEMBER", outcome: "not-applied" });
  });

  it("continues after the client cancels the call", async () => {
    const replica = new MemoryReplica();
    const reconfigure = stubReconfigure(replica);
    const started = Promise.withResolvers<void>();
    const proceed = Promise.withResolvers<void>();
    const finished = Promise.withResolvers<void>();
    replica.reconfigure = async (request, onProgress, deadline) => {
      started.resolve();
      await proceed.promise;
      const entry = await reconfigure(request, onProgress, deadline);
      finished.resolve();
      return entry;
    };
    const { cluster, list } = await startServer(memoryNode(replica));
    const stream = cluster.memberAdd({ name: "n2", peerUrl: "http://n2:1" });
    const cancelled = expectGrpcError(collectProgress(stream));
    await started.promise;
    stream.cancel();
    expect((await cancelled).code).toBe(status.CANCELLED);
    proceed.resolve();
    await finished.promise;
    await expect(list({})).resolves.toMatchObject({ members: [{ name: "n1" }, { name: "n2" }] });
  });

  it("uses the client's deadline, or one day if the client sets none", async () => {
    const replica = new MemoryReplica();
    const deadlines: number[] = [];
    replica.reconfigure = (_request, _onProgress, deadline) => {
      deadlines.push(deadline);
      return Promise.reject(new OperationError("OUTCOME_UNKNOWN", "unknown", "it goes on by itself"));
    };
    const node = memoryNode(replica);
    const { cluster } = await startServer(node);
    const before = node.clock.now();
    const request = { name: "n2", peerUrl: "http://n2:1" };
    const error = await expectGrpcError(collectProgress(cluster.memberAdd(request, { deadline: Date.now() + 60_000 })));
    expect(trailersOf(error)).toEqual({ reason: "OUTCOME_UNKNOWN", outcome: "unknown" });
    await expectGrpcError(collectProgress(cluster.memberAdd(request)));
    const after = node.clock.now();
    const dayMs = 24 * 60 * 60 * 1000;
    expect(deadlines[0]).toBeGreaterThan(before);
    expect(deadlines[0]).toBeLessThan(after + 60_000);
    expect(deadlines[1]).toBeGreaterThanOrEqual(before + dayMs);
    expect(deadlines[1]).toBeLessThanOrEqual(after + dayMs);
  });

  it("rejects an expected epoch that exceeds the safe integer range", async () => {
    const { cluster } = await startServer(memoryNode(new MemoryReplica()));
    const options = { expectedEpoch: "18446744073709551615" };
    const error = await expectGrpcError(collectProgress(cluster.memberRemove({ name: "n1", options })));
    expect(trailersOf(error).reason).toBe("INVALID_ARGUMENT");
  });
});

describe("aborting a membership change", () => {
  it("returns the resulting epoch and members, even if the node's own configuration is still joint", async () => {
    const replica = new MemoryReplica();
    replica.overrides.configuration = enterJoint(
      stableConfigurationOf(["n1"], 3),
      [memberNamed("n2")],
      "c2" as Configuration["id"],
    );
    const ballot = { epoch: 4, counter: 1, proposer: "p" } as ConfigurationEntry["ballot"];
    replica.abort = async () => ({ configuration: stableConfigurationOf(["n1"], 5), ballot });
    const { abort } = await startServer(memoryNode(replica));
    expect(await abort({})).toMatchObject({ header: { epoch: "5", member: "n1" }, members: [{ name: "n1" }] });
  });
});

describe("compare-and-set", () => {
  it("rejects a request without an expected revision or `absent`", async () => {
    const { cas } = await startServer(memoryNode(new MemoryReplica()));
    for (const message of [{ key: "k" }, { key: "k", revision: "" }]) {
      expect(trailersOf(await expectGrpcError(cas(message))).reason).toBe("INVALID_ARGUMENT");
    }
  });

  it("writes if the revision matches, and otherwise returns the current revision in the error", async () => {
    const { cas, get } = await startServer(memoryNode(new MemoryReplica()));
    const { revision } = await cas({ key: "k", absent: {}, value: Buffer.from("1") });
    await expect(get({ key: "k" })).resolves.toMatchObject({ revision });
    expect(trailersOf(await expectGrpcError(cas({ key: "k", absent: {} }))).reason).toBe("KEY_EXISTS");
    const mismatch = await expectGrpcError(cas({ key: "k", revision: "r0", value: Buffer.from("2") }));
    expect(decodeErrorDetails(mismatch.metadata.get(errorDetailsKey)[0] as Buffer)?.metadata).toEqual({
      currentRevision: revision,
    });
    const next = await cas({ key: "k", revision, value: Buffer.from("2") });
    expect(next.revision).not.toBe(revision);
    await expect(get({ key: "k" })).resolves.toMatchObject({
      value: Buffer.from("2"),
      revision: next.revision,
      version: "2",
    });
  });
});
