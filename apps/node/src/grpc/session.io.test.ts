import { type ClientDuplexStream, Server, type ServiceError as GrpcError, credentials, status } from "@grpc/grpc-js";
import { eventually } from "@quorate/harness/wait";
import { defineMachine } from "@quorate/machine";
import {
  type SessionRequest,
  type SessionRequests,
  type SessionResponseReceived,
  type SessionResponsesReceived,
  clients,
  operateMethod,
} from "@quorate/protos/contract";
import { OperationError } from "@quorate/replica";
import { realClock } from "@quorate/services/testing/platform.test-support";
import { afterEach, describe, expect, it } from "vitest";
import { MemoryReplica, initialStatus, memoryNode } from "@quorate/services/testing/memory-node.test-support";
import { RpcServer } from "@quorate/services/api/rpc/server";
import { addMethods } from "./adapter.ts";
import type { RequestContext } from "@quorate/services/assembly/services";
import { planWith } from "@quorate/services/store/admission/gate.test-support";
import { ServiceError } from "@quorate/services/store/base/error";
import { bindFreePort } from "./server.test-support.ts";

/** The lane holds more requests than a session starts. */
const memory = planWith({ keys: 128 * 2 ** 20 });

const cleanups: (() => void)[] = [];
afterEach(() => {
  for (const cleanup of cleanups.splice(0)) cleanup();
});

/** A session client that uses the generated codec, as any gRPC library would. */
class SessionClient {
  readonly stream: ClientDuplexStream<SessionRequests, SessionResponsesReceived>;
  readonly messages: SessionResponsesReceived[] = [];
  readonly ended: Promise<GrpcError | undefined>;

  constructor(stream: ClientDuplexStream<SessionRequests, SessionResponsesReceived>) {
    this.stream = stream;
    stream.on("data", (message: SessionResponsesReceived) => this.messages.push(message));
    this.ended = new Promise((resolve) => {
      stream.on("error", resolve);
      stream.on("end", () => resolve(undefined));
    });
  }

  send(...requests: SessionRequest[]): void {
    this.stream.write({ requests });
  }

  get responses(): SessionResponseReceived[] {
    return this.messages.flatMap(({ responses }) => responses);
  }

  /** Waits until `count` responses have arrived in total. */
  async waitForResponses(count: number): Promise<Map<string, SessionResponseReceived>> {
    await eventually(() => expect(this.responses.length).toBe(count));
    return new Map(this.responses.map((response) => [response.id, response]));
  }
}

async function startServer(node: RequestContext) {
  const server = new Server({ "grpc.max_receive_message_length": 4 * 1024 * 1024 });
  const sessions = new RpcServer(node);
  addMethods(server, sessions);
  const port = await bindFreePort(server);
  const client = new clients.Session(`127.0.0.1:${port}`, credentials.createInsecure());
  cleanups.push(() => {
    client.close();
    server.forceShutdown();
  });
  /** Completes a request on another session, which gives the node time to process pending work. */
  const waitForRoundTrip = async (): Promise<void> => {
    const other = new SessionClient(client.operate());
    // A poll does not wait for other requests.
    other.send({ id: 0, pollEffects: { machine: "absent" } });
    await other.waitForResponses(1);
    other.stream.cancel();
  };
  return { sessions, client, roundTrip: waitForRoundTrip, caller: new SessionClient(client.operate()) };
}

function putRequest(id: number, key = `k${id}`): SessionRequest {
  return { id, put: { key, value: Buffer.from(`v${id}`) } };
}

/** Blocks the replica's operations until `release` is called. */
function blockOperations(replica: MemoryReplica): { started: number; release(): void } {
  const { promise: gate, resolve: release } = Promise.withResolvers<void>();
  const blocked = { started: 0, release };
  const change = replica.change.bind(replica);
  replica.change = async (...rest: Parameters<typeof change>) => {
    blocked.started++;
    await gate;
    return change(...rest) as never;
  };
  return blocked;
}

const counter = defineMachine({
  name: "counter",
  initial: { count: 0 },
  transitions: {
    add: {
      apply: ({ count }) => {
        if (count === 1) throw new Error("that is enough");
        return { state: { count: count + 1 }, output: count + 1 };
      },
    },
  },
});

describe("a gRPC session stream", () => {
  it("responds to every kind of operation with its request ID, and identifies the node in the first header", async () => {
    const { caller } = await startServer(
      memoryNode(new MemoryReplica(), { machines: new Map([["counter", counter]]) }),
    );
    caller.send(putRequest(1, "a"));
    const revision = (await caller.waitForResponses(1)).get("1")?.put?.revision ?? "";
    expect(revision).not.toBe("");
    caller.send({ id: 2, get: { key: "a" } });
    await caller.waitForResponses(2);
    caller.send(
      { id: 3, get: { key: "none" } },
      { id: 4, compareAndSet: { key: "b", absent: {}, value: Buffer.from("new") } },
      { id: 5, compareAndSet: { key: "a", revision, value: Buffer.from("next") } },
      { id: 6, delete: { key: "none" } },
      { id: 7, execute: { machine: "counter", id: "c", transition: "add" } },
      { id: 8, readState: { machine: "counter", id: "other" } },
      { id: 9, deleteState: { machine: "counter", id: "other" } },
    );
    const answers = await caller.waitForResponses(9);
    expect(caller.messages[0]?.header).toEqual({ clusterId: initialStatus.cluster, member: "n1", epoch: "1" });
    expect(answers.get("1")).toMatchObject({ result: "put", put: { revision, version: "1", created: true } });
    expect(answers.get("2")?.get).toMatchObject({ value: Buffer.from("v1"), revision, version: "1" });
    expect(answers.get("3")?.get).toMatchObject({ revision: "", version: "0" });
    expect(answers.get("3")?.get?.value).toBeUndefined();
    expect(answers.get("4")?.compareAndSet).toMatchObject({ version: "1" });
    expect(answers.get("5")?.compareAndSet).toMatchObject({ version: "2" });
    expect(answers.get("6")?.delete).toMatchObject({ deleted: "0" });
    expect(answers.get("7")?.execute).toMatchObject({ outputJson: "1", version: "1" });
    expect(answers.get("8")?.readState).toMatchObject({ stateJson: '{"count":0}', revision: "", version: "0" });
    expect(answers.get("9")?.deleteState).toMatchObject({ deleted: "0" });
  });

  it("returns the same error for a failed operation as a unary call would, and stays open", async () => {
    const replica = new MemoryReplica();
    const { caller } = await startServer(memoryNode(replica, { machines: new Map([["counter", counter]]) }));
    const add = { machine: "counter", id: "c", transition: "add" };
    caller.send(putRequest(1, "a"), { id: 2, execute: add });
    await caller.waitForResponses(2);
    caller.send(
      { id: 3, compareAndSet: { key: "a", absent: {}, value: Buffer.of() } },
      { id: 4, compareAndSet: { key: "a", value: Buffer.of() } },
      { id: 5, delete: { key: "a", ifRevision: "other" } },
      { id: 6, get: { key: "" } },
      { id: 7, put: { key: "a", value: Buffer.alloc(1025) } },
      { id: 8, execute: { machine: "none", id: "c", transition: "add" } },
      { id: 9, execute: { machine: "counter", id: "c", transition: "none" } },
      { id: 10, execute: { ...add, inputJson: "{" } },
      { id: 11, execute: add },
      { id: 12 },
    );
    const answers = await caller.waitForResponses(12);
    const errors = [3, 4, 5, 6, 7, 8, 9, 10, 11, 12].map((id) => answers.get(String(id))?.error);
    expect(errors.map((error) => [error?.reason, error?.code, error?.outcome])).toEqual([
      ["KEY_EXISTS", status.ALREADY_EXISTS, "not-applied"],
      ["INVALID_ARGUMENT", status.INVALID_ARGUMENT, "not-applied"],
      ["REVISION_MISMATCH", status.FAILED_PRECONDITION, "not-applied"],
      ["INVALID_ARGUMENT", status.INVALID_ARGUMENT, "not-applied"],
      ["VALUE_TOO_LARGE", status.INVALID_ARGUMENT, "not-applied"],
      ["UNKNOWN_MACHINE", status.NOT_FOUND, "not-applied"],
      ["UNKNOWN_TRANSITION", status.NOT_FOUND, "not-applied"],
      ["INVALID_ARGUMENT", status.INVALID_ARGUMENT, "not-applied"],
      ["REJECTED_BY_TRANSITION", status.FAILED_PRECONDITION, "not-applied"],
      ["INVALID_ARGUMENT", status.INVALID_ARGUMENT, "not-applied"],
    ]);
    expect(errors[0]).toMatchObject({
      metadata: { currentRevision: answers.get("1")?.put?.revision },
      message: expect.stringContaining('"a"'),
    });
    replica.failure = new OperationError("OUTCOME_UNKNOWN", "unknown", "no quorum accepted");
    caller.send(putRequest(13));
    const last = (await caller.waitForResponses(13)).get("13");
    expect(last?.error).toMatchObject({ reason: "OUTCOME_UNKNOWN", code: status.UNKNOWN, outcome: "unknown" });
  });

  it("fails only the request that cannot be decoded, and echoes its id", async () => {
    const { caller } = await startServer(memoryNode(new MemoryReplica()));
    const huge = "18446744073709551615";
    const get = { key: "k" };
    caller.send(
      putRequest(1),
      { id: 2, txn: { compare: [{ key: "k", version: huge }] } },
      { id: 3, write: { key: "k", ttlMs: huge } },
      { id: 4, txn: { success: Array.from({ length: 5_000 }, () => ({ get })) } },
      { id: huge, get },
      putRequest(5),
    );
    caller.send(putRequest(6));
    const answers = await caller.waitForResponses(7);
    const error = { reason: "INVALID_ARGUMENT", outcome: "not-applied" };
    for (const id of ["2", "3", "4", huge]) expect(answers.get(id)).toMatchObject({ error });
    for (const id of ["1", "5", "6"]) expect(answers.get(id)).toMatchObject({ put: { created: true } });
  });

  it("completes earlier requests, then fails with INVALID_ARGUMENT without running any part of a malformed message", async () => {
    const replica = new MemoryReplica();
    const blocked = blockOperations(replica);
    const { client } = await startServer(memoryNode(replica));
    const stream = client.makeBidiStreamRequest(
      operateMethod.path,
      (bytes: Buffer) => bytes,
      operateMethod.responseDeserialize,
    );
    const answers: Buffer[] = [];
    stream.on("data", (message: Buffer) => answers.push(message));
    const ended = new Promise<GrpcError>((resolve) => stream.on("error", resolve));
    const validMessage = Buffer.from([0x0a, 0x07, 0x08, 0x01, 0x22, 0x03, 0x0a, 0x01, 0x61]);
    stream.write(validMessage);
    // The second message begins with a valid request.
    stream.write(Buffer.concat([validMessage, Buffer.of(0x0a, 0x7f)]));
    await eventually(() => expect(blocked.started).toBe(1));
    blocked.release();
    const error = await ended;
    expect(error).toMatchObject({ code: status.INVALID_ARGUMENT, details: expect.stringContaining("ends beyond") });
    expect(error.metadata.get("quorate-reason")).toEqual(["INVALID_ARGUMENT"]);
    expect(answers).toHaveLength(1);
    expect(blocked.started).toBe(1);
  });

  it("rejects a message above the transport's size limit", async () => {
    const { caller } = await startServer(memoryNode(new MemoryReplica()));
    caller.send({ id: 1, put: { key: "a", value: Buffer.alloc(5 * 1024 * 1024) } });
    expect(await caller.ended).toMatchObject({ code: status.RESOURCE_EXHAUSTED });
  });

  it("admits at most 4,096 operations concurrently and completes all of 10,000", async () => {
    const replica = new MemoryReplica();
    const blocked = blockOperations(replica);
    const node = memoryNode(replica, { memory });
    const { caller, roundTrip } = await startServer(node);
    for (let message = 0; message < 10; message++) {
      caller.send(...Array.from({ length: 1_000 }, (_, index) => putRequest(message * 1_000 + index)));
    }
    await eventually(() => expect(node.inFlight.count).toBe(4_096));
    caller.send({ id: 1, get: { key: "a" } });
    await roundTrip();
    expect(node.inFlight.count).toBe(4_096);
    blocked.release();
    const answers = await caller.waitForResponses(10_001);
    expect(answers.size).toBe(10_000);
    expect(caller.messages.length).toBeLessThan(1_000);
  });

  it("stops reading requests while the client does not read responses, and resumes when it does", async () => {
    const replica = new MemoryReplica();
    await replica.write("kv/large", Buffer.alloc(1024 * 1024));
    const { caller, roundTrip } = await startServer(memoryNode(replica));
    const before = replica.deadlines.length;
    caller.stream.pause();
    for (let id = 0; id < 100; id++) caller.send({ id, get: { key: "large" } });
    // The node runs enough reads to fill the 4 MiB limit, plus those that were already in flight.
    await eventually(() => expect(replica.deadlines.length - before).toBeGreaterThan(3));
    await roundTrip();
    expect(replica.deadlines.length - before).toBeLessThan(64);
    caller.stream.resume();
    const answers = await caller.waitForResponses(100);
    expect([...answers.values()].every(({ result }) => result === "get")).toBe(true);
  });

  it("buffers at most 64 MiB of responses for a client that does not read, and fails the rest with OVERLOADED", async () => {
    const replica = new MemoryReplica();
    await replica.write("kv/large", Buffer.alloc(1024 * 1024));
    const { caller } = await startServer(memoryNode(replica));
    caller.stream.pause();
    caller.send(...Array.from({ length: 100 }, (_, id) => ({ id, get: { key: "large" } })));
    await eventually(() => expect(replica.deadlines.length).toBe(100));
    caller.stream.resume();
    const answers = [...(await caller.waitForResponses(100)).values()];
    const rejected = answers.filter(({ result }) => result === "error");
    expect(rejected.length).toBeGreaterThan(20);
    expect(answers.length - rejected.length).toBeGreaterThan(20);
    expect(rejected[0]?.error).toMatchObject({ reason: "OVERLOADED", outcome: "not-applied" });
  });

  it("uses the client's timeout for an operation, capped by the node's request timeout", async () => {
    const replica = new MemoryReplica();
    const node = memoryNode(replica, { requestTimeoutMs: 2_000, clock: { ...realClock, now: () => 0 } });
    const { caller } = await startServer(node);
    caller.send({ ...putRequest(1), timeoutMs: 400 });
    await caller.waitForResponses(1);
    caller.send({ ...putRequest(2), timeoutMs: 60_000 }, putRequest(3));
    await caller.waitForResponses(3);
    const [short, ...capped] = replica.deadlines;
    expect(short).toBeGreaterThan(0);
    expect(short).toBeLessThan(400);
    expect(capped).toEqual([2_000, 2_000]);
  });

  it("returns OUTCOME_UNKNOWN if the replica misses the deadline, and ignores its late result", async () => {
    const replica = new MemoryReplica();
    const blocked = blockOperations(replica);
    const real = memoryNode(replica).clock;
    const due: (() => void)[] = [];
    let skippedMs = 0;
    const clock = {
      ...real,
      now: () => skippedMs,
      after: (_: number, task: () => void) => (due.push(task), () => {}),
    };
    const { caller } = await startServer(memoryNode(replica, { clock, requestTimeoutMs: 2_000 }));
    caller.send(putRequest(1));
    await eventually(() => expect(due.length).toBe(1));
    due.shift()?.();
    skippedMs = 10_000;
    due.shift()?.();
    const error = (await caller.waitForResponses(1)).get("1")?.error;
    expect(error).toMatchObject({ reason: "OUTCOME_UNKNOWN", outcome: "unknown" });
    blocked.release();
    caller.send({ id: 2, get: { key: "a" } });
    await caller.waitForResponses(2);
  });

  it("responds to all pending requests after the client half-closes, then ends the stream", async () => {
    const replica = new MemoryReplica();
    const blocked = blockOperations(replica);
    const { caller } = await startServer(memoryNode(replica));
    caller.send(putRequest(1), putRequest(2));
    caller.stream.end();
    await eventually(() => expect(blocked.started).toBe(2));
    blocked.release();
    expect(await caller.ended).toBeUndefined();
    expect(caller.responses).toHaveLength(2);
  });

  it("announces draining, keeps responding to requests, and ends when the client half-closes", async () => {
    const replica = new MemoryReplica();
    const blocked = blockOperations(replica);
    const node = memoryNode(replica);
    const { sessions, caller, client } = await startServer(node);
    caller.send(putRequest(1));
    await eventually(() => expect(blocked.started).toBe(1));
    let idle = false;
    void node.inFlight.idle().then(() => (idle = true));
    sessions.drain();
    await eventually(() => expect(caller.messages[0]).toMatchObject({ draining: true, responses: [] }));
    expect(idle).toBe(false);
    caller.send({ id: 2, get: { key: "a" } });
    blocked.release();
    await caller.waitForResponses(2);
    await eventually(() => expect(idle).toBe(true));
    caller.stream.end();
    expect(await caller.ended).toBeUndefined();
    // A session that opens later is also notified.
    const late = new SessionClient(client.operate());
    await eventually(() => expect(late.messages[0]?.draining).toBe(true));
    sessions.close();
    expect(await late.ended).toBeUndefined();
  });

  it("reports an unknown outcome for running operations when the server closes, and starts no more", async () => {
    const replica = new MemoryReplica();
    const blocked = blockOperations(replica);
    const node = memoryNode(replica, { memory });
    const { sessions, caller, client } = await startServer(node);
    caller.send(...Array.from({ length: 5_000 }, (_, id) => putRequest(id)));
    await eventually(() => expect(node.inFlight.count).toBe(4_096));
    sessions.close();
    expect(await caller.ended).toBeUndefined();
    expect(caller.responses).toHaveLength(4_096);
    expect(new Set(caller.responses.map(({ error }) => error?.outcome))).toEqual(new Set(["unknown"]));
    await node.inFlight.idle();
    const { started } = blocked;
    blocked.release();
    const late = new SessionClient(client.operate());
    late.send(putRequest(1));
    expect(await late.ended).toBeUndefined();
    expect(late.responses).toEqual([]);
    expect(blocked.started).toBe(started);
  });

  it("keeps counting the running operations of a cancelled client as in flight", async () => {
    const replica = new MemoryReplica();
    const blocked = blockOperations(replica);
    const node = memoryNode(replica);
    const { caller, client } = await startServer(node);
    caller.send(putRequest(1), putRequest(2));
    await eventually(() => expect(blocked.started).toBe(2));
    caller.stream.cancel();
    expect(await caller.ended).toMatchObject({ code: status.CANCELLED });
    let idle = false;
    const counted = node.inFlight.idle().then(() => (idle = true));
    const next = new SessionClient(client.operate());
    next.send({ id: 3, get: { key: "a" } });
    await next.waitForResponses(1);
    expect(idle).toBe(false);
    blocked.release();
    await counted;
  });

  it("responds with NOT_READY and no header while the node is starting", async () => {
    const replica = (): never => {
      throw new ServiceError("NOT_READY", "starting");
    };
    const { caller } = await startServer(memoryNode(new MemoryReplica(), { replica }));
    caller.send(putRequest(1));
    expect((await caller.waitForResponses(1)).get("1")?.error).toMatchObject({
      reason: "NOT_READY",
      outcome: "not-applied",
    });
    expect(caller.messages[0]?.header).toBeNull();
  });
});
