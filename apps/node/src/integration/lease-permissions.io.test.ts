import { expect, it } from "vitest";
import { startTestServers, tokenOf } from "./interfaces.test-support.ts";
import type { Grant } from "@quorate/services/store/auth/rights";
import { connectClient } from "./client.test-support.ts";

const createWriteGrant = (on: string): Grant => ({ right: "write", on: `kv/${on}`, isPrefix: on.endsWith("/") });
const denied = { reason: "PERMISSION_DENIED", outcome: "not-applied" };

async function setUp() {
  const servers = await startTestServers({
    ada: [createWriteGrant("app/"), createWriteGrant("ada/"), createWriteGrant("one")],
    eve: [createWriteGrant("app/"), createWriteGrant("eve/")],
  });
  const connectAs = (user: string) => connectClient(servers.url, { token: tokenOf(user) });
  const callRest = (user: string, method: "POST" | "PUT" | "DELETE", url: string, body: object = {}) => {
    const headers = { authorization: `Bearer ${tokenOf(user)}` };
    return servers.http.inject({
      method,
      url,
      headers,
      ...(method === "DELETE" ? {} : { payload: JSON.stringify(body) }),
    });
  };
  return { ...servers, rest: callRest, ada: connectAs("ada"), eve: connectAs("eve"), root: connectAs("root") };
}

it("R27: only the owner of a lease and administrators may use it", async () => {
  const { ada, eve, root, rest: callRest, enable, replica } = await setUp();
  await enable();
  await ada.lock("app/grpc");
  await callRest("ada", "POST", "/v1/locks/app%2Frest/acquire");
  await callRest("ada", "POST", "/v1/leases", { ttlMs: 60_000 });
  const leases: string[] = [];
  for await (const id of root.leases.list()) leases.push(id);
  expect(leases).toHaveLength(3);
  for (const lease of leases) {
    const before = new Map(replica.registers);
    await expect(eve.leases.revoke(lease)).rejects.toMatchObject(denied);
    await expect(eve.leases.keepAlive(lease)).rejects.toMatchObject(denied);
    await expect(eve.put("eve/key", "", { lease })).rejects.toMatchObject(denied);
    const responses = await Promise.all([
      callRest("eve", "DELETE", `/v1/leases/${lease}`),
      callRest("eve", "POST", `/v1/leases/${lease}/keep-alive`),
      callRest("eve", "PUT", `/v1/kv/eve/key?lease=${lease}`),
      callRest("eve", "POST", "/v1/locks/app%2Frest/acquire", { lease }),
      callRest("eve", "POST", "/v1/locks/app%2Frest/release", { lease }),
      // Even an administrator may not attach this key, because the owner could then not revoke the lease.
      callRest("root", "PUT", `/v1/kv/eve/key?lease=${lease}`),
    ]);
    expect(responses.map(({ statusCode }) => statusCode)).toEqual([403, 403, 403, 403, 403, 403]);
    expect(replica.registers).toEqual(before);
    await root.put("ada/key", "", { lease });
    await Promise.all([ada.leases.keepAlive(lease), root.leases.keepAlive(lease)]);
  }
  expect([await ada.leases.revoke(leases[0] ?? ""), await root.leases.revoke(leases[1] ?? "")]).toEqual([true, true]);
});

it("a denied put does not affect the puts that are batched with it", async () => {
  const { ada, eve, enable } = await setUp();
  await enable();
  const { id: lease } = await ada.leases.grant(60_000);
  const puts = [ada, eve, ada, eve].map((client, index) => client.put(`app/${index}`, "", { lease }));
  const results = await Promise.allSettled(puts);
  expect(results.map(({ status }) => status)).toEqual(["fulfilled", "rejected", "fulfilled", "rejected"]);
});

it("a lease that was granted without authentication has no owner", async () => {
  const { ada, eve, enable } = await setUp();
  const { id: lease } = await ada.leases.grant(60_000);
  await enable();
  await ada.put("ada/key", "", { lease });
  expect(await eve.leases.keepAlive(lease)).toBe(60_000);
  await expect(eve.leases.revoke(lease)).rejects.toMatchObject(denied);
  expect(await ada.leases.revoke(lease)).toBe(true);
});

it.each([
  ["app/", "app%2Fjob"],
  ["one", "one"],
])(
  "R27: a user who loses write permission for %s cannot renew a lease that holds a lock there",
  async (right, name) => {
    const { ada, rest: callRest, enable, change } = await setUp();
    await enable();
    const { lease } = (await callRest("ada", "POST", `/v1/locks/${name}/acquire`)).json<{ lease: string }>();
    const { id: other } = await ada.leases.grant(60_000);
    await change({ kind: "revoke", role: "ada", grant: createWriteGrant(right) });
    await expect(ada.leases.keepAlive(lease)).rejects.toMatchObject(denied);
    expect((await callRest("ada", "POST", `/v1/leases/${lease}/keep-alive`)).statusCode).toBe(403);
    expect((await callRest("ada", "POST", "/v1/locks/ada%2Fjob/acquire", { lease })).statusCode).toBe(403);
    expect(await ada.leases.keepAlive(other)).toBe(60_000);
    await callRest("root", "POST", `/v1/locks/${name}/release`, { lease });
    expect(await ada.leases.keepAlive(lease)).toBe(10_000);
  },
);

it("a lease without an owner cannot keep a lock for a user who has lost the permission for it", async () => {
  const { ada, rest: callRest, enable, change } = await setUp();
  const { id: lease } = await ada.leases.grant(60_000);
  await enable();
  expect((await callRest("ada", "POST", "/v1/locks/one/acquire", { lease })).statusCode).toBe(200);
  await change({ kind: "revoke", role: "ada", grant: createWriteGrant("one") });
  await expect(ada.leases.keepAlive(lease)).rejects.toMatchObject(denied);
});

it("a user who loses the permission for a key cannot renew its lease while the key is attached", async () => {
  const { ada, root, enable, change } = await setUp();
  await enable();
  const { id: lease } = await ada.leases.grant(60_000);
  await ada.put("app/key", "", { lease });
  await change({ kind: "revoke", role: "ada", grant: createWriteGrant("app/") });
  await expect(ada.leases.keepAlive(lease)).rejects.toMatchObject(denied);
  await root.put("app/key", "detached");
  expect([await ada.leases.keepAlive(lease), await ada.leases.revoke(lease)]).toEqual([60_000, true]);
});
