import { once } from "node:events";
import { type Socket, connect as connectTcp } from "node:net";
import { text } from "node:stream/consumers";
import { type Client, connect } from "@quorate/client";
import { hangMs } from "@quorate/harness/wait";
import { prefixDeletionAdvice, unknownOutcomeAdvice } from "@quorate/primitives";
import { ServiceError } from "@quorate/services/internal";
import { describe, expect, it, vi } from "vitest";
import { runCli } from "../cli/fake-cluster.test-support.ts";
import { addAdministrator, createTestNodes } from "../embedded/cluster.test-support.ts";
import { connectClient } from "./client.test-support.ts";
import { startTestServers, tokenOf } from "./interfaces.test-support.ts";

/** More than the keys of one call. */
const count = 1_100;
const keysOf = (prefix: string, length = count): string[] => Array.from({ length }, (_, index) => prefix + index);
const listKeys = (client: Client): Promise<string[]> => Array.fromAsync(client.listKeys());
const putAll = (client: Client, keys: readonly string[], value = "") =>
  Promise.all(keys.map((key) => client.put(key, value)));

async function deleteOverRest(url: string | undefined, query: string, token?: string) {
  const headers = token === undefined ? {} : { authorization: `Bearer ${token}` };
  const response = await fetch(`${url}/v1/kv${query}`, { method: "DELETE", headers });
  return { ...((await response.json()) as object), status: response.status };
}

it("every interface deletes all pages of a prefix and nothing else, also through a standby", async () => {
  const { start } = createTestNodes();
  const voter = await start("voter", { http: "http://127.0.0.1:0" });
  const standby = await start("standby", { join: [voter.url], role: "standby", http: "http://127.0.0.1:0" });
  const token = await addAdministrator(voter);
  await putAll(
    voter,
    "abcde".split("").flatMap((name) => [name, ...keysOf(`${name}/`)]),
  );
  const progress: number[] = [];
  expect(await voter.deletePrefix("a/", { onProgress: (deleted) => progress.push(deleted) })).toEqual({
    deleted: count,
  });
  expect(progress).toEqual([1_024, count]);

  await voter.auth.change({ enabled: true });
  const proxied = connectClient(standby.url, { discovery: false, token });
  expect(await proxied.deletePrefix("b/")).toEqual({ deleted: count });
  expect(await deleteOverRest(voter.httpUrl, "?prefix=c/", token)).toEqual({ status: 200, deleted: count });
  expect(await deleteOverRest(standby.httpUrl, "?prefix=d/", token)).toEqual({ status: 200, deleted: count });
  const flags = ["--endpoints", voter.url, "--token", token, "--timeout", `${hangMs}ms`];
  expect((await runCli(["del", "--prefix", "e/", ...flags], { connect })).stdout).toBe(`${count}\n`);
  expect(await listKeys(proxied)).toEqual("abcde".split(""));
  expect(await proxied.deletePrefix("a/")).toEqual({ deleted: 0 });
});

it("limits a page by the size of its values, and deletes keys with a TTL or a lease", async () => {
  const node = await createTestNodes().start("n1");
  await putAll(node, keysOf("k/large-", 4), "x".repeat(300_000));
  const { id } = await node.leases.grant(600_000);
  await Promise.all([node.put("k/leased", "", { lease: id }), node.put("k/ttl", "", { ttlMs: 600_000 })]);
  const progress: number[] = [];
  await node.deletePrefix("k/", { onProgress: (deleted) => progress.push(deleted) });
  expect([progress[0], progress.at(-1), await listKeys(node), (await node.leases.status(id)).keys]).toEqual([
    1,
    6,
    [],
    [],
  ]);
});

describe("deleting a prefix", () => {
  async function start() {
    const grants = (["read", "write"] as const).map((right) => ({ right, on: "kv/a/1", isPrefix: true }));
    const servers = await startTestServers({ narrow: grants });
    const client = connectClient(servers.url, { token: tokenOf("root") });
    const rest = async (query: string) =>
      (await servers.http.inject({ method: "DELETE", url: `/v1/kv${query}` })).json();
    return { ...servers, client, rest };
  }

  it("needs a confirmation for the empty prefix", async () => {
    const { client, rest } = await start();
    await putAll(client, ["a", "b"]);
    const rejected = { reason: "INVALID_ARGUMENT", outcome: "not-applied" };
    await expect(client.deletePrefix("")).rejects.toMatchObject(rejected);
    await expect(client.deletePrefix(undefined as never, { all: true })).rejects.toMatchObject(rejected);
    expect([await rest(""), await rest("?prefix=&all=")]).toMatchObject([rejected, rejected]);
    expect(await rest("?all=true")).toEqual({ deleted: 2 });
  });

  it("needs permissions for the whole prefix", async () => {
    const { client, url, enable } = await start();
    await putAll(client, ["a/1", "a/2"]);
    await enable();
    const narrow = connectClient(url, { token: tokenOf("narrow") });
    await expect(narrow.deletePrefix("a/")).rejects.toMatchObject({ reason: "PERMISSION_DENIED" });
    expect([await narrow.deletePrefix("a/1"), await listKeys(client)]).toEqual([{ deleted: 1 }, ["a/2"]]);
  });

  const isOnSecondPage = (number: number): boolean => number > 1_024 && number <= count;

  /** Starts a node on which the deletions with these numbers fail, counted from the last `fill`. */
  async function startFailing(isFailing: (number: number) => boolean, outcome: "not-applied" | "unknown") {
    const { client, rest, replica, url } = await start();
    const message = outcome === "unknown" ? `no space; ${unknownOutcomeAdvice}` : "no space; nothing was applied";
    const change = replica.change.bind(replica);
    let calls: number | undefined;
    vi.spyOn(replica, "change").mockImplementation((...args) =>
      calls !== undefined && isFailing(++calls)
        ? Promise.reject(new ServiceError("NOSPACE", message, {}, outcome))
        : change(...args),
    );
    const fill = async (): Promise<void> => {
      calls = undefined;
      await putAll(client, keysOf("a/"));
      calls = 0;
    };
    const overGrpc = () => client.deletePrefix("a/").catch((error: unknown) => error);
    return { client, url, fill, interfaces: [overGrpc, () => rest("?prefix=a/")] };
  }

  it.each([
    ["one key has an unknown outcome", (number: number) => number === 1_024, "unknown", 1_023],
    ["the second page fails", isOnSecondPage, "not-applied", 1_024],
  ] as const)(
    "is not reported as not applied if %s, and can be repeated (R16)",
    async (_, isFailing, outcome, deleted) => {
      const { fill, interfaces } = await startFailing(isFailing, outcome);
      for (const remove of interfaces) {
        await fill();
        expect(await remove()).toMatchObject({ outcome: "unknown", metadata: { deleted: String(deleted) } });
        expect(await remove()).toEqual({ deleted: count - deleted });
      }
    },
  );

  it.each([
    ["before a key is known to be deleted", (number: number) => number <= 1_024, "unknown"],
    ["on the second page", isOnSecondPage, "not-applied"],
  ] as const)("advises only to repeat it if it fails %s", async (_, isFailing, outcome) => {
    const { url, fill, interfaces } = await startFailing(isFailing, outcome);
    const flags = ["--endpoints", url, "--timeout", `${hangMs}ms`];
    const overCli = async () => (await runCli(["del", "--prefix", "a/", ...flags], { connect })).stderr;
    for (const remove of [...interfaces, overCli]) {
      await fill();
      const failure: unknown = await remove();
      const said = failure instanceof Error ? failure.message : JSON.stringify(failure);
      expect(said.split(prefixDeletionAdvice)).toHaveLength(2);
      expect(said).not.toMatch(/idempotency|nothing was applied/);
    }
  });

  it("says how many keys it has deleted when it is cancelled", async () => {
    const { client, fill } = await startFailing(() => false, "unknown");
    await fill();
    const controller = new AbortController();
    await expect(
      client.deletePrefix("a/", { signal: controller.signal, onProgress: () => controller.abort() }),
    ).rejects.toThrow(
      `failed after deleting at least 1024 keys: the deletion was cancelled: its AbortSignal was aborted; ${prefixDeletionAdvice}`,
    );
  });

  it("reports how far it got after Ctrl-C, and finishes when the command is repeated", async () => {
    const controller = new AbortController();
    const { url, fill } = await startFailing((number) => {
      if (number === 1_025) controller.abort("SIGINT");
      return false;
    }, "unknown");
    await fill();
    const argv = ["del", "--prefix", "a/", "--endpoints", url, "--timeout", `${hangMs}ms`];
    const { code, stderr } = await runCli(argv, { connect, interruption: controller.signal });
    expect([code, stderr]).toEqual([6, expect.stringMatching(/at least 1024 keys.*repeat the deletion/s)]);
    expect((await runCli(argv, { connect })).code).toBe(0);
    expect(await listKeys(connectClient(url))).toEqual([]);
  });

  it("returns to the keys that were not applied", async () => {
    const { fill, interfaces } = await startFailing((number) => number === 1 || number === 5, "not-applied");
    for (const remove of interfaces) {
      await fill();
      expect(await remove()).toEqual({ deleted: count });
    }
  });

  it("stops after the current page if a REST client has left", async () => {
    const { client, http, replica } = await start();
    await putAll(client, keysOf("a/"));
    const { port } = new URL(await http.listen({ host: "127.0.0.1", port: 0 }));
    const accepted = once(http.server, "connection") as Promise<[Socket]>;
    const socket = connectTcp({ port: Number(port), host: "127.0.0.1", allowHalfOpen: true });
    const hasLeft = accepted.then(([own]) => once(own, "end"));
    const change = replica.change.bind(replica);
    vi.spyOn(replica, "change").mockImplementation((...args) => hasLeft.then(() => change(...args)));
    socket.end("DELETE /v1/kv?prefix=a/ HTTP/1.1\r\nhost: localhost\r\n\r\n");
    expect(await text(socket)).toContain('"deleted":"1024"');
    expect(await listKeys(client)).toHaveLength(count - 1_024);
  });
});
