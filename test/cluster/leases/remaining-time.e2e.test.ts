import { rm } from "node:fs/promises";
import { join } from "node:path";
import { type Client, connect } from "@quorate/client";
import { quorate } from "@quorate/harness";
import { eventually, hangMs } from "@quorate/harness/wait";
import { expect, it, onTestFinished } from "vitest";
import { withEmptyCluster } from "../support/cluster-fixture.ts";

const ttlMs = 3_600_000;

function connectTo(url: string): Client {
  const client = connect({ endpoints: [url], timeoutMs: hangMs });
  onTestFinished(() => client.close());
  return client;
}

/** Undefined if the key does not expire. */
async function leftMsOf(client: Client, key: string): Promise<number | undefined> {
  for await (const entry of client.list({ prefix: key, limit: 1, withTtl: true })) return entry.ttlMs;
  throw new Error(`${key} does not exist`);
}

/** Resolves once the key's TTL has run for two seconds, with the time that it has left. */
async function leftMsAfterWait(client: Client, key: string): Promise<number> {
  await eventually(async () => expect(await leftMsOf(client, key)).toBeLessThan(ttlMs - 2_000));
  return (await leftMsOf(client, key)) ?? 0;
}

it("a read-modify-write keeps the TTL and exact numbers, and an empty parameter changes nothing", async () => {
  await withEmptyCluster({ flags: [] }, async (cluster) => {
    await cluster.start("n1", ["--form"]);
    const { grpcUrl, httpUrl } = cluster.node("n1").info;
    const client = connectTo(grpcUrl);
    const cli = (...words: string[]) => quorate([...words, "--endpoints", grpcUrl]);
    const http = (query: string, headers = {}) =>
      fetch(`${httpUrl}/v1/kv/k${query}`, { method: "PUT", body: "1", headers });
    const revision = async () => (await client.get("k"))?.revision ?? "";
    await client.put("k", "1", { ttlMs });
    const leftMs = await leftMsAfterWait(client, "k");

    await Promise.all(Array.from({ length: 8 }, () => client.update<number>("k", (count = 0) => count + 1)));
    await client.transaction((tx) => tx.get("k").then(() => tx.put("k", "1")));
    await client.put("k", "1", { ifRevision: await revision(), idempotencyKey: "once" });
    expect((await cli("cas", "k", await revision(), "1")).code).toBe(0);
    expect((await http("", { "if-match": `"${await revision()}"` })).status).toBe(204);
    for (const query of ["?ttl=", "?lease=", "?ttl"]) expect((await http(query)).status).toBe(400);
    for (const flag of ["--ttl", "--lease"]) expect((await cli("put", "k", "1", flag, "")).code).toBe(64);
    expect(await client.get("k")).toMatchObject({ version: 13 });
    expect(await leftMsOf(client, "k")).toBeLessThanOrEqual(leftMs);

    const removals = [
      () => client.update("k", () => 1, { ttlMs: Number.POSITIVE_INFINITY }),
      () => client.transaction((tx) => tx.get("k").then(() => tx.put("k", "1", { ttlMs: Number.POSITIVE_INFINITY }))),
      () => http("?ttl=none", { "if-match": "*" }),
      async () => await cli("cas", "k", await revision(), "1", "--ttl", "none"),
      () => client.put("k", "1"),
    ];
    for (const remove of removals) {
      await client.put("k", "1", { ttlMs });
      await remove();
      expect(await leftMsOf(client, "k"), String(remove)).toBeUndefined();
    }

    const text = '{"id":1234567890123456789,"count":1}';
    await client.put("order", text);
    await expect(client.update("order", (old) => ({ ...old, count: 2 }))).rejects.toMatchObject({
      outcome: "not-applied",
      message: expect.stringContaining("1234567890123456789"),
    });
    await expect(client.update<unknown>("new", () => ({ seen: new Map() }))).rejects.toThrow('got Map at "seen"');
    expect(Buffer.from((await client.get("order"))?.value ?? []).toString()).toBe(text);
  });
});

it("the remaining time travels through a replacement, a restore and `backup put`", async () => {
  await withEmptyCluster({ flags: [] }, async (cluster) => {
    await cluster.start("n1", ["--form"]);
    const first = connectTo(cluster.node("n1").info.grpcUrl);
    const { id: lease } = await first.leases.grant(ttlMs);
    await first.put("leased", "v", { lease });
    await first.put("long", "v", { ttlMs });
    const leftMs = await leftMsAfterWait(first, "long");

    await cluster.start("n2", ["--join", cluster.node("n1").info.grpcUrl]);
    const { grpcUrl } = cluster.node("n2").info;
    await first.removeMember("n1", { allowDegraded: true });
    const second = connectTo(grpcUrl);
    // The transfer adds its own duration, but the two seconds do not start again.
    for (const key of ["long", "leased"]) expect(await leftMsOf(second, key)).toBeLessThan(ttlMs - 2_000);

    const file = join(cluster.directory, "saved.backup");
    const cli = (...words: string[]) => quorate([...words, "--endpoints", grpcUrl]);
    await eventually("a backup that has the short-lived key", async () => {
      await second.put("short", "v", { ttlMs: 3_000 });
      await rm(file, { force: true });
      await cli("backup", "save", file);
      return (await quorate(["backup", "get", file, "short"])).code === 0 || undefined;
    });
    await eventually(async () => expect(await second.get("short")).toBeUndefined());

    expect((await cli("backup", "put", file, "short")).stderr).toContain("has elapsed since the backup");
    expect(await second.get("short")).toBeUndefined();
    for (const key of ["long", "leased"]) {
      await second.delete(key);
      expect((await cli("backup", "put", file, key)).code).toBe(0);
      expect(await leftMsOf(second, key)).toBeLessThan(leftMs);
    }
    await second.leases.revoke(lease);
    expect((await cli("backup", "put", file, "leased")).stderr).toContain("--ttl none");
    expect((await cli("backup", "put", file, "leased", "--ttl", "none")).code).toBe(0);
    expect(await leftMsOf(second, "leased")).toBeUndefined();

    await cluster.start("r1", ["--form", "--restore", file]);
    const restored = connectTo(cluster.node("r1").info.grpcUrl);
    expect(await restored.get("short")).toBeUndefined();
    expect(await leftMsOf(restored, "long")).toBeLessThan(leftMs);
  });
});
