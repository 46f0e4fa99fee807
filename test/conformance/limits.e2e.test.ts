// oxlint-disable unicorn/no-thenable -- `then` is a field of the transaction document.
import { randomUUID } from "node:crypto";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { type Client, connect } from "@quorate/client";
import { startNode } from "@quorate/harness";
import { eventually, hangMs } from "@quorate/harness/wait";
import type { EmbeddedNode } from "@quorate/node";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { runCli } from "../../apps/node/src/cli/fake-cluster.test-support.ts";
import { useNodes } from "./nodes.ts";

// The limits of docs/reference/limits.md in combination, each at its maximum, at the lowest, the default and the highest
// value limit. Whatever the cluster accepts must also be read, watched, ended, exported and restored.

const mebibyte = 1024 * 1024;
const padToMaxKeyLength = (name: string): string => name.padEnd(1_024, "k");
const buildArray = <Item>(length: number, item: (index: number) => Item): Item[] =>
  Array.from({ length }, (_, index) => item(index));
const newIdempotencyKey = () => ({ idempotencyKey: randomUUID().padEnd(255, "i") });
const ttlMs = 24 * 3_600_000;

/** Two voters, a standby, and a client of each. */
interface Cluster {
  readonly folder: string;
  readonly valueBytesMax: number;
  readonly nodes: readonly [EmbeddedNode, EmbeddedNode, EmbeddedNode];
  readonly clients: readonly [Client, Client, Client];
  /** Returns a value of the maximum size, or of the fraction `share` of that size. */
  readonly value: (share?: number) => string;
}

function clientOf(url: string): Client {
  return connect({ endpoints: [url], discovery: false, timeoutMs: hangMs });
}

async function cli(url: string, ...argv: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await runCli([...argv, "--endpoints", url, "--timeout", `${hangMs}ms`], { connect });
  expect(code === 0 ? "" : stderr).toBe("");
  return stdout;
}

/** Resumes like a browser, because a standby ends the stream if its voter stalls. */
async function* serverSentEvents(url: string, signal: AbortSignal): AsyncGenerator<{ kind: string; data: string }> {
  const headers: Record<string, string> = { accept: "text/event-stream" };
  for (let retryMs = 0; ; await sleep(retryMs, undefined, { signal })) {
    const { body, status } = await fetch(url, { headers, signal });
    expect(status).toBe(200);
    let text = "";
    for await (const chunk of body?.pipeThrough(new TextDecoderStream()) ?? []) {
      const events = (text + chunk).split("\n\n");
      text = events.pop() ?? "";
      retryMs = Number(/^retry: (\d+)$/.exec(events[0] ?? "")?.[1] ?? retryMs);
      for (const [, kind = "", id = "", data = ""] of events
        .join("\n")
        .matchAll(/^event: (\w+)\nid: (.*)\ndata: (.*)/gm)) {
        headers["last-event-id"] = id;
        yield { kind, data };
      }
    }
  }
}

/**
 * Records the number of keys after each group of changes, as seen by `client.follow` on a voter and on the standby, and
 * by server-sent events on the standby.
 */
async function observeKeyCounts(
  { nodes, clients }: Cluster,
  prefix: string,
): Promise<() => readonly (readonly number[])[]> {
  const maps = [clients[1].follow({ prefix }), clients[2].follow({ prefix })];
  const stop = new AbortController();
  onTestFinished(() => {
    for (const map of maps) map.close();
    stop.abort();
  });
  await Promise.all(maps.map(({ ready }) => ready));
  const sizes = maps.map((map) => {
    const seen = new Set<number>();
    map.on("change", () => seen.add(map.size));
    return seen;
  });
  const url = `${nodes[2].httpUrl}/v1/watch?keys-only=true&prefix=${prefix}`;
  const [keys, overSse, synced] = [new Set<string>(), new Set<number>(), Promise.withResolvers<void>()];
  const read = async (): Promise<void> => {
    let isLoading = true;
    let size: number | undefined;
    for await (const { kind, data } of serverSentEvents(url, stop.signal)) {
      const { key, more } = JSON.parse(data) as { key: string; more?: true };
      if (kind === "reset") keys.clear();
      if (kind === "put" || kind === "delete") keys[kind === "put" ? "add" : "delete"](key);
      if (kind === "reset" || kind === "synced") isLoading = kind === "reset";
      if (isLoading || more) continue;
      // A reload can also bring a change.
      if (kind === "put" || kind === "delete" || keys.size !== (size ?? keys.size)) overSse.add(keys.size);
      size = keys.size;
      synced.resolve();
    }
  };
  let failure: unknown;
  read().catch((error: unknown) => synced.reject((failure = error)));
  await synced.promise;
  return () => {
    expect(failure).toBeUndefined();
    return [...sizes, overSse].map((seen) => [...seen]);
  };
}

/** Grants a lease, and attaches `count` of the longest keys. */
async function grantLeaseWithKeys({ clients: [client] }: Cluster, prefix: string, count: number): Promise<string> {
  const { id: lease } = await client.leases.grant(ttlMs);
  const puts = buildArray(count, (index) => ({
    put: { key: padToMaxKeyLength(`${prefix}${index}/`), value: "v", lease },
  }));
  while (puts.length > 0) await client.txn({ then: puts.splice(0, 128) }, newIdempotencyKey());
  return lease;
}

const combinations: Readonly<Record<string, (cluster: Cluster) => Promise<void>>> = {
  async "the largest put succeeds with a condition, an idempotency key, and a TTL or a lease"({ clients, value }) {
    const [client, , standbyClient] = clients;
    const { id: lease } = await client.leases.grant(ttlMs);
    for (const [index, expiry] of [{}, { ttlMs }, { lease }].entries()) {
      const [key, options] = [
        padToMaxKeyLength(`kept/put/${index}`),
        { ifAbsent: true, ...expiry, ...newIdempotencyKey() },
      ];
      const first = await standbyClient.put(key, value(), options);
      expect(await client.put(key, value(), options)).toEqual(first);
      expect((await standbyClient.get(key))?.value.length).toBe(value().length);
    }
    await expect(client.put("k", `${value()}v`)).rejects.toMatchObject({ reason: "VALUE_TOO_LARGE" });
  },

  async "the largest transaction reaches watchers atomically"(cluster) {
    const [client, , standbyClient] = cluster.clients;
    const { id: lease } = await client.leases.grant(ttlMs);
    const seen = await observeKeyCounts(cluster, "txn/");
    const value = "v".repeat(Math.min(cluster.valueBytesMax, mebibyte / 128));
    const compare = buildArray(128, (index) => ({
      key: padToMaxKeyLength(`txn/compared/${index}/`),
      absent: true as const,
    }));
    const keys = buildArray(128, (index) => padToMaxKeyLength(`txn/written/${index}/`));
    const then = keys.map((key, index) => ({ put: { key, value, ...(index % 2 === 0 ? { lease } : { ttlMs }) } }));
    const otherwise = buildArray(128, (index) => ({ get: { key: padToMaxKeyLength(`txn/read/${index}/`) } }));
    expect(await standbyClient.txn({ compare, then, else: otherwise }, newIdempotencyKey())).toMatchObject({
      succeeded: true,
    });
    await eventually(() => expect(seen()).toEqual(buildArray(3, () => [128])));
    await client.txn({ then: keys.map((key) => ({ delete: { key } })) }, newIdempotencyKey());
    await eventually(() => expect(seen()).toEqual(buildArray(3, () => [128, 0])));
  },

  async "a full lease with the largest value and a lock is revoked atomically"(cluster) {
    const [client, other, standbyClient] = cluster.clients;
    const lease = await grantLeaseWithKeys(cluster, "lease/", 999);
    await client.put(padToMaxKeyLength("lease/last"), cluster.value(), { lease, ...newIdempotencyKey() });
    await expect(client.put("lease/more", "v", { lease })).rejects.toMatchObject({ reason: "INVALID_ARGUMENT" });
    expect((await standbyClient.leases.status(lease)).keys).toHaveLength(1_000);
    expect(await Array.fromAsync(standbyClient.listKeys({ prefix: "lease/", snapshot: true }), () => 0)).toHaveLength(
      1_000,
    );
    const name = "n".repeat(512);
    const request = { method: "POST", headers: { "content-type": "application/json" } };
    const body = JSON.stringify({ lease, value: "v".repeat(4_096) });
    expect((await fetch(`${cluster.nodes[0].httpUrl}/v1/locks/${name}/acquire`, { ...request, body })).ok).toBe(true);
    const seen = await observeKeyCounts(cluster, "lease/");
    const next = other.lock(name, { ttlMs }).then(async (lock) => {
      const left = await Array.fromAsync(other.listKeys({ prefix: "lease/" }));
      await lock.release();
      return left;
    });
    await standbyClient.leases.revoke(lease);
    expect(await next).toEqual([]);
    await eventually(() => expect(seen()).toEqual(buildArray(3, () => [0])));
  },

  async "a lease with more values than one transaction can lock is revoked"({ clients, value }) {
    const [client, other] = clients;
    const { id: lease } = await client.leases.grant(ttlMs);
    const count = Math.min(17, Math.ceil((17 * mebibyte) / value().length));
    for (let index = 0; index < count; index++)
      await client.put(`heavy/${index}`, value(), { lease, ...newIdempotencyKey() });
    await other.leases.revoke(lease);
    expect(await Array.fromAsync(client.listKeys({ prefix: "heavy/" }))).toEqual([]);
  },

  async "concurrent large transactions on one key all commit, and no watch shows a partial one"(cluster) {
    const seen = await observeKeyCounts(cluster, "group/");
    const value = cluster.value(1 / 32);
    const run = (index: number) => {
      const keys = ["group", ...buildArray(24, (at) => padToMaxKeyLength(`group/${index}/${at}/`))];
      return cluster.clients[index % 3]?.txn(
        { then: keys.map((key) => ({ put: { key, value } })) },
        newIdempotencyKey(),
      );
    };
    await Promise.all(buildArray(9, run));
    await eventually(() => expect(seen().map((sizes) => sizes.at(-1))).toEqual(buildArray(3, () => 9 * 24)));
    expect(seen().flatMap((sizes) => sizes.filter((size) => size % 24 !== 0))).toEqual([]);
    expect(await cli(cluster.nodes[2].url, "del", "--prefix", "group/")).toBe(`${9 * 24}\n`);
  },

  async "a lock with the longest name serves a paged queue of the largest entries"({ clients, nodes }) {
    const [name, options] = ["q".repeat(512), { ttlMs, value: "v".repeat(4_096) }];
    const first = await clients[0].lock(name, options);
    const served = Promise.all(buildArray(70, async () => (await clients[1].lock(name, options)).release()));
    const fetchLockState = async (): Promise<unknown> => (await fetch(`${nodes[0].httpUrl}/v1/locks/${name}`)).json();
    await eventually(async () => expect(await fetchLockState()).toMatchObject({ waiting: 70 }));
    await first.release();
    expect(await served).toHaveLength(70);
  },

  async "roles with the longest names and permissions do not depend on the value limit"({ clients: [{ auth }] }) {
    const role = "r".repeat(256);
    await auth.change({ addRole: role });
    const grant = (index: number) => ({
      role,
      permission: { right: "read" as const, on: padToMaxKeyLength(`kv/${index}`), prefix: true },
    });
    for (let index = 0; index < 4; index++) await auth.change({ grant: grant(index) });
    await expect(auth.change({ deleteRole: role })).resolves.toBeDefined();
  },

  async "a session never batches valid requests into an oversized message"({ clients: [client], value }) {
    const compare = [{ key: "a", value: value() }];
    const reads = buildArray(128, () => ({ get: { key: "a" } }));
    const results = await Promise.allSettled([
      ...buildArray(3, () => client.txn({ compare })),
      ...buildArray(260, () => client.txn({ then: reads, else: reads })),
      client.txn({ compare: buildArray(5, () => ({ key: "a", value: "v".repeat(mebibyte) })) }),
      client.get("a"),
    ]);
    const failed = results.flatMap((result, index) => (result.status === "rejected" ? [[index, result.reason]] : []));
    expect(failed).toMatchObject([[263, { reason: "VALUE_TOO_LARGE", outcome: "not-applied" }]]);
  },

  async "the largest keys and a full lease are exported, imported, backed up and restored"(cluster) {
    const { folder, clients, nodes, value } = cluster;
    // Control characters take six bytes each in JSON.
    await clients[0].put("kept/".padEnd(1_024, "\u0001"), value().replaceAll("v", "\u0001"), {
      ttlMs,
      ...newIdempotencyKey(),
    });
    const contentsOf = (client: Client) =>
      Array.fromAsync(client.list({ prefix: "kept/", limit: 10_000 }), ({ key, value: { length } }) => [key, length]);
    const contents = await contentsOf(clients[2]);
    const [exported, backup] = [join(folder, "kept.jsonl"), join(folder, "full.backup")];
    await cli(nodes[2].url, "export", "--prefix", "kept/", exported);
    await cli(nodes[0].url, "del", "--prefix", "kept/");
    await cli(nodes[2].url, "import", exported);
    const lease = await grantLeaseWithKeys(cluster, "restored/", 1_000);
    await cli(nodes[0].url, "backup", "save", backup);
    const limit = ["--max-value-bytes", `${cluster.valueBytesMax}B`, "--request-timeout", `${hangMs}ms`];
    const flags = ["--form", "--restore", backup, ...limit];
    const node = await startNode({ name: "r", directory: join(folder, "r"), flags });
    onTestFinished(async () => void (await node.kill()));
    const restored = clientOf(node.info.grpcUrl);
    onTestFinished(() => restored.close());
    expect(await contentsOf(restored)).toEqual(contents);
    expect((await restored.leases.status(lease)).keys).toHaveLength(1_000);
    await restored.leases.revoke(lease);
    expect(await Array.fromAsync(restored.listKeys({ prefix: "restored/" }))).toEqual([]);
  },
};

describe.each([1, mebibyte, 2 * mebibyte])("a cluster with a value size limit of %i bytes", (valueBytesMax) => {
  const { folder, start } = useNodes();
  let cluster: Cluster;

  beforeAll(async () => {
    const options = { valueBytesMax, machines: [] };
    const first = await start("n1", options);
    const joining = { ...options, join: [first.url] };
    const nodes = [first, await start("n2", joining), await start("s1", { ...joining, role: "standby" })] as const;
    const clients = [clientOf(nodes[0].url), clientOf(nodes[1].url), clientOf(nodes[2].url)] as const;
    const value = (share = 1): string => "v".repeat(Math.ceil(share * valueBytesMax));
    cluster = { folder, valueBytesMax, nodes, clients, value };
  });

  afterAll(() => {
    for (const client of cluster.clients) client.close();
  });

  it.each(Object.entries(combinations))("%s", (_, run) => run(cluster));
});
