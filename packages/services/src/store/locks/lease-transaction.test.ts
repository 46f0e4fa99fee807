import { describe, expect, it, vi } from "vitest";
import { noCredentials, toStoredToken } from "../auth/caller.ts";
import { type UsersChange, operator } from "../auth/change.ts";
import { withCaller } from "../auth/context.ts";
import { updateUsers } from "../auth/update-users.ts";
import { requestDeadline } from "../base/context.ts";
import { lockPrefix } from "../leases/content.ts";
import { grantLease, readLeaseStatus, renewLease, revokeLease } from "../leases/lease.ts";
import { type StoreNode, startRoutedStoreCluster } from "../../testing/store-nodes.test-support.ts";
import { readLock } from "./lock-register.ts";
import { acquireLock, acquireOrLeave, releaseLock } from "./lock.ts";

const roundTripMs = 80;
const ttlMs = 600_000;
const request = { name: "jobs/a", lease: "lease", by: "", value: "" };
const register = lockPrefix + request.name;
const denied = { reason: "PERMISSION_DENIED", outcome: "not-applied" };

const grant = (node: StoreNode) => grantLease(node, { id: request.lease, ttlMs }, requestDeadline(node));
const renew = (node: StoreNode) => renewLease(node, request.lease, requestDeadline(node));
const acquire = (node: StoreNode, name = request.name) => acquireLock(node, { ...request, name }, 0);

async function setUp() {
  const cluster = await startRoutedStoreCluster({ latencyMs: roundTripMs / 2 });
  const { clock, nodes } = cluster;
  /** Completes a call, and lets every store learn its result. */
  const run = async <Result>(call: Promise<Result>): Promise<Result> => {
    const result = await call;
    await clock.sleep(2 * roundTripMs);
    return result;
  };
  const roundTripsOf = (call: Promise<unknown>): Promise<number> => {
    const startedAt = clock.now();
    return run(call.then(() => Math.round((clock.now() - startedAt) / roundTripMs)));
  };
  return { cluster, clock, nodes, run, roundTripsOf };
}

/** Ann and Bob may write `jobs/`. Ann owns the lease, and has used it for another lock. */
async function setUpUsers() {
  const fixture = await setUp();
  const { clock, nodes, run } = fixture;
  const [node] = nodes;
  const update = async (...changes: readonly UsersChange[]) => {
    for (const change of changes) await run(updateUsers(node, change, operator, requestDeadline(node)));
    await clock.sleep(1_500);
  };
  await update(
    { kind: "addRole", role: "writer" },
    { kind: "grant", role: "writer", grant: { right: "write", on: "kv/jobs/", isPrefix: true } },
    ...["ann", "bob", "root"].flatMap((user): UsersChange[] => [
      { kind: "addUser", user, id: `id of ${user}` },
      { kind: "addToken", user, token: toStoredToken(user, 0) },
      { kind: "giveRole", user, role: user === "root" ? "admin" : "writer" },
    ]),
    { kind: "enable" },
  );
  const as = (user: string) =>
    withCaller(node, node.access.callerWith({ ...noCredentials, authorization: `Bearer ${user}` }));
  await run(grant(as("ann")));
  await run(acquire(as("ann"), "jobs/first"));
  return { ...fixture, update, as };
}

describe("R72: between distant voters", () => {
  it("a free lock takes one round trip, whether it is new or any node used it last", async () => {
    const { nodes, run, roundTripsOf } = await setUp();
    await run(grant(nodes[0]));
    for (const node of [nodes[0], ...nodes]) {
      expect(await roundTripsOf(acquire(node))).toBe(1);
      expect(await roundTripsOf(releaseLock(node, request))).toBe(1);
    }
  });

  it.each([false, true])(
    "tokens increase after a lock is deleted (the node believes it exists: %s)",
    async (exists) => {
      const { clock, nodes, run } = await setUp();
      const [node] = nodes;
      await run(grant(node));
      const first = await run(acquire(node));
      await run(releaseLock(node, request));
      await clock.sleep(20_000);
      expect(await run(node.replica().read(register, requestDeadline(node)))).toBeUndefined();
      vi.spyOn(node.lockMaintenance, "tracks").mockReturnValue(exists);
      expect((await run(acquire(node))).fence).toBeGreaterThan(first.fence);
    },
  );

  it("a node that missed the revocation of a lease leaves no entry for it", async () => {
    const { cluster, nodes, run } = await setUp();
    const [node, other] = nodes;
    await run(grant(node));
    cluster.route = (frame, deliver) => frame.to === node.replica().status().store || deliver();
    await run(revokeLease(other, request.lease, requestDeadline(other)));
    cluster.route = (_, deliver) => deliver();
    expect(node.leaseExpiry.leases).toBe(1);
    await expect(run(acquire(node))).rejects.toMatchObject({ reason: "LEASE_NOT_FOUND", outcome: "not-applied" });
    expect((await run(readLock(node, register))).places).toEqual([]);
  });

  it("a request without keep-alives renews the lease in the same round trip, and no other request does", async () => {
    const { clock, nodes, run, roundTripsOf } = await setUp();
    const [node] = nodes;
    const ageMs = async () =>
      ttlMs - (await run(readLeaseStatus(node, request.lease, requestDeadline(node)))).remainingMs;
    await run(grant(node));
    await clock.sleep(5_000);
    await run(acquire(node, "other"));
    expect(await ageMs()).toBeGreaterThan(5_000);
    const connection = { ended: new AbortController().signal, isClosed: () => false };
    expect(await roundTripsOf(acquireOrLeave(node, request, 0, connection))).toBe(1);
    expect(await ageMs()).toBeLessThan(5_000);
  });

  it("the renewal of a short lease does not wait while all nodes create locks", async () => {
    const { clock, nodes, run, roundTripsOf } = await setUp();
    await run(
      Promise.all(nodes.map((node) => grantLease(node, { id: node.name, ttlMs: 1_000 }, requestDeadline(node)))),
    );
    const locks = nodes.map((node) => acquireLock(node, { ...request, name: node.name, lease: node.name }, 0));
    await clock.sleep(roundTripMs / 4);
    const renewals = nodes.map((node) => renewLease(node, node.name, requestDeadline(node)));
    expect(await roundTripsOf(Promise.all(renewals))).toBe(1);
    await run(Promise.all(locks));
  });
});

describe("R27: between distant voters", () => {
  it("a user acquires a lock, renews its lease and releases the lock in one round trip each", async () => {
    const { as, roundTripsOf } = await setUpUsers();
    expect(await roundTripsOf(acquire(as("ann")))).toBe(1);
    expect(await roundTripsOf(renew(as("ann")))).toBe(1);
    expect(await roundTripsOf(releaseLock(as("ann"), request))).toBe(1);
  });

  it("the lease of another user cannot be renewed, or used to acquire or release a lock", async () => {
    const { as, run } = await setUpUsers();
    await expect(run(renew(as("bob")))).rejects.toMatchObject(denied);
    await expect(run(acquire(as("bob")))).rejects.toMatchObject(denied);
    expect((await run(readLock(as("root"), register))).places).toEqual([]);
    await run(acquire(as("ann")));
    await expect(run(releaseLock(as("bob"), request))).rejects.toMatchObject(denied);
    expect((await run(readLock(as("root"), register))).places).toHaveLength(1);
  });

  it("an administrator cannot acquire a lock that the owner of the lease may not write", async () => {
    const { as, run } = await setUpUsers();
    await expect(run(acquire(as("root"), "other"))).rejects.toMatchObject(denied);
  });

  it("a holder that loses the permission for its lock cannot renew its lease", async () => {
    const { as, run, update } = await setUpUsers();
    await update({ kind: "takeRole", user: "ann", role: "writer" });
    await expect(run(renew(as("ann")))).rejects.toMatchObject(denied);
  });
});
