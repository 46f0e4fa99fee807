import { once } from "node:events";
import { readFileSync } from "node:fs";
import type { IncomingMessage, OutgoingHttpHeaders } from "node:http";
import { request } from "node:https";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { type Client, type ConnectOptions, type QuorateError, connect } from "@quorate/client";
import { type Cluster, createCluster, quorate } from "@quorate/harness";
import { eventually, hangMs } from "@quorate/harness/wait";
import { afterAll, beforeAll, describe, expect, it, onTestFinished, type TestContext } from "vitest";
import { requireProgram } from "../support/programs.ts";
import { type Installation, type Proxy, defaultProxies, startShippedNginx } from "./proxy-servers.ts";
import { longTimeoutFlags } from "./support/flags.ts";

async function cli(...args: readonly string[]): Promise<void> {
  expect(await quorate(args)).toMatchObject({ code: 0 });
}

let cluster: Cluster;
let token: string | undefined;
const pathOf = (name: string): string => join(cluster.directory, name);

async function createClusterAndCertificates(): Promise<void> {
  token = undefined;
  cluster = await createCluster({ flags: [] });
  await cli("cert", "node=127.0.0.1", "proxy=127.0.0.1", "--out", cluster.directory);
}

/** Runs a proxy until the test ends. */
async function useProxy(
  context: TestContext,
  name: string,
  start: (installation: Installation) => Promise<Proxy>,
): Promise<Proxy> {
  const proxy = await start({ program: requireProgram(context, name), folder: cluster.directory });
  onTestFinished(() => proxy.stop());
  return proxy;
}

function clientOf({ url }: Proxy, options: Partial<ConnectOptions> = {}): Client {
  const client = connect({ endpoints: [url], tls: { ca: pathOf("ca.pem") }, token, timeoutMs: hangMs, ...options });
  onTestFinished(() => client.close());
  return client;
}

async function callRest(
  { url }: Proxy,
  method: string,
  path: string,
  body?: string,
  headers: OutgoingHttpHeaders = {},
) {
  const authorization = token === undefined ? {} : { authorization: `Bearer ${token}` };
  const ca = readFileSync(pathOf("ca.pem"));
  const sent = request(url, { method, path, ca, agent: false, headers: { ...authorization, ...headers } });
  // Omit both length headers, as `curl -X POST` does.
  if (body === undefined) for (const name of ["content-length", "transfer-encoding"]) sent.removeHeader(name);
  const [response] = (await once(sent.end(body), "response")) as [IncomingMessage];
  return { status: response.statusCode, body: await text(response) };
}

/** Defines the tests that must pass through any proxy. */
function defineCommonTests(start: (context: TestContext) => Promise<Proxy>): void {
  it("a client writes several MiB through the proxy, in sequence and concurrently", async (context) => {
    const client = clientOf(await start(context), { discovery: false });
    for (let index = 0; index < 220; index++) await client.put("sequence", "x".repeat(10_000));
    // Use multi-byte keys and mixed sizes, so that only the encoded size predicts the size of the stream.
    const sizes = Array.from({ length: 1_500 }, (_, index) => (index % 300 === 7 ? 900_000 : 100));
    const keyOf = (index: number): string => `${"鍵".repeat(330)}${index}`;
    await Promise.all(sizes.map((size, index) => client.put(keyOf(index), new Uint8Array(size))));
    const entries = await Promise.all(sizes.map((_, index) => client.get(keyOf(index))));
    expect(entries.map((entry) => entry?.value.length)).toEqual(sizes);
  });

  it("a client with more waiting lock calls than the proxy allows streams keeps its lock, and all are served", async (context) => {
    const client = clientOf(await start(context), { discovery: false });
    const [held, gate] = [await client.lock("held"), await client.lock("gate", { ttlMs: hangMs })];
    const waiters: Promise<void>[] = [];
    const enqueue = async (): Promise<void> => (await client.lock("gate", { ttlMs: hangMs })).release();
    const countAhead = (): Promise<unknown> =>
      client.lock("gate", { ttlMs: hangMs, timeoutMs: 0 }).catch(({ metadata }: QuorateError) => metadata["ahead"]);
    // Each call costs nginx a connection to a node, and hundreds of TLS handshakes at once would overload a small host.
    while (waiters.length < 200) {
      waiters.push(...Array.from({ length: 10 }, enqueue));
      await eventually(async () => expect(await countAhead()).toBe(String(waiters.length + 1)));
    }
    await gate.release();
    await Promise.all(waiters);
    expect(held.signal.aborted).toBe(false);
    await held.release();
  });

  it("no write fails, and a watch and a waiter continue, while the proxy is reloaded", async (context) => {
    const proxy = await start(context);
    const client = clientOf(proxy, { discovery: false });
    const followed = client.follow({ prefix: "reload/" });
    const held = await client.lock("reload", { ttlMs: hangMs });
    const waiter = client.lock("reload", { ttlMs: hangMs });
    // The client moves to a new stream after every MiB, so it also tries to open one on the old connection.
    for (let index = 0; index < 300; index++) {
      if (index === 20) proxy.reload();
      await client.put("reloading", new Uint8Array(50_000));
    }
    await held.release();
    await (await waiter).release();
    await client.put("reload/end", "v");
    await eventually(() => expect(followed.has("reload/end")).toBe(true));
    await client.delete("reload/end");
  });

  it("a lease is renewed through the proxy by a POST without a body", async (context) => {
    const proxy = await start(context);
    const { lease } = JSON.parse((await callRest(proxy, "POST", "/v1/leases", '{"ttlMs":60000}')).body);
    expect(await callRest(proxy, "POST", `/v1/leases/${lease}/keep-alive`)).toMatchObject({ status: 200 });
  });

  it("the UI loads its script through the proxy, and only its own origin may write", async (context) => {
    const proxy = await start(context);
    const [, script] = /<script[^>]* src="\.\/([^"]+)"/.exec((await callRest(proxy, "GET", "/ui/")).body) ?? [];
    const origin = proxy.url;
    expect(await callRest(proxy, "GET", `/ui/${script}`, undefined, { origin })).toMatchObject({ status: 200 });
    const own = { origin, "sec-fetch-site": "same-origin" };
    expect(await callRest(proxy, "PUT", "/v1/kv/page", "v", own)).toMatchObject({ status: 201 });
    const foreign = { origin: "https://other.example", "sec-fetch-site": "cross-site" };
    expect(await callRest(proxy, "PUT", "/v1/kv/page", "v", foreign)).toMatchObject({ status: 403 });
  });
}

/** Forms a plaintext node for the enclosing suite. Returns a function that starts a proxy in front of it. */
function useDefaultProxy(name: keyof typeof defaultProxies): (context: TestContext) => Promise<Proxy> {
  beforeAll(async () => {
    await createClusterAndCertificates();
    await cluster.form({ name: "n1" });
  });
  afterAll(() => cluster.close());
  return (context) => useProxy(context, name, (installed) => defaultProxies[name](installed, cluster.node("n1").info));
}

// The full suite does not install these, so they run on request: PROXIES=haproxy,traefik.
for (const name of ["haproxy", "traefik"] as const) {
  if (process.env["PROXIES"]?.split(",").includes(name) !== true) continue;
  describe(`${name} with default settings, in front of a plaintext node`, () => {
    defineCommonTests(useDefaultProxy(name));
  });
}

describe("nginx with default settings, in front of a plaintext node", () => {
  const start = useDefaultProxy("nginx");

  defineCommonTests(start);

  it("a client survives nginx's limit of 1,000 requests per connection", async (context) => {
    const client = clientOf(await start(context), { discovery: false });
    for (let index = 0; index < 1_100; index++) await Promise.all([client.members(), client.put("busy", "v")]);
    expect((await client.members()).members).toHaveLength(1);
  });

  it("the client does not fall back to the member's plaintext URL", async (context) => {
    const proxy = await start(context);
    const client = clientOf(proxy);
    for (let index = 0; index < 20; index++) await client.put("secret", "v");
    expect(client.endpoints).toEqual([proxy.url]);
    await proxy.stop();
    await expect(client.get("secret", { timeoutMs: 1_000 })).rejects.toMatchObject({ outcome: "not-applied" });
  });

  it("a value above the proxy's body size limit fails with an error that names the limit", async (context) => {
    const client = clientOf(await start(context));
    await expect(client.put("large", new Uint8Array(2 ** 20))).rejects.toThrow("body size limit");
    await client.put("small", "v");
  });
});

describe("deploy/nginx/quorate.conf, in front of three nodes with TLS and authentication", () => {
  beforeAll(async () => {
    await createClusterAndCertificates();
    const flags = [
      "--listen-url",
      "https://127.0.0.1:0",
      "--listen-http-url",
      "https://127.0.0.1:0",
      "--cert-file",
      pathOf("node.pem"),
      "--key-file",
      pathOf("node.key"),
      "--trusted-ca-file",
      pathOf("ca.pem"),
      ...longTimeoutFlags,
    ];
    const { grpcUrl } = (await cluster.start("n1", ["--form", ...flags])).info;
    for (const name of ["n2", "n3"]) await cluster.start(name, ["--join", grpcUrl, ...flags]);
    const own = ["--cert", pathOf("client.pem"), "--key", pathOf("client.key")];
    const common = ["--endpoints", grpcUrl, "--cacert", pathOf("ca.pem"), ...own, "--timeout", `${hangMs}ms`];
    await cli("user", "add", "alice", "--role", "admin", "--out", pathOf("alice.token"), ...common);
    await cli("auth", "enable", "--token-file", pathOf("alice.token"), ...common);
    token = readFileSync(pathOf("alice.token"), "utf8").trim();
  });
  afterAll(() => cluster.close());

  const start = (context: TestContext): Promise<Proxy> => {
    const nodes = ["n1", "n2", "n3"].map((name) => cluster.node(name).info);
    return useProxy(context, "nginx", (installed) => startShippedNginx(installed, nodes));
  };

  defineCommonTests(start);

  it("supports the largest value, unusual keys, locks and watches", async (context) => {
    const proxy = await start(context);
    const client = clientOf(proxy, { discovery: false });
    await client.put("large", new Uint8Array(2 ** 20));
    expect(await callRest(proxy, "PUT", "/v1/kv/a//b%2Fc", "x".repeat(2 ** 20))).toMatchObject({ status: 201 });
    expect((await client.get("a//b/c"))?.value).toHaveLength(2 ** 20);
    await (await client.lock("job")).release();
    const followed = client.follow({ prefix: "followed/" });
    await client.put("followed/a", "v");
    await eventually(() => expect(followed.has("followed/a")).toBe(true));
    expect(client.endpoints).toEqual([proxy.url]);
  });

  it("passes on a read of several keys of the greatest length", async (context) => {
    const proxy = await start(context);
    const keys = [1, 2, 3, 4].map((last) => `key=${encodeURIComponent("鍵".repeat(341))}${last}`);
    const listed = await callRest(proxy, "GET", `/v1/kv?${keys.join("&")}`);
    expect(listed.status, listed.body).toBe(200);
  });

  it.for([20_000, 80_000])(
    "3,000 puts of %i bytes at once succeed or are refused, and another client keeps its lock",
    async (bytes, context) => {
      const proxy = await start(context);
      const held = await clientOf(proxy, { discovery: false }).lock("beside a burst");
      const client = clientOf(proxy, { discovery: false });
      const value = new Uint8Array(bytes);
      const results = await Promise.allSettled(
        Array.from({ length: 3_000 }, (_, n) => client.put(`burst/${n}`, value)),
      );
      const errors = results.flatMap((result) => (result.status === "rejected" ? [result.reason as QuorateError] : []));
      expect(errors.filter(({ reason, outcome }) => reason !== "OVERLOADED" || outcome !== "not-applied")).toEqual([]);
      expect(errors.length).toBeLessThan(results.length);
      expect(held.signal.aborted).toBe(false);
      await held.release();
    },
  );

  it("serves at once after its TLS handshakes with all nodes have timed out", async (context) => {
    const proxy = await start(context);
    const nodes = ["n1", "n2", "n3"].map((name) => cluster.node(name));
    // A connection that nginx has kept would wait instead of timing out, so there is a spare request for each node.
    const callEach = (method: string, path: string, headers?: OutgoingHttpHeaders) =>
      [...nodes, ...nodes].map(async () => (await callRest(proxy, method, path, undefined, headers)).status);
    const checkGrpc = () => callEach("POST", "/grpc.health.v1.Health/Check", { "content-type": "application/grpc" });
    for (const node of nodes) node.pause();
    const [rest, grpc] = [callEach("GET", "/livez"), checkGrpc()];
    let timeouts = 0;
    for (const status of rest) void status.then((code) => (timeouts += Number(code === 504)));
    await eventually(() => expect(timeouts).toBeGreaterThanOrEqual(5)).finally(() => {
      for (const node of nodes) node.resume();
    });
    const statuses = await Promise.all([...callEach("GET", "/livez"), ...checkGrpc(), ...grpc]);
    expect(new Set(statuses)).toEqual(new Set([200]));
    await Promise.all(rest);
  });

  it("blocks the peer service", async (context) => {
    expect(await callRest(await start(context), "POST", "/quorate.v1.Peer/Any")).toMatchObject({ status: 403 });
  });

  it("the CLI contacts only the proxy with --no-discovery", async (context) => {
    const { url } = await start(context);
    const flags = ["--endpoints", url, "--cacert", pathOf("ca.pem"), "--token-file", pathOf("alice.token")];
    await cli("put", "greeting", "hello", "--no-discovery", ...flags);
    const { stdout } = await quorate(["--no-discovery", "explain", "greeting", ...flags]);
    expect(stdout.match(/was not contacted: discovery is disabled/g)).toHaveLength(2);
  });

  it("writes continue while a node stops", async (context) => {
    const client = clientOf(await start(context), { discovery: false });
    // Round robin gives the session to one of the nodes; stopping each in turn covers it.
    for (const name of ["n1", "n2", "n3"]) {
      const node = cluster.node(name);
      await client.put("rolling", name);
      const stopped = node.stop();
      while (node.running()) await client.put("rolling", name);
      await stopped;
      await client.put("rolling", name);
      await cluster.start(name, [
        "--listen-url",
        node.info.grpcUrl,
        "--listen-http-url",
        node.info.httpUrl,
        "--cert-file",
        pathOf("node.pem"),
        "--key-file",
        pathOf("node.key"),
        "--trusted-ca-file",
        pathOf("ca.pem"),
      ]);
    }
    expect(Buffer.from((await client.get("rolling"))?.value ?? []).toString()).toBe("n3");
  });
});
