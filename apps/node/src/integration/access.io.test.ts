// @isolated: replaces globals
import { once } from "node:events";
import { type IncomingMessage, request } from "node:http";
import { Client as GrpcClient, Metadata, credentials, status } from "@grpc/grpc-js";
import { type Client } from "@quorate/client";
import { eventually, hangMs } from "@quorate/harness/wait";
import { defineMachine } from "@quorate/machine";
import { services } from "@quorate/protos/contract";
import { OperationError } from "@quorate/replica";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { fireAlarm } from "@quorate/services/actors/alarms/fire";
import { parseAlarms } from "@quorate/services/actors/transitions/tag";
import { parseLock } from "@quorate/services/store/leases/content";
import { Caller, hashOf } from "@quorate/services/store/auth/caller";
import { changeUsers, operator } from "@quorate/services/store/auth/change";
import { accessRegister, decodeUsers, encodeUsers, emptyUsers } from "@quorate/services/store/auth/content";
import { startTestServers, tokenOf } from "./interfaces.test-support.ts";
import type { Grant } from "@quorate/services/store/auth/rights";
import { UserIndex } from "@quorate/services/store/auth/user-index";
import { startAuthorizedWatch } from "@quorate/services/api/watch";
import { realClock } from "@quorate/services/testing/platform.test-support";
import { connectClient } from "./client.test-support.ts";

const reminder = defineMachine({
  name: "reminder",
  initial: { rung: 0 },
  transitions: {
    set: { apply: (state) => ({ state, alarms: { soon: { at: 1, transition: "ring" } } }) },
    ring: { apply: ({ rung }) => ({ state: { rung: rung + 1 } }) },
  },
});

const createGrant = (right: Grant["right"], place: string, isPrefix = true): Grant => ({ right, on: place, isPrefix });
const ada = [
  createGrant("read", "kv/app/"),
  createGrant("write", "kv/app/"),
  createGrant("read", "kv/b", false),
  createGrant("execute", "machine/reminder/"),
];

async function setUp() {
  const edges = await startTestServers(
    { ada, eve: [createGrant("read", "kv/other/")] },
    { machines: new Map([["reminder", reminder]]) },
  );
  const connectAs = (user: string): Client => connectClient(edges.url, { token: tokenOf(user) });
  return { ...edges, ada: connectAs("ada"), eve: connectAs("eve"), root: connectAs("root") };
}

const notAppliedError = (reason: string) => expect.objectContaining({ reason, outcome: "not-applied" });

describe("access control", () => {
  it("is not enforced until authentication is enabled", async () => {
    const { eve, enable } = await setUp();
    await eve.put("app/1", "x");
    await enable();
    await expect(eve.put("app/1", "y")).rejects.toEqual(notAppliedError("PERMISSION_DENIED"));
  });

  it("filters a list to the readable keys, without revealing others through page cursors", async () => {
    const { ada, eve, root, http, enable } = await setUp();
    await enable();
    for (const key of ["a", "app", "app/1", "app/2", "apple", "b", "b/1", "c"]) await root.put(key, key);
    expect(await Array.fromAsync(ada.listKeys())).toEqual(["app/1", "app/2", "b"]);
    expect(await Array.fromAsync(ada.listKeys({ prefix: "a" }))).toEqual(["app/1", "app/2"]);
    expect(await Array.fromAsync(ada.listKeys({ prefix: "app/" }))).toEqual(["app/1", "app/2"]);
    expect(await Array.fromAsync(ada.listKeys({ reverse: true }))).toEqual(["b", "app/2", "app/1"]);
    expect(await Array.fromAsync(eve.listKeys())).toEqual([]);
    await expect(Array.fromAsync(eve.listKeys({ prefix: "app/" }))).rejects.toEqual(
      notAppliedError("PERMISSION_DENIED"),
    );
    const headers = { authorization: `Bearer ${tokenOf("ada")}` };
    const pages = [];
    for (let after: string | null = ""; after !== null; after = pages.at(-1).next) {
      pages.push((await http.inject({ url: `/v1/kv?limit=1&keys-only=true&after=${after}`, headers })).json());
    }
    expect(pages.flatMap(({ entries }) => entries).map(({ key }: { readonly key: string }) => key)).toEqual([
      "app/1",
      "app/2",
      "b",
    ]);
    expect(pages.map(({ next }) => next)).toEqual(["app/1", "app/2", null]);
  });

  it("rejects a whole transaction if one key is forbidden, with the same error whether or not that key exists", async () => {
    const { ada, root, enable } = await setUp();
    await enable();
    await root.put("secret", "1");
    const never = { key: "app/1", version: 7 };
    const write = (key: string) =>
      ada.txn({ compare: [never], else: [{ put: { key: "app/1", value: "x" } }, { put: { key, value: "x" } }] });
    await expect(write("secret")).rejects.toEqual(notAppliedError("PERMISSION_DENIED"));
    await expect(write("none")).rejects.toEqual(notAppliedError("PERMISSION_DENIED"));
    const compared = ada.txn({ compare: [{ key: "secret", value: "1" }], else: [] });
    await expect(compared).rejects.toEqual(notAppliedError("PERMISSION_DENIED"));
    expect(await ada.get("app/1")).toBeUndefined();
    const messages = await Promise.all(
      ["secret", "none00"].map((key) => ada.get(key).catch(({ message }: Error) => message.replace(key, "KEY"))),
    );
    expect(new Set(messages).size).toBe(1);
  });

  it("lets a user revoke a lease only with permission for all its keys", async () => {
    const { ada, root, replica, enable } = await setUp();
    // The lease is granted before authentication is enabled, so that it has no owner.
    const { id } = await root.leases.grant(600_000);
    await enable();
    await root.put("secret", "1", { lease: id });
    await ada.put("app/1", "1", { lease: id });
    expect((await ada.leases.status(id)).keys).toEqual(["app/1"]);
    await expect(ada.leases.revoke(id)).rejects.toEqual(notAppliedError("PERMISSION_DENIED"));
    // Simulate a lease that is granted just after the permission check read it.
    vi.spyOn(replica, "read").mockResolvedValueOnce(undefined);
    expect(await ada.leases.revoke(id)).toBe(false);
    expect(await root.leases.revoke(id)).toBe(true);
    expect(await root.get("secret")).toBeUndefined();
  });
});

describe("changes to users and roles", () => {
  it("apply to an open watch, which follows the permissions and ends when its token is revoked", async () => {
    const { ada, root, change, enable } = await setUp();
    await root.put("app/1", "x");
    await root.put("z", "x");
    const seen: string[] = [];
    const watching = (async () => {
      for await (const event of ada.watch({ prefix: "" }))
        seen.push(event.type === "synced" ? "-" : `${event.type} ${event.key}`);
    })();
    await eventually(() => expect(seen).toEqual(["put app/1", "put z", "-"]));
    await enable();
    await eventually(() => expect(seen.slice(3)).toEqual(["delete z"]));
    await change({ kind: "grant", role: "ada", grant: createGrant("read", "kv/z") });
    await eventually(() => expect(seen.slice(4)).toEqual(["put z"]));
    await ada.get("app/1");
    await change({ kind: "revokeToken", token: "ada-1" });
    await expect(watching).rejects.toEqual(notAppliedError("UNAUTHENTICATED"));
    await expect(ada.get("app/1")).rejects.toEqual(notAppliedError("UNAUTHENTICATED"));
  });

  it("do not give a re-created user the tokens or alarms of the deleted user with that name", async () => {
    const { ada, node, replica, change, enable } = await setUp();
    await enable();
    const register = "machine/reminder/1";
    await ada.machine("reminder", "1").execute("set");
    const read = () => replica.read(register, realClock.now() + 10_000);
    const [alarm] = Object.values(parseAlarms((await read())?.tag));
    expect(alarm).toMatchObject({ by: "id-of-ada" });
    await change({ kind: "deleteUser", user: "ada", id: "" });
    await change({ kind: "addUser", user: "ada", id: "another" });
    await change({ kind: "giveRole", user: "ada", role: "ada" });
    await expect(ada.get("app/1")).rejects.toEqual(notAppliedError("UNAUTHENTICATED"));
    if (alarm !== undefined) await fireAlarm(node, register, { name: "soon", ...alarm });
    const after = await read();
    expect(parseAlarms(after?.tag)).toEqual({});
    expect(JSON.parse(Buffer.from(after?.payload ?? []).toString())).toEqual({ rung: 0 });
  });

  it("apply to alarms restored from a backup, which the restoring user owns unless that user is an administrator", async () => {
    const { eve, root, replica, change, enable } = await setUp();
    await enable();
    await change({ kind: "grant", role: "eve", grant: createGrant("admin", "machine/reminder/") });
    const alarm = { at: 1, transition: "ring", set: "s", code: "c" };
    const tag = JSON.stringify({ alarms: { one: alarm, two: { ...alarm, by: "id-of-ada" } } });
    const entry = { key: "machine/reminder/1", value: Buffer.from("{}"), tag };
    const readAlarmOwners = () => Object.values(parseAlarms(replica.registers.get(entry.key)?.tag)).map(({ by }) => by);
    await eve.putState(entry);
    expect(readAlarmOwners()).toEqual(["id-of-eve", "id-of-eve"]);
    await root.putState(entry);
    expect(readAlarmOwners()).toEqual([undefined, "id-of-ada"]);
  });

  it("limit restored messages to instances that the user administers, and attribute them to that user", async () => {
    const { eve, replica, change, enable } = await setUp();
    await enable();
    await change({ kind: "grant", role: "eve", grant: createGrant("admin", "machine/reminder/1") });
    await change({ kind: "grant", role: "eve", grant: createGrant("execute", "machine/reminder/") });
    const restore = (id: string) => {
      const message = { machine: "reminder", id, transition: "ring", key: "k", at: 1, code: "c", by: "id-of-ada" };
      const entry = { key: "machine/reminder/1", value: Buffer.from("{}"), tag: JSON.stringify({ outbox: [message] }) };
      return eve.putState(entry, { pendingWork: "restore" });
    };
    await expect(restore("2")).rejects.toEqual(notAppliedError("PERMISSION_DENIED"));
    await restore("1");
    expect(replica.registers.get("machine/reminder/1")?.tag).toContain('"by":"id-of-eve"');
  });

  it("do not stop the alarms that an embedding program has set", async () => {
    const { node, url, replica, enable } = await setUp();
    await enable();
    node.access.pass = "pass";
    const program = connectClient(url, { token: "pass" });
    await program.machine("reminder", "1").execute("set");
    const register = "machine/reminder/1";
    const [alarm] = Object.values(parseAlarms(replica.registers.get(register)?.tag));
    if (alarm !== undefined) await fireAlarm(node, register, { name: "soon", ...alarm });
    expect(JSON.parse(Buffer.from(replica.registers.get(register)?.payload ?? []).toString())).toEqual({ rung: 1 });
  });

  it("require an administrator, cannot remove the last one, and store only token hashes", async () => {
    const { ada, root, replica, enable } = await setUp();
    await expect(ada.auth.change({ enabled: true })).rejects.toEqual(notAppliedError("NO_ADMINISTRATOR"));
    await enable();
    await expect(ada.auth.change({ addUser: "x" })).rejects.toEqual(notAppliedError("PERMISSION_DENIED"));
    for (const last of [
      { deleteUser: "root" },
      { revokeToken: "root-1" },
      { takeRole: { user: "root", role: "root" } },
    ]) {
      await expect(root.auth.change(last)).rejects.toEqual(notAppliedError("NO_ADMINISTRATOR"));
    }
    const { token = "" } = await root.auth.change({ addToken: "eve" });
    expect(token).toMatch(/^quorate_[\w-]{43}$/);
    const stored = Buffer.from(replica.registers.get(accessRegister)?.payload ?? []).toString();
    expect([stored.includes(token), stored.includes(hashOf(token))]).toEqual([false, true]);
    expect(await root.auth.whoAmI()).toMatchObject({ enabled: true, user: "root" });
    await root.auth.change({ enabled: false });
    await ada.put("anything", "x");
  });
});

describe("permission changes during long-running requests", () => {
  it("deny a lock to a waiter that lost the permission for it", async () => {
    const { ada, root, http, replica, change, enable } = await setUp();
    await enable();
    await change({ kind: "grant", role: "ada", grant: createGrant("write", "kv/ada/") });
    const readLockQueue = () => parseLock(replica.registers.get("time/lock/app/1")).places;
    const held = await root.lock("app/1");
    const waiting = Promise.all([
      ada.lock("app/1", { timeoutMs: hangMs }).catch((error: unknown) => error),
      http.inject({
        method: "POST",
        url: "/v1/locks/app%2F1/acquire",
        headers: { authorization: `Bearer ${tokenOf("ada")}`, "content-type": "application/json" },
        payload: '{"waitMs":60000}',
      }),
    ]);
    await eventually(() => expect(readLockQueue()).toHaveLength(3));
    await change({ kind: "revoke", role: "ada", grant: createGrant("write", "kv/app/") });
    await held.release();
    expect(await waiting).toEqual([notAppliedError("PERMISSION_DENIED"), expect.objectContaining({ statusCode: 403 })]);
    await eventually(() => expect(readLockQueue()).toEqual([]));
  });

  it.each([
    ["the token is revoked", "before", { kind: "revokeToken", token: "ada-1" }],
    ["authentication is enabled and the user is deleted", "meanwhile", { kind: "deleteUser", user: "ada", id: "" }],
  ] as const)("reject a PUT if %s during the upload", async (_, enabled, usersChange) => {
    const { http, replica, change, enable } = await setUp();
    if (enabled === "before") await enable();
    const url = `${await http.listen({ host: "127.0.0.1", port: 0 })}/v1/kv/app/1`;
    const headers = { authorization: `Bearer ${tokenOf("ada")}`, expect: "100-continue", "content-length": 8 };
    const putting = request(url, { method: "PUT", headers });
    putting.flushHeaders();
    await once(putting, "continue");
    putting.write("half");
    if (enabled === "meanwhile") await enable();
    await change(usersChange);
    putting.end("half");
    const [{ statusCode }] = (await once(putting, "response")) as [IncomingMessage];
    putting.destroy();
    expect(statusCode).toBe(401);
    expect(replica.registers.has("kv/app/1")).toBe(false);
  });

  it("deny a lock to an anonymous waiter once authentication is enabled", async () => {
    const { url, http, replica, root, enable } = await setUp();
    const readLockQueue = () => parseLock(replica.registers.get("time/lock/app/1")).places;
    const held = await root.lock("app/1");
    const nobody = new GrpcClient(url.slice("http://".length), credentials.createInsecure());
    onTestFinished(() => nobody.close());
    const { path, requestSerialize, responseDeserialize } = services.Lock.Acquire;
    const { id: lease } = await root.leases.grant(600_000);
    const acquireRequest = { name: "app/1", lease, by: "", value: "", waitMs: hangMs };
    const waiting = Promise.all([
      new Promise((resolve) => {
        nobody.makeUnaryRequest(path, requestSerialize, responseDeserialize, acquireRequest, (error) =>
          resolve(error?.code),
        );
      }),
      http.inject({
        method: "POST",
        url: "/v1/locks/app%2F1/acquire",
        headers: { "content-type": "application/json" },
        payload: '{"waitMs":60000}',
      }),
    ]);
    await eventually(() => expect(readLockQueue()).toHaveLength(3));
    await enable();
    await held.release();
    expect(await waiting).toEqual([status.UNAUTHENTICATED, expect.objectContaining({ statusCode: 401 })]);
    await eventually(() => expect(readLockQueue()).toEqual([]));
  });

  it("abort a backup when its user loses the admin role", async () => {
    const { eve, replica, change, enable } = await setUp();
    await enable();
    await change({ kind: "giveRole", user: "eve", role: "admin" });
    const [begun, proceed] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    const pages = async function* () {
      yield [];
      begun.resolve();
      await proceed.promise;
      yield [];
    };
    replica.cut = async () => ({ epoch: 2, level: 3, members: [], registers: 1, pages, close: async () => {} });
    const { entries } = await eve.backup();
    const next = entries.next().catch((error: unknown) => error);
    await begun.promise;
    await change({ kind: "takeRole", user: "eve", role: "admin" });
    proceed.resolve();
    expect(await next).toMatchObject({ reason: "PERMISSION_DENIED" });
  });

  it("revoke the rights of a node whose store is no longer a member", async () => {
    const hash = hashOf("pass");
    const members = new Set(["store-2"]);
    const users = { ...emptyUsers, isEnabled: true, nodes: [{ store: "store-2", hash }] };
    const userIndex = new UserIndex(users, (_, store = "") => members.has(store));
    const caller = new Caller(() => userIndex, {
      authorization: "Bearer pass",
      certified: () => undefined,
      from: () => "there",
    });
    expect(caller.rights?.isAdministrator).toBe(true);
    members.clear();
    expect(caller.rights).toBeUndefined();
  });

  it("withhold events from a watcher whose token was revoked while the node's user cache was stale", async () => {
    const { ada, root, replica, enable } = await setUp();
    await enable();
    const seen: string[] = [];
    const watching = (async () => {
      for await (const event of ada.watch({ prefix: "" })) seen.push(event.type === "put" ? event.key : event.type);
    })();
    await eventually(() => expect(seen).toEqual(["synced"]));
    const before = decodeUsers(replica.registers.get(accessRegister)?.payload);
    const payload = encodeUsers(changeUsers(before, { kind: "revokeToken", token: "ada-1" }, operator));
    await replica.write(accessRegister, payload);
    const now = realClock.now.bind(realClock);
    const sleep = vi.spyOn(realClock, "now").mockImplementation(() => now() + 10_000);
    onTestFinished(() => sleep.mockRestore());
    await replica.write("kv/app/1", Buffer.from("x"));
    await expect(watching).rejects.toEqual(notAppliedError("UNAUTHENTICATED"));
    expect(seen).toEqual(["synced"]);
    expect(await root.get("app/1")).toBeDefined();
  });

  it("reset a watch that resumes with different permissions", async () => {
    const { node, replica, change, enable } = await setUp();
    await enable();
    const credentials = { authorization: `Bearer ${tokenOf("ada")}`, certified: () => undefined, from: () => "there" };
    const watch = vi.spyOn(replica, "watch");
    /** Resumes a watch after a position, and resolves with the next position. */
    const resumeWatch = async (after: string): Promise<string> => {
      const own = { ...node, caller: node.access.callerWith(credentials) };
      const watched = startAuthorizedWatch(own, {
        machine: undefined,
        name: undefined,
        prefix: "",
        keysOnly: false,
        after,
      });
      const events = await watched.next();
      watched.close();
      return events?.at(-1)?.position ?? "";
    };
    const first = await resumeWatch("");
    const second = await resumeWatch(first);
    await change({ kind: "grant", role: "ada", grant: createGrant("read", "kv/z") });
    await resumeWatch(second);
    const resumed = expect.toSatisfy((after: string) => after !== "" && first.includes(after));
    expect(watch.mock.calls.map(([{ after }]) => after)).toEqual([undefined, resumed, "reset"]);
  });
});

describe("the lease ID of a lock holder", () => {
  it("is hidden from other users, who could otherwise revoke the lease", async () => {
    const { ada, root, port, enable } = await setUp();
    await enable();
    const held = await root.lock("app/1", { value: "root's" });
    const client = new GrpcClient(`127.0.0.1:${port}`, credentials.createInsecure());
    onTestFinished(() => client.close());
    const { path, requestSerialize, responseDeserialize } = services.Lock.Holder;
    const readHolderAs = (user: string) =>
      new Promise((resolve, reject) => {
        const metadata = new Metadata();
        metadata.set("authorization", `Bearer ${tokenOf(user)}`);
        const request = { name: "app/1", waitMs: 0 };
        client.makeUnaryRequest(path, requestSerialize, responseDeserialize, request, metadata, (error, response) =>
          error === null ? resolve(response) : reject(error),
        );
      });
    expect(await readHolderAs("ada")).toMatchObject({ value: "root's", lease: "" });
    expect(await readHolderAs("root")).toMatchObject({ lease: expect.stringMatching(/./) });
    await ada.put("app/2", "x");
    await held.release();
  });
});

describe("a node whose user cache is ten seconds old", () => {
  it("rejects data requests until a quorum confirms the users, but serves its status to cached users", async () => {
    const { http, replica, enable, change } = await setUp();
    await enable();
    const getStatusCode = async (url: string, user: string): Promise<number> => {
      return (await http.inject({ url, headers: { authorization: `Bearer ${tokenOf(user)}` } })).statusCode;
    };
    const now = realClock.now.bind(realClock);
    const sleep = vi.spyOn(realClock, "now").mockImplementation(() => now() + 10_000);
    onTestFinished(() => sleep.mockRestore());
    replica.failure = new OperationError("NO_QUORUM", "not-applied", "nobody answers");
    // Without a quorum, the node cannot tell whether either token is valid now.
    expect(await Promise.all([getStatusCode("/v1/kv/app/1", "ada"), getStatusCode("/v1/kv/app/1", "x")])).toEqual([
      503, 503,
    ]);
    expect(await Promise.all([getStatusCode("/v1/status", "ada"), getStatusCode("/v1/status", "x")])).toEqual([
      200, 401,
    ]);
    replica.failure = undefined;
    expect(await getStatusCode("/v1/kv/app/1", "ada")).toBe(404);
    await change({ kind: "disable" });
    expect(await getStatusCode("/v1/kv/app/1", "x")).toBe(404);
  });
});
