import { type ClientRequest, request } from "node:http";
import { Client, credentials } from "@grpc/grpc-js";
import { eventually, hangMs } from "@quorate/harness/wait";
import { services } from "@quorate/protos/contract";
import { OperationError } from "@quorate/replica";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { startTestServers } from "./interfaces.test-support.ts";
import { encodeContent, parseLock } from "@quorate/services/store/leases/content";
import { grantLease, listLeases, renewLease, revokeLease } from "@quorate/services/store/leases/lease";
import { acquireLock, acquireOrLeave, readHolder, releaseLock } from "@quorate/services/store/locks/lock";
import { lockChange } from "@quorate/services/store/locks/queue";

const name = "job";
const register = `time/lock/${name}`;
const noDeadline = Number.POSITIVE_INFINITY;

async function setUp() {
  const { node, replica, http, port } = await startTestServers({});
  const url = await http.listen({ host: "127.0.0.1", port: 0 });
  const grpc = new Client(`127.0.0.1:${port}`, credentials.createInsecure());
  onTestFinished(() => grpc.close());
  const readLockQueue = () => parseLock(replica.registers.get(register)).places;
  const lockRequest = (lease: string) => ({ name, lease, by: "", value: "" });
  for (const id of ["first", "a", "b"]) await grantLease(node, { id, ttlMs: 60_000 }, noDeadline);
  await acquireLock(node, lockRequest("first"), 0);
  return {
    node,
    replica,
    places: readLockQueue,
    party: lockRequest,
    queue: () => readLockQueue().map(({ lease }) => lease),
    release: (lease: string) => releaseLock(node, lockRequest(lease)),
    overRest: (body: object) => {
      const sent = request(`${url}/v1/locks/${name}/acquire`, { method: "POST", agent: false });
      const status = new Promise((resolve) => {
        sent.on("response", (response) => resolve(response.resume().statusCode)).on("error", () => resolve("aborted"));
      });
      onTestFinished(() => void sent.destroy());
      return { sent: sent.end(JSON.stringify(body)), status };
    },
    overGrpc: (lease: string) => {
      const { path, requestSerialize, responseDeserialize } = services.Lock.Acquire;
      const acquireRequest = { ...lockRequest(lease), waitMs: 30_000 };
      const { promise: acquired, resolve } = Promise.withResolvers<boolean | undefined>();
      const call = grpc.makeUnaryRequest(path, requestSerialize, responseDeserialize, acquireRequest, (_, response) =>
        resolve(response?.acquired),
      );
      return { call, acquired };
    },
    /** A request whose connection the test controls. */
    attempt: (lease: string, waitMs: number) => {
      const [ended, state] = [new AbortController(), { isClosed: false }];
      const connection = { ended: ended.signal, isClosed: () => state.isClosed };
      const result = acquireOrLeave(node, lockRequest(lease), waitMs, connection).catch(
        ({ reason }) => reason as string,
      );
      return { result, ended, state };
    },
  };
}

describe("R16: a lock request that loses the quorum", () => {
  const connection = { ended: new AbortController().signal, isClosed: () => false };
  const noQuorum = () => Promise.reject(new OperationError("NO_QUORUM", "not-applied", "no quorum"));

  it.each([
    { api: "gRPC", when: "after", outcome: "unknown", queued: ["first", "a"] },
    { api: "REST", when: "after", outcome: "unknown", queued: ["first", "a"] },
    { api: "gRPC", when: "before", outcome: "not-applied", queued: ["first"] },
    { api: "REST", when: "before", outcome: "not-applied", queued: ["first"] },
  ])("$when it joined the queue over $api has the outcome $outcome", async ({ api, when, outcome, queued }) => {
    const { node, replica, party, queue } = await setUp();
    const change = replica.change.bind(replica);
    vi.spyOn(replica, "change")
      .mockImplementationOnce(when === "after" ? change : noQuorum)
      .mockImplementation(noQuorum);
    vi.spyOn(node.lockWaiters, "wait").mockImplementation(noQuorum);
    const request =
      api === "REST" ? acquireOrLeave(node, party("a"), hangMs, connection) : acquireLock(node, party("a"), noDeadline);
    await expect(request).rejects.toMatchObject({ reason: "NO_QUORUM", outcome });
    expect(queue()).toEqual(queued);
  });
});

describe("a REST lock waiter", () => {
  it.each([
    ["closes its connection", (sent: ClientRequest) => sent.destroy()],
    ["resets its connection", (sent: ClientRequest) => sent.socket?.resetAndDestroy()],
  ])("that %s is removed from the queue immediately", async (_, abort) => {
    const { node, queue, overRest } = await setUp();
    const waiters = [{ ttlMs: 60_000 }, { ttlMs: 60_000 }, { lease: "a" }, { lease: "b" }].map((body) =>
      overRest({ ...body, waitMs: 600_000 }),
    );
    await eventually(() => expect(queue()).toHaveLength(5));
    for (const { sent } of waiters) abort(sent);
    await node.inFlight.idle();
    expect(queue()).toEqual(["first"]);
    expect((await listLeases(node, { after: "", limit: 0 }, noDeadline)).ids).toEqual(["a", "b", "first"]);
  });

  it("that is rejected without waiting does not renew its lease", async () => {
    const { replica, overRest, queue } = await setUp();
    expect(await overRest({ lease: "a" }).status).toBe(409);
    expect(await overRest({ lease: "a", ttlMs: 5_000 }).status).toBe(400);
    expect([replica.registers.get("time/lease/a")?.version, queue()]).toEqual([1, ["first"]]);
  });
});

describe("R73: a failed lock request does not release the lock that its retry acquired", () => {
  it("if it disconnected while both were waiting with the same lease", async () => {
    const { attempt, places: lockQueue, queue, release } = await setUp();
    const dead = attempt("a", 60_000);
    await eventually(() => expect(queue()).toHaveLength(2));
    const [next, retry] = [attempt("b", 60_000), attempt("a", 60_000)];
    await eventually(() => expect(lockQueue().map(({ requests }) => requests?.length)).toEqual([1, 2, 1]));
    dead.state.isClosed = true;
    await release("first");
    expect([await dead.result, await retry.result, queue()]).toEqual(["LOCKED", 2, ["a", "b"]]);
    await release("a");
    expect(await next.result).toBe(3);
  });

  it("if it arrives after the retry, however many retries there were", async () => {
    const { attempt, queue, release } = await setUp();
    await release("first");
    expect(await attempt("a", 0).result).toBe(2);
    for (let retries = 0; retries < 20; retries++) {
      const late = attempt("a", 0);
      late.state.isClosed = true;
      expect([await late.result, queue()]).toEqual(["LOCKED", ["a"]]);
      expect(await attempt("a", 0).result).toBe(2);
    }
  });

  it("when it timed out just before its turn", async () => {
    const { attempt, places: lockQueue, release, replica, queue } = await setUp();
    const retry = attempt("a", 60_000);
    await eventually(() => expect(queue()).toHaveLength(2));
    const entry = {
      lease: "a",
      by: "",
      value: "",
      creation: "",
      bytesMax: 0,
      grant: lockQueue()[1]?.grant,
      keepsPlace: false,
    };
    await replica.change(register, lockChange(["enter", { ...entry, request: "slow" }]), noDeadline);
    await release("first");
    expect(await retry.result).toBe(2);
    await replica.change(register, lockChange(["withdraw", { ...entry, request: "slow", isFinal: true }]), noDeadline);
    expect(queue()).toEqual(["a"]);
  });

  it("if a third request with the same lease has timed out in between", async () => {
    const { attempt, places: lockQueue, release, replica, queue } = await setUp();
    const waiter = attempt("a", 60_000);
    await eventually(() => expect(queue()).toHaveLength(2));
    const entry = {
      lease: "a",
      by: "",
      value: "",
      creation: "",
      bytesMax: 0,
      grant: lockQueue()[1]?.grant,
      keepsPlace: false,
    };
    for (const request of ["short", "reset"]) {
      await replica.change(register, lockChange(["enter", { ...entry, request }]), noDeadline);
    }
    await replica.change(register, lockChange(["withdraw", { ...entry, request: "short", isFinal: true }]), noDeadline);
    await release("first");
    expect(await waiter.result).toBe(2);
    await replica.change(
      register,
      lockChange(["withdraw", { ...entry, request: "reset", isFinal: false }]),
      noDeadline,
    );
    expect(queue()).toEqual(["a"]);
  });
});

it("a lock's queue entry is removed when all its requests abort, or when the latest one times out", async () => {
  const { attempt, queue, places: lockQueue, node, party: lockRequest } = await setUp();
  const both = [attempt("a", 60_000), attempt("a", 60_000)];
  await eventually(() => expect(lockQueue()[1]?.requests).toHaveLength(2));
  for (const [index, { ended, result }] of both.toReversed().entries()) {
    ended.abort();
    expect([await result, queue().length]).toEqual(["LOCKED", 2 - index]);
  }
  // Like a request whose node crashed, this request never removes its queue entry.
  await acquireLock(node, lockRequest("a"), 0);
  expect([await attempt("a", 5).result, queue()]).toEqual(["LOCKED", ["first"]]);
});

describe("a cancelled gRPC lock acquisition", () => {
  it("is removed from the queue immediately", async () => {
    const { node, overGrpc, queue } = await setUp();
    const { call } = overGrpc("a");
    await eventually(() => expect(queue()).toHaveLength(2));
    call.cancel();
    await node.inFlight.idle();
    expect(queue()).toEqual(["first"]);
  });

  it("keeps its queue entry if a retry is waiting", async () => {
    const { node, overGrpc, queue, places: lockQueue, release } = await setUp();
    const first = overGrpc("a");
    await eventually(() => expect(queue()).toHaveLength(2));
    const retry = overGrpc("a");
    await eventually(() => expect(lockQueue()[1]?.requests).toBeUndefined());
    first.call.cancel();
    await release("first");
    expect(await retry.acquired).toBe(true);
    await node.inFlight.idle();
    expect(queue()).toEqual(["a"]);
  });
});

describe("R73: a lock whose holder's lease has ended", () => {
  it("is not revived by granting the same lease ID again", async () => {
    const { node, party: lockRequest } = await setUp();
    const regrantLease = async () => {
      await revokeLease(node, "first", noDeadline);
      await grantLease(node, { id: "first", ttlMs: 60_000 }, noDeadline);
    };
    await regrantLease();
    expect(await acquireLock(node, lockRequest("first"), 0)).toEqual({ fence: 2, ahead: 0 });
    await regrantLease();
    expect(await readHolder(node, { name, otherThan: undefined }, 0)).toMatchObject({ fence: 0 });
  });

  it("is not revived by granting the same lease ID again if its entry records no grant", async () => {
    const { node, replica, party: lockRequest } = await setUp();
    const writeRegister = (key: string, payload: Uint8Array) =>
      replica.change(key, () => ({ kind: "write", payload, output: undefined }), noDeadline);
    await writeRegister("time/lease/old", encodeContent({ ttlMs: 60_000, registers: [] }));
    await writeRegister(register, encodeContent({ fence: 7, places: [{ lease: "old", by: "", fence: 7, value: "" }] }));
    await renewLease(node, "old", noDeadline);
    expect(await acquireLock(node, lockRequest("old"), 0)).toEqual({ fence: 7, ahead: 0 });
    await revokeLease(node, "old", noDeadline);
    await grantLease(node, { id: "old", ttlMs: 60_000 }, noDeadline);
    expect(await acquireLock(node, lockRequest("old"), 0)).toEqual({ fence: 8, ahead: 0 });
  });

  it("is held by an entry that records no grant, if its lease is not strict", async () => {
    const { node, replica, release } = await setUp();
    await replica.write("time/lease/mixed", Buffer.from('{"ttlMs":60000,"registers":[],"grant":"g"}'));
    await release("first");
    await replica.write(
      register,
      encodeContent({ fence: 2, places: [{ lease: "mixed", by: "", fence: 2, value: "" }] }),
    );
    expect(await readHolder(node, { name, otherThan: undefined }, 0)).toMatchObject({ lease: "mixed" });
  });
});
