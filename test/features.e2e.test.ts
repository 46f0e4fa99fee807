import { readFileSync } from "node:fs";
import type { IncomingMessage } from "node:http";
import { request } from "node:https";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { type Client, connect } from "@quorate/client";
import { type Cluster, createCluster, createTempDirectory, quorate, startGateway } from "@quorate/harness";
import { eventually, hangMs } from "@quorate/harness/wait";
import { openLog } from "@quorate/log";
import { open } from "@quorate/node";
import { afterAll, beforeAll, beforeEach, expect, it, onTestFailed, onTestFinished } from "vitest";
import reminder from "./cluster/leases/reminder.ts";
import { type Tally, writeMachine } from "./cluster/support/reloaded-machine.ts";
import { fetchJson } from "./etcd/support/fetch-json.ts";
import { installPackages } from "./support/installations.ts";

// Tests every feature once, on three processes of the program as npm installs it from the tarballs, with TLS and
// authentication. The tests share the cluster, and the last ones change its members.

const project = createTempDirectory("features");
const script = join(project.path, "node_modules/.bin/quorate");
const timeouts = ["--request-timeout", "--reconfig-timeout"].flatMap((flag) => [flag, `${hangMs}ms`]);

const machines = ["cluster/leases/reminder.ts", "cluster/machines/borrowed.ts"].flatMap((file) => [
  "--machines",
  join(import.meta.dirname, file),
]);

let cluster: Cluster;
let tls: NonNullable<Cluster["tls"]>;
let client: Client;

beforeAll(async () => {
  await installPackages(project.path);
  cluster = await createCluster({ flags: timeouts, tls: true, script });
  const flags = machineFlags(1);
  await cluster.form(...["n1", "n2", "n3"].map((name) => ({ name, flags })));
  tls = cluster.tls!;
  client = connect({ endpoints: cluster.endpoints(), tls, timeoutMs: hangMs });
  // The common name of the client certificate.
  await client.auth.change({ addUser: "client" });
  await client.auth.change({ giveRole: { user: "client", role: "admin" } });
  await client.auth.change({ enabled: true });
});
beforeEach(() => onTestFailed(() => console.error(cluster.logs())));
afterAll(async () => {
  client.close();
  await cluster.close();
  project.remove();
});

function machineFlags(version: number): string[] {
  return [...machines, "--machines", writeMachine(cluster, "all", version)];
}

function clientAt(name: string, token?: string, discovery = true): Client {
  const made = connect({ endpoints: [cluster.node(name).info.grpcUrl], tls, token, discovery, timeoutMs: hangMs });
  onTestFinished(() => made.close());
  return made;
}

async function getText(key: string, from: Client = client): Promise<string | undefined> {
  const entry = await from.get(key);
  return entry && Buffer.from(entry.value).toString();
}

function runCli(...args: readonly string[]): ReturnType<typeof quorate> {
  const flags = ["--endpoints", cluster.endpoints().join(), "--cacert", tls.ca, "--cert", tls.cert, "--key", tls.key];
  return quorate([...flags, ...args], {
    cwd: cluster.directory,
    script,
    env: { QUORATE_TIMEOUT: `${hangMs}ms` },
  });
}

async function cli(...args: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await runCli(...args);
  expect(code, stdout + stderr).toBe(0);
  return stdout;
}

async function callRest(
  method: string,
  path: string,
  body?: string,
  name = "n2",
): Promise<readonly [number | undefined, string]> {
  const files = { ca: readFileSync(tls.ca), cert: readFileSync(tls.cert), key: readFileSync(tls.key) };
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    request(cluster.node(name).info.httpUrl + path, { method, ...files }, resolve)
      .on("error", reject)
      .end(body);
  });
  return [response.statusCode, await text(response)];
}

it("a client puts, compares, lists and deletes keys through different nodes", async () => {
  const { revision } = await client.put("kv/a", "1");
  await clientAt("n2").compareAndSet("kv/a", { revision }, "2");
  await expect(client.compareAndSet("kv/a", { revision }, "3")).rejects.toMatchObject({ outcome: "not-applied" });
  expect(await getText("kv/a", clientAt("n3"))).toBe("2");
  await client.put("kv/b", "1");
  await client.delete("kv/a");
  const keys: string[] = [];
  for await (const key of client.listKeys({ prefix: "kv/" })) keys.push(key);
  expect(keys).toEqual(["kv/b"]);
});

it("the writes of a committed transaction appear in a map from client.follow", async () => {
  const map = clientAt("n3").follow({ prefix: "txn/" });
  await client.transaction(async (transaction) => {
    await transaction.put("txn/a", "1");
    await transaction.put("txn/b", "2");
  });
  await eventually(async () => expect(await [...map.keys()].toSorted()).toEqual(["txn/a", "txn/b"]));
});

it("a state machine runs a transition, and its alarm fires", async () => {
  const instance = client.machine(reminder, "alarm");
  await instance.execute("set", { afterMs: 50 });
  await eventually(async () => expect((await instance.get()).state.rings).toBe(1));
});

it("the cluster runs an XState machine", async () => {
  const instance = client.machine("donut", "first");
  const before = (await instance.get()).state;
  await instance.execute("send", { type: "NEXT" });
  expect((await instance.get()).state).not.toEqual(before);
});

it("a transition sends a message and starts an effect, which a worker runs", async () => {
  const worker = client.work("tally", { echo: (input: unknown) => Promise.resolve(input) });
  onTestFinished(() => worker.close());
  await client.machine("tally", "sender").execute("start", { to: "receiver" });
  await client.machine("tally", "receiver").waitFor((state) => (state as Tally).message === 1, { timeoutMs: hangMs });
  await eventually(async () =>
    expect((await client.machine("tally", "sender").get()).state).toMatchObject({ effect: 1, alarm: 1, wrong: 0 }),
  );
});

it("a reload activates new code on every node", async () => {
  writeMachine(cluster, "all", 2);
  await cli("machines", "reload");
  for (const name of ["n1", "n2", "n3"]) {
    const { output } = await clientAt(name, undefined, false).machine("tally", "sender").execute("start", { to: name });
    expect(output).toBe(2);
  }
});

it("a write that is repeated with the same idempotency key is applied once", async () => {
  for (const name of ["n1", "n2"]) await clientAt(name).put("once", "x", { idempotencyKey: "first" });
  expect((await client.get("once"))?.version).toBe(1);
});

it("a key is deleted when its TTL expires or its lease is revoked", async () => {
  await client.put("expiring", "x", { ttlMs: 1_000 });
  const { id } = await client.leases.grant(20 * hangMs);
  await client.put("leased", "x", { lease: id });
  expect(await getText("leased")).toBe("x");
  await client.leases.revoke(id);
  await eventually(async () =>
    expect([await getText("leased"), await getText("expiring")]).toEqual([undefined, undefined]),
  );
});

it("a lock and a leadership pass to the next holder with a higher fencing token", async () => {
  const other = clientAt("n2");
  const lease = { ttlMs: 20 * hangMs };
  const first = await client.lock("job", lease);
  await expect(other.lock("job", { timeoutMs: 0 })).rejects.toMatchObject({ reason: "LOCKED" });
  const waiting = other.lock("job", lease);
  await first.release();
  expect((await waiting).fence).toBeGreaterThan(first.fence);

  const leader = await client.election("scheduler").campaign("a", lease);
  const campaigning = other.election("scheduler").campaign("b", lease);
  await leader.resign();
  expect((await campaigning).fence).toBeGreaterThan(leader.fence);
});

it("a client appends events to a log", async () => {
  await openLog<string>(client, "orders").append(["tea", "cup"]);
  const events: string[] = [];
  for await (const { event } of openLog<string>(clientAt("n3"), "orders").read()) events.push(event);
  expect(events).toEqual(["tea", "cup"]);
});

it("the cluster denies a request from a user without permission", async () => {
  await client.auth.change({ addUser: "guest" });
  const { token } = await client.auth.change({ addToken: "guest" });
  await expect(clientAt("n1", token).put("k", "x")).rejects.toMatchObject({ reason: "PERMISSION_DENIED" });
});

async function createUserToken(user: string, role?: string): Promise<string | undefined> {
  await client.auth.change({ addUser: user });
  if (role !== undefined) await client.auth.change({ giveRole: { user, role } });
  return (await client.auth.change({ addToken: user })).token;
}

async function forwardedTransactions(name: string): Promise<number> {
  const [, metrics] = await callRest("GET", "/metrics", undefined, name);
  return Number(/^quorate_transactions_forwarded_total (\d+)$/m.exec(metrics)?.[1] ?? 0);
}

it("contended writes are forwarded to one node under the caller's identity, with permissions still enforced", async () => {
  const names = ["n1", "n2", "n3"];
  await client.auth.change({ addRole: "writer" });
  await client.auth.change({ grant: { role: "writer", permission: { right: "write", on: "kv/hot/", prefix: true } } });
  // Clients that fail over could all end up at one node, which would leave nothing to forward.
  const clientsOf = (token: string | undefined) => names.map((name) => clientAt(name, token, false));
  const ann = clientsOf(await createUserToken("ann", "writer"));
  const bob = clientsOf(await createUserToken("bob", "writer"));
  const eve = clientsOf(await createUserToken("eve"));
  // oxlint-disable-next-line unicorn/no-thenable -- a transaction has a list of that name
  const twoKeyTxn = (other: string) => ({ then: ["hot/a", other].map((key) => ({ put: { key, value: "x" } })) });
  const denied = { reason: "PERMISSION_DENIED", outcome: "not-applied" };
  let rounds = 0;
  const runRound = async (): Promise<void> => {
    const once = { idempotencyKey: `round ${rounds++}` };
    const versionsOf = async (clients: readonly Client[]) =>
      new Set(await Promise.all(clients.map(async (one) => (await one.put("hot/a", "x", once)).version)));
    const [ofAnn, ofBob] = await Promise.all([
      versionsOf(ann),
      versionsOf(bob),
      ...ann.map((one) => one.txn(twoKeyTxn("hot/b"))),
      ...ann.map((one) => expect(one.txn(twoKeyTxn("cold"))).rejects.toMatchObject(denied)),
      ...eve.map((one) => expect(one.put("hot/a", "x", once)).rejects.toMatchObject(denied)),
    ]);
    // All nodes return one result for each user.
    expect([ofAnn.size, ofBob.size, new Set([...ofAnn, ...ofBob]).size]).toEqual([1, 1, 2]);
  };
  // Forwarding starts once the nodes have encountered each other's locks. A round sends three permitted writes to each
  // node.
  for (let forwarded = 0; forwarded < 12;) {
    expect(rounds).toBeLessThan(200);
    await runRound();
    forwarded = (await Promise.all(names.map(forwardedTransactions))).reduce((sum, count) => sum + count);
  }
  const entries = await Promise.all(["hot/a", "hot/b", "cold"].map((key) => client.get(key)));
  expect(entries.map((entry) => entry?.version)).toEqual([5 * rounds, 3 * rounds, undefined]);
});

it("a node serves REST, metrics and the visualizer", async () => {
  expect((await callRest("PUT", "/v1/kv/rest", "hello"))[0]).toBe(201);
  expect(await callRest("GET", "/v1/kv/rest")).toEqual([200, "hello"]);
  expect(await callRest("GET", "/metrics")).toEqual([200, expect.stringContaining("quorate_cluster_members 3")]);
  expect(await callRest("GET", "/ui/")).toEqual([200, expect.stringContaining("<script")]);
});

it("the CLI and its diagnostics work against the cluster", async () => {
  await cli("put", "cli", "hello");
  expect(await cli("explain", "cli")).toContain("n3");
  const { stdout } = await runCli("doctor");
  expect(stdout).toMatch(/^ok +n3 /m);
  // The disk's latency is the host's, and not under test.
  expect(stdout).not.toMatch(/^must +(?!\w+ disk: .*sync)/m);
});

it("the CLI exports and imports keys", async () => {
  await client.put("exported/a", "1");
  await cli("export", "--prefix", "exported/", "keys.jsonl");
  await client.delete("exported/a");
  await cli("import", "keys.jsonl");
  expect(await getText("exported/a")).toBe("1");
});

it("the etcd gateway serves a key that it stored before a restart", async () => {
  const flags = ["--cacert", tls.ca, "--cert", tls.cert, "--key", tls.key];
  let gateway = await startGateway(cluster, { flags, script: `${script}-etcd` });
  onTestFinished(async () => void (await gateway.stop()));
  const entry = { key: btoa("greeting"), value: btoa("hello") };
  await fetchJson("POST", `${gateway.url}/v3/kv/put`, entry);
  gateway = await gateway.restart();
  expect(await fetchJson("POST", `${gateway.url}/v3/kv/range`, { key: entry.key })).toMatchObject({ kvs: [entry] });
});

it("the cluster survives an interrupted backup, and a complete backup restores into a new cluster", async () => {
  await client.put("saved", "x");
  const interrupt = new AbortController();
  await client.backup({ signal: interrupt.signal });
  interrupt.abort();
  await cli("backup", "save", "all.backup");
  const restored = await cluster.start("restored", ["--form", "--restore", join(cluster.directory, "all.backup")]);
  onTestFinished(async () => void (await restored.stop()));
  expect(await getText("saved", clientAt("restored"))).toBe("x");
});

async function listMembers(): Promise<string[]> {
  return (await client.members()).members.map(({ name }) => name);
}

it("a standby serves clients, and autopilot promotes it in place of a voter that leaves", async () => {
  await cluster.start("s1", ["--role", "standby", "--join", cluster.endpoints().join(), ...machineFlags(2)]);
  expect(await getText("saved", clientAt("s1", undefined, false))).toBe("x");
  await client.removeMember("n3");
  await cluster.node("n3").waitForExit();
  await client.autopilot.set({ voters: 3 });
  await eventually(async () => expect(await client.members()).toMatchObject({ joint: false, members: { length: 3 } }));
  await client.autopilot.disable();
  expect(await listMembers()).toEqual(["n1", "n2", "s1"]);
});

it("the cluster serves while a member is dead, and replaces it with an embedded node", async () => {
  await cluster.node("s1").kill();
  await client.put("degraded", "x");
  const certificates = join(cluster.directory, "certs");
  const embedded = await open({
    name: "n4",
    dir: join(cluster.directory, "n4"),
    timeoutMs: hangMs,
    listen: "https://127.0.0.1:0",
    join: cluster.endpoints(),
    tls: { trustedCaFile: tls.ca, certFile: join(certificates, "node.pem"), keyFile: join(certificates, "node.key") },
  });
  onTestFinished(() => embedded.close());
  await client.removeMember("s1");
  expect(await listMembers()).toEqual(["n1", "n2", "n4"]);
  await cluster.node("n2").kill();
  expect(await getText("degraded", embedded)).toBe("x");
});

it("two voters and a witness keep serving when a voter dies", async () => {
  await Promise.all(cluster.runningNodes().map((node) => node.kill()));
  await cluster.form({ name: "v1" }, { name: "v2" });
  await cluster.start("w1", ["--role", "witness", "--join", cluster.endpoints().join()]);
  const survivor = clientAt("v1", undefined, false);
  await survivor.put("before", "x");
  await cluster.settle("v1");
  await cluster.node("v2").kill();
  await survivor.put("after", "x");
  expect(await getText("before", survivor)).toBe("x");
});
