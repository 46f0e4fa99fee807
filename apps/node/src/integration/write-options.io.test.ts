import { defineMachine } from "@quorate/machine";
import { expect, it } from "vitest";
import { startTestServers, tokenOf } from "./interfaces.test-support.ts";
import { connectClient } from "./client.test-support.ts";

const counter = defineMachine({
  name: "counter",
  initial: 0,
  transitions: { add: { apply: (state: number) => ({ state: state + 1, output: state + 1 }) } },
});

async function setUp() {
  const grants = (["read", "write"] as const).map((right) => ({ right, on: "kv/app/", isPrefix: true }));
  const { url, enable, http } = await startTestServers(
    { ada: grants, bob: grants },
    { machines: new Map([["counter", counter]]) },
  );
  await enable();
  const clientOf = (user: string) => connectClient(url, { discovery: false, token: tokenOf(user) });
  return { http, root: clientOf("root"), ada: clientOf("ada"), bob: clientOf("bob") };
}

it("every write method of the client can attach its key to a lease", async () => {
  const { ada } = await setUp();
  const { id: lease } = await ada.leases.grant(600_000);
  const { revision, created } = await ada.put("app/1", "v", { ifAbsent: true, lease });
  expect(created).toBe(true);
  await expect(ada.put("app/1", "v", { ifAbsent: true, lease })).rejects.toMatchObject({ reason: "KEY_EXISTS" });
  expect(await ada.put("app/1", "w", { ifRevision: revision, lease, idempotencyKey: "a" })).toMatchObject({
    version: 2,
  });
  await ada.compareAndSet("app/2", { absent: true }, "v", { lease });
  await ada.update("app/3", () => ({}), { lease });
  await ada.txn({ compare: [{ key: "app/4", version: 1 }], else: [{ put: { key: "app/4", value: "v", lease } }] });
  await ada.transaction(async (tx) => {
    await tx.put("app/5", "v", { lease });
    expect(await tx.get("app/5")).toBeDefined();
  });
  expect((await ada.leases.status(lease)).keys).toEqual(["app/1", "app/2", "app/3", "app/4", "app/5"]);
});

it("an expiring put needs permission for its key and for its lease, in a transaction too", async () => {
  const { ada, bob, root } = await setUp();
  const { id: lease } = await bob.leases.grant(600_000);
  for (const [key, expiry] of [
    ["other", { ttlMs: 5_000 }],
    ["app/1", { lease }],
  ] as const) {
    const denied = { reason: "PERMISSION_DENIED", outcome: "not-applied" };
    await expect(ada.put(key, "v", { ifAbsent: true, ...expiry })).rejects.toMatchObject(denied);
    await expect(ada.transaction((tx) => tx.put(key, "v", expiry))).rejects.toMatchObject(denied);
    expect(await root.get(key)).toBeUndefined();
  }
});

it("a put with a precondition, a TTL and an idempotency key is replayed when another interface retries it", async () => {
  const { ada, http } = await setUp();
  const headers = { authorization: `Bearer ${tokenOf("ada")}`, "if-none-match": "*", "idempotency-key": "a" };
  const { statusCode } = await http.inject({ method: "PUT", url: "/v1/kv/app/1?ttl=10m", headers, payload: "v" });
  expect(statusCode).toBe(201);
  const retried = await ada.put("app/1", "v", { ifAbsent: true, ttlMs: 600_000, idempotencyKey: "a" });
  expect(retried).toMatchObject({ created: true, version: 1 });
});

it("execute() with ifRevision is rejected if the instance's revision has changed", async () => {
  const instance = (await setUp()).root.machine(counter, "1");
  const { revision: ifRevision } = await instance.execute("add");
  expect(await instance.execute("add", undefined, { ifRevision })).toMatchObject({ output: 2 });
  await expect(instance.execute("add", undefined, { ifRevision })).rejects.toMatchObject({
    reason: "REVISION_MISMATCH",
  });
});
