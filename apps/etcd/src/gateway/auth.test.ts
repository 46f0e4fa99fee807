// @isolated: mocks node:crypto
import type * as Crypto from "node:crypto";
import { expect, it, vi } from "vitest";
import { requestCodec } from "../log/format.ts";
import { settle } from "../log/logs.test-support.ts";
import { PermissionType } from "../wire/messages.ts";
import type { CallContext, Gateway } from "./api.ts";
import { Passwords } from "./auth/passwords.ts";
import { TestCluster, bytes, call, openWatch, put } from "./gateways.test-support.ts";

// Fake time would run on while the thread pool works.
vi.mock("node:crypto", async (original) => {
  const crypto = await original<typeof Crypto>();
  const scrypt = (
    password: string,
    salt: string,
    length: number,
    _: object,
    done: (error: null, key: Buffer) => void,
  ) => done(null, crypto.scryptSync(password, salt, length, { N: 2 }));
  return { ...crypto, scrypt };
});

const { signal } = new AbortController();
const [root, app] = ["root", "app"].map((commonName) => ({ signal, credentials: { commonName, receivedAt: 0 } }));
const withToken = (token: string): CallContext => ({ signal, credentials: { token, receivedAt: Date.now() } });
const own = { key: bytes("app/1") };
const foreign = { key: bytes("secret") };
const granted = { key: bytes("app/"), rangeEnd: bytes("app0") };

async function logIn(gateway: Gateway): Promise<string> {
  return (await call(gateway, "authenticate", { name: "app", password: "pw" })).token;
}

/** The user `app` may use `app/`. Gateway b has not yet learned that authentication is enabled. */
async function openSecured() {
  const cluster = new TestCluster();
  const [a, b] = [await cluster.open("a", { tokenTtlMs: 5_000 }), await cluster.open("b")];
  await call(a, "roleAdd", { name: "app" });
  await call(a, "roleGrantPermission", { name: "app", perm: { ...granted, permType: PermissionType.readwrite } });
  for (const name of ["root", "app"]) {
    await call(a, "userAdd", { name, password: "pw" });
    await call(a, "userGrantRole", { user: name, role: name });
  }
  await call(a, "authEnable", {});
  expect(b.metrics.position).toBeLessThan(a.metrics.position);
  return { cluster, a, b };
}

it("accepts a token at a lagging gateway and at a new one, but not on a restored cluster", async () => {
  const { cluster, a, b } = await openSecured();
  const token = await logIn(a);
  await call(b, "put", own, withToken(token));
  expect(await call(await cluster.open("c"), "range", own, withToken(token))).toMatchObject({ count: 1 });
  const restored = await new TestCluster(cluster).open("d");
  await expect(call(restored, "range", own, withToken(token))).rejects.toThrow("invalid auth token");
  expect(await call(restored, "range", own, withToken(await logIn(restored)))).toMatchObject({ count: 1 });
});

it("does not count the wait for a password check toward the lifetime of a token", async ({ onTestFinished }) => {
  const { a } = await openSecured();
  onTestFinished(() => void vi.restoreAllMocks());
  vi.spyOn(Passwords.prototype, "verify").mockImplementation(() => {
    const later = Date.now() + 6_000;
    vi.spyOn(Date, "now").mockReturnValue(later);
    return Promise.resolve(true);
  });
  expect(await call(a, "range", own, withToken(await logIn(a)))).toMatchObject({ count: 0 });
});

it("rejects anonymous clients, wrong passwords and altered tokens", async () => {
  const { a, b } = await openSecured();
  await expect(call(b, "put", own)).rejects.toThrow("user name is empty");
  const altered = (await logIn(a)).replace(/^[^.]+/, Buffer.from("root").toString("base64url"));
  await expect(call(b, "put", own, withToken(altered))).rejects.toThrow("invalid auth token");
  for (const name of ["app", "nobody"])
    await expect(call(a, "authenticate", { name })).rejects.toThrow("authentication failed");
});

it("revokes a token with its password, also at a gateway that lags", async () => {
  const { a, b } = await openSecured();
  const token = await logIn(b);
  await call(a, "userChangePassword", { name: "app", password: "new" }, root);
  expect(b.metrics.position).toBeLessThan(a.metrics.position);
  await expect(call(b, "put", own, withToken(token))).rejects.toThrow("invalid auth token");
  await expect(logIn(b)).rejects.toThrow("authentication failed");
});

it("expires a token only when it is unused, and not during a call", async () => {
  const { a } = await openSecured();
  const token = await logIn(a);
  const stream = withToken(token);
  for (let count = 0; count < 2; count++) {
    await vi.advanceTimersByTimeAsync(4_000);
    await call(a, "range", own, withToken(token));
  }
  await vi.advanceTimersByTimeAsync(6_000);
  await expect(call(a, "range", own, withToken(token))).rejects.toThrow("invalid auth token");
  expect(await call(a, "leaseKeepAlive", { id: 1n }, stream)).toMatchObject({ ttl: 0 });
});

it("denies foreign keys at any depth, and a lease once it has one", async () => {
  const { a } = await openSecured();
  await call(a, "leaseGrant", { id: 1n, ttl: 100 }, app);
  for (let count = 0; count < 2; count++) await call(a, "put", { ...own, lease: 1n }, app);
  await call(a, "put", { ...foreign, lease: 1n }, root);
  for (const [name, request] of [
    ["range", { key: own.key, rangeEnd: bytes("app1") }],
    ["txn", { failure: [{ requestTxn: { success: [{ requestRange: foreign }] } }] }],
    ["txn", { success: [{ requestTxn: { compare: [foreign] } }] }],
    ["txn", { success: [{ requestPut: { ...own, lease: 1n } }] }],
    ["leaseRevoke", { id: 1n }],
    ["leaseKeepAlive", { id: 1n }],
    ["leaseTimeToLive", { id: 1n, keys: true }],
    ["lock", { name: foreign.key }],
    ["compact", { revision: 2 }],
    ["authDisable", {}],
  ] as const) {
    await expect(call(a, name, request, app), name).rejects.toThrow("permission denied");
  }
});

it("ends a watch whose permission is revoked", async () => {
  const { a } = await openSecured();
  const watch = openWatch(a, app);
  await watch.send({ createRequest: granted }, { createRequest: foreign });
  await call(a, "put", own, root);
  await call(a, "userRevokeRole", { name: "app", role: "app" }, root);
  await call(a, "put", own, root);
  const denied = "rpc error: code = PermissionDenied desc = etcdserver: permission denied";
  expect(watch.take()).toEqual(["0: created at 1", `-1: ${denied}`, "0: app/1@2", `0: ${denied}`]);
});

it("expires leases while authentication is enabled", async () => {
  const { a } = await openSecured();
  await call(a, "put", { ...own, lease: (await call(a, "leaseGrant", { ttl: 2 }, app)).id }, app);
  await vi.advanceTimersByTimeAsync(4_000);
  expect(await call(a, "range", own, app)).toMatchObject({ count: 0 });
});

it("serves no peer request from a client that knows the cluster's ID", async () => {
  const { cluster, a } = await openSecured();
  const clusterId = [...cluster.entries.keys()].find((key) => key.includes("/members/"))?.split("/")[3];
  const request = requestCodec.encode({ to: "x".repeat(16), after: 0, batch: undefined, waits: false });
  await expect(settle(a.servePeer(Buffer.concat([bytes(`${clusterId}\n`), request])))).rejects.toThrow(
    "another gateway",
  );
  await expect(settle(a.servePeer(bytes(`countdowns ${clusterId} test`)))).rejects.toThrow("another cluster");
});

it("keeps format 1 until a role is added, and moves to format 2 with it", async () => {
  const cluster = new TestCluster();
  const a = await cluster.open("a");
  const formats: unknown[] = [];
  const b = await cluster.open("b", {
    transport(_, request) {
      formats.push(request[request.indexOf(10) + 1]);
      return a.servePeer(request);
    },
  });
  await put(b, "k");
  expect(new Set(formats)).toEqual(new Set([1]));
  await call(b, "roleAdd", { name: "app" });
  expect(formats).toContain(2);
});

it("keeps a token when other accounts change, and adds watches to a stream after its token has expired", async () => {
  const { a } = await openSecured();
  const token = await logIn(a);
  await call(a, "userAdd", { name: "other", password: "pw" }, root);
  const watch = openWatch(a, withToken(token));
  await watch.send({ createRequest: own });
  await vi.advanceTimersByTimeAsync(6_000);
  await watch.send({ createRequest: own });
  expect(watch.take()).toEqual(["0: created at 1", "1: created at 1"]);
});

it("lets a caller look up only its own name, which is empty if it is anonymous", async () => {
  const { a } = await openSecured();
  expect(await call(a, "userGet", { name: "app" }, app)).toMatchObject({ roles: ["app"] });
  await expect(call(a, "userGet", { name: "" }, app)).rejects.toThrow("permission denied");
  await expect(call(a, "userGet", { name: "app" })).rejects.toThrow("user name is empty");
  await expect(call(a, "userGet", { name: "" })).rejects.toThrow("user name not found");
});
