import { randomBytes } from "node:crypto";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { type Client, connect } from "@quorate/client";
import { type Cluster, createCluster, httpRequest, planMember, quorate, spawnMember } from "@quorate/harness";
import { Wire, startProxy } from "@quorate/harness/network";
import { freePort } from "@quorate/harness/ports";
import { eventually } from "@quorate/harness/wait";
import { services } from "@quorate/protos/contract";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { connectTo } from "../etcd/support/connection.ts";
import { requireProgram } from "../support/programs.ts";
import { defaultProxies } from "./proxy-servers.ts";
import { connectRawNode } from "./support/raw.ts";

// Every call finishes in about the time of its bytes on a link of 2 Mbit/s, and sends them about once.

// The cases mostly wait.
vi.setConfig({ maxConcurrency: 20 });

const bandwidth = { bytesPerSecond: 250_000, delayMs: 10 };
const megabyte = 1_000_000;
const timeoutMs = 60_000;
const flags = ["--machines", join(import.meta.dirname, "machines/box.ts")];
const text = (bytes = megabyte): string => randomBytes(bytes / 2).toString("hex");
const times = <Item>(count: number, make: (index: number) => Item): Item[] =>
  Array.from({ length: count }, (_, index) => make(index));

/** The two sides of a slow link. `prefix` is unique to the case. */
interface Sides {
  readonly near: Client;
  readonly far: Client;
  readonly grpcUrl: string;
  readonly prefix: string;
  readonly rest: (method: string, path: string, body?: string) => ReturnType<typeof httpRequest>;
  readonly cli: (...args: string[]) => Promise<string>;
  readonly file: string;
}

interface Case {
  /** The megabytes that have to cross the link. */
  readonly megabytes: number;
  readonly prepare?: (sides: Sides) => Promise<unknown>;
  readonly run: (sides: Sides) => Promise<unknown>;
}

const putLarge =
  (count: number) =>
  async ({ near, prefix }: Sides) => {
    for (let index = 0; index < count; index++) await near.put(`${prefix}${index}`, text());
  };
const putSmall = ({ near, prefix }: Sides) =>
  Promise.all(times(1_000, (index) => near.put(`${prefix}${index}`, text(1_000))));
const setState = ({ near, prefix }: Sides) => near.machine("box", prefix).execute("set", text());

async function countUntilSynced({ far, prefix }: Pick<Sides, "far" | "prefix">): Promise<number> {
  let puts = 0;
  for await (const { type } of far.watch({ prefix })) {
    if (type === "synced") break;
    if (type === "put") puts++;
  }
  return puts;
}

const cases: Readonly<Record<string, Case>> = {
  "a get": {
    megabytes: 1,
    prepare: putLarge(1),
    run: async ({ far, prefix }) => expect((await far.get(`${prefix}0`))?.value).toHaveLength(megabyte),
  },
  "a put with an idempotency key": {
    megabytes: 1,
    run: ({ far, prefix }) => far.put(prefix, text(), { idempotencyKey: prefix }),
  },
  "a transaction function": {
    megabytes: 2,
    prepare: putLarge(1),
    run: ({ far, prefix }) =>
      far.transaction(async (tx) => {
        expect((await tx.get(`${prefix}0`))?.value).toHaveLength(megabyte);
        await tx.put(`${prefix}1`, text());
      }),
  },
  "a list": {
    megabytes: 1.1,
    prepare: putSmall,
    run: async ({ far, prefix }) => expect(await Array.fromAsync(far.list({ prefix }))).toHaveLength(1_000),
  },
  "a watch": {
    megabytes: 2,
    prepare: putLarge(2),
    run: async (sides) => expect(await countUntilSynced(sides)).toBe(2),
  },
  "a REST put and get": {
    megabytes: 2,
    async run({ rest, prefix }) {
      expect((await rest("PUT", `/v1/kv/${prefix}0`, text())).status).toBe(201);
      expect((await rest("GET", `/v1/kv/${prefix}0`)).body).toHaveLength(megabyte);
    },
  },
};

const longCases: Readonly<Record<string, Case>> = {
  "five gets at once, which outlast the node's keepalive": {
    megabytes: 5,
    prepare: putLarge(5),
    run: ({ far, prefix }) => Promise.all(times(5, (index) => far.get(`${prefix}${index}`))),
  },
  "five puts at once, with a get behind them": {
    megabytes: 6,
    prepare: putLarge(1),
    run: ({ far, prefix }) =>
      Promise.all([...times(5, (index) => far.put(`${prefix}new${index}`, text())), far.get(`${prefix}0`)]),
  },
};

/** It needs a node of its own, and values that cannot be compressed. */
const backup: Case = {
  megabytes: 5,
  prepare: ({ near }) => Promise.all(times(5, (index) => near.put(`${index}`, randomBytes(megabyte)))),
  run: ({ cli, file }) => cli("backup", "save", file),
};

const clientCases: Readonly<Record<string, Case>> = {
  ...cases,
  ...longCases,
  "a thousand small gets at once": {
    megabytes: 1.1,
    prepare: putSmall,
    run: ({ far, prefix }) => Promise.all(times(1_000, (index) => far.get(`${prefix}${index}`))),
  },
  "a snapshot": {
    megabytes: 1,
    prepare: putLarge(1),
    run: ({ far, prefix }) => far.snapshot([`${prefix}0`, `${prefix}absent`]),
  },
  "an update": {
    megabytes: 2,
    prepare: ({ near, prefix }) => near.put(prefix, JSON.stringify({ text: text() })),
    run: ({ far, prefix }) => far.update(prefix, () => ({ text: text() })),
  },
  "a transition and a read of its state": {
    megabytes: 2,
    async run({ far, prefix }) {
      await far.machine("box", prefix).execute("set", text(), { idempotencyKey: prefix });
      expect((await far.machine("box", prefix).get())?.state).toHaveLength(megabyte);
    },
  },
  "a list of states": {
    megabytes: 1,
    prepare: setState,
    run: async ({ far, prefix }) => expect(await Array.fromAsync(far.list("box", { prefix }))).toHaveLength(1),
  },
  "the pending work of an instance": {
    megabytes: 0.25,
    prepare: ({ near, prefix }) => near.machine("box", prefix).execute("start", { type: "idle", text: text(250_000) }),
    run: async ({ far, prefix }) => expect((await far.pending("box", prefix)).effects).toHaveLength(1),
  },
  "an effect and its result": {
    megabytes: 0.37,
    prepare: ({ near, prefix }) => near.machine("box", prefix).execute("start", { type: "job", text: text(250_000) }),
    async run({ near, far, prefix }) {
      far.work("box", { job: () => text(120_000) });
      await eventually(async () => expect((await near.machine("box", prefix).get())?.state).toBe("done"));
    },
  },
  "a lock that waits beside a download": {
    megabytes: 3,
    prepare: putLarge(3),
    async run({ near, far, prefix }) {
      const held = await near.lock(prefix, { ttlMs: timeoutMs });
      const waiting = far.lock(prefix, { ttlMs: timeoutMs });
      await Promise.all(times(3, (index) => far.get(`${prefix}${index}`)));
      await held.release();
      await (await waiting).release();
    },
  },
  "unary calls of grpc-js, which outlast the node's keepalive": {
    megabytes: 6,
    async run({ grpcUrl, prefix }) {
      const raw = connectRawNode(grpcUrl);
      const put = (index: number) =>
        raw.call(services.KV.Put, { key: `${prefix}${index}`, value: randomBytes(megabyte) });
      const get = (index: number) => raw.call(services.KV.Get, { key: `${prefix}${index}` });
      const results = [...(await Promise.all(times(3, put))), ...(await Promise.all(times(3, get)))];
      raw.close();
      expect(results.map(({ kind }) => kind)).toEqual(times(6, () => "answered"));
    },
  },
  "an export by the CLI": {
    megabytes: 2,
    prepare: putLarge(2),
    run: async (sides) =>
      expect((await sides.cli("export", "--prefix", sides.prefix)).length).toBeGreaterThan(2 * megabyte),
  },
  "an import by the CLI": {
    megabytes: 2,
    prepare: ({ file, prefix }) =>
      writeFile(
        file,
        times(2, (index) => `${JSON.stringify({ key: `${prefix}${index}`, value: text() })}\n`),
      ),
    run: (sides) => sides.cli("import", sides.file),
  },
};

/** Opens a proxy whose link is slow in both directions, and adds its wires to a list. */
async function openSlowLink(
  url: string,
  wires: Wire[],
  closing: AsyncDisposableStack,
  rate = bandwidth,
): Promise<string> {
  const proxy = closing.adopt(await startProxy(url), (opened) => opened.close());
  const [there, back] = [new Wire(rate), new Wire(rate)];
  proxy.link.set({ kind: "impair", there: { kind: "wire", wire: there }, back: { kind: "wire", wire: back } });
  wires.push(there, back);
  return proxy.url.replace("http:", new URL(url).protocol);
}

/** Expects that `run` sends about this much over the wires. */
async function expectSent(megabytes: number, wires: readonly Wire[], run: () => Promise<unknown>): Promise<void> {
  const sentMegabytes = (): number => wires.reduce((sum, { sentBytes }) => sum + sentBytes, 0) / megabyte;
  const before = sentMegabytes();
  await run();
  expect(sentMegabytes() - before).toBeGreaterThan(0.9 * megabytes);
  expect(sentMegabytes() - before).toBeLessThan(1.2 * megabytes);
}

async function runCase(
  { directory, tls }: Pick<Cluster, "directory" | "tls">,
  { megabytes, prepare, run }: Case,
  urls: { readonly near: string; readonly grpcUrl: string; readonly httpUrl: string },
  wires: readonly Wire[],
): Promise<void> {
  const { grpcUrl, httpUrl } = urls;
  const connectVia = (url: string): Client => connect({ endpoints: [url], discovery: false, timeoutMs, tls });
  const [near, far] = [connectVia(urls.near), connectVia(grpcUrl)];
  const prefix = `${crypto.randomUUID()}-`;
  const tlsFlags = tls ? ["--cacert", tls.ca, "--cert", tls.cert, "--key", tls.key] : [];
  const common = ["--endpoints", grpcUrl, "--no-discovery", "--timeout", `${timeoutMs}ms`, ...tlsFlags];
  const cli = async (...args: string[]): Promise<string> => {
    const result = await quorate([...args, ...common], { timeoutMs });
    expect(result.code, result.stderr).toBe(0);
    return result.stdout;
  };
  const files = tls && { ca: await readFile(tls.ca), cert: await readFile(tls.cert), key: await readFile(tls.key) };
  const rest: Sides["rest"] = (method, path, body) =>
    httpRequest(httpUrl + path, { method, signal: AbortSignal.timeout(timeoutMs), ...files }, body);
  const sides = { near, far, grpcUrl, prefix, rest, cli, file: join(directory, prefix) };
  try {
    await prepare?.(sides);
    await expectSent(megabytes, wires, () => run(sides));
  } finally {
    near.close();
    far.close();
  }
}

/** Runs a case on a node of its own. */
async function runOnOwnNode(one: Case, tls: boolean): Promise<void> {
  await using closing = new AsyncDisposableStack();
  const cluster = closing.adopt(await createCluster({ flags: [], tls }), (started) => started.close());
  await cluster.form({ name: "a" });
  const [{ info }, wires] = [cluster.node("a"), [] as Wire[]];
  const grpcUrl = await openSlowLink(info.grpcUrl, wires, closing);
  const httpUrl = await openSlowLink(info.httpUrl, wires, closing);
  await runCase(cluster, one, { near: info.grpcUrl, grpcUrl, httpUrl }, wires);
}

describe("a client on a slow link completes", () => {
  let cluster: Cluster;
  beforeAll(async () => {
    cluster = await createCluster({ flags });
    await cluster.form({ name: "a" });
  });
  afterAll(() => cluster.close());

  // The preparations keep the node busy for seconds, and a client rightly repeats a read that it does not answer.
  const preparations: Promise<void>[] = [];

  it.concurrent.each(Object.entries(clientCases))("%s", async (_, one) => {
    await using closing = new AsyncDisposableStack();
    const prepared = Promise.withResolvers<void>();
    preparations.push(prepared.promise);
    closing.defer(prepared.resolve);
    const prepare = async (sides: Sides): Promise<void> => {
      await one.prepare?.(sides);
      prepared.resolve();
      await Promise.all(preparations);
    };
    const [{ info }, wires] = [cluster.node("a"), [] as Wire[]];
    const grpcUrl = await openSlowLink(info.grpcUrl, wires, closing);
    const httpUrl = await openSlowLink(info.httpUrl, wires, closing);
    await runCase(cluster, { ...one, prepare }, { near: info.grpcUrl, grpcUrl, httpUrl }, wires);
  });

  it.concurrent("a backup", () => runOnOwnNode(backup, false));
});

const layeredCases = Object.entries({
  ...longCases,
  ...Object.fromEntries(Object.entries(cases).filter(([name]) => name.includes("REST"))),
  "a backup": backup,
});

describe("a client with TLS on a slow link completes", () => {
  it.concurrent.each(layeredCases)("%s", (_, one) => runOnOwnNode(one, true));
});

describe("a client with a slow link to nginx completes", () => {
  it.concurrent.for(layeredCases)("%s", async ([, one], context) => {
    const program = requireProgram(context, "nginx");
    await using closing = new AsyncDisposableStack();
    const cluster = closing.adopt(await createCluster({ flags: [] }), (started) => started.close());
    const { directory } = cluster;
    expect((await quorate(["cert", "proxy=127.0.0.1", "--out", directory])).code).toBe(0);
    await cluster.form({ name: "a" });
    const proxy = await defaultProxies.nginx({ program, folder: directory }, cluster.node("a").info);
    closing.defer(() => proxy.stop());
    const wires: Wire[] = [];
    const url = await openSlowLink(proxy.url, wires, closing);
    const pathOf = (name: string): string => join(directory, name);
    const tls = { ca: pathOf("ca.pem"), cert: pathOf("client.pem"), key: pathOf("client.key") };
    await runCase({ directory, tls }, one, { near: proxy.url, grpcUrl: url, httpUrl: url }, wires);
  });
});

describe("a standby with a slow link to its voter relays", () => {
  it.concurrent.each(Object.entries(cases))("%s", async (_, one) => {
    await using closing = new AsyncDisposableStack();
    const cluster = closing.adopt(await createCluster({ flags }), (started) => started.close());
    const [near, wires] = [`http://127.0.0.1:${await freePort()}`, [] as Wire[]];
    const advertised = await openSlowLink(near, wires, closing);
    await cluster.start("a", ["--form", "--listen-url", near, "--advertise-url", advertised]);
    const { grpcUrl, httpUrl } = (await cluster.start("s", ["--join", advertised, "--role", "standby"])).info;
    await runCase(cluster, one, { near, grpcUrl, httpUrl }, wires);
  });
});

it("voters with slow links accept a put, and repair does not copy it", async () => {
  await using closing = new AsyncDisposableStack();
  const cluster = closing.adopt(await createCluster({ flags: [] }), (started) => started.close());
  const wires: Wire[] = [];
  const plan = async (name: string) => {
    const url = `http://127.0.0.1:${await freePort()}`;
    return { name, url, flags: ["--listen-url", url, "--advertise-url", await openSlowLink(url, wires, closing)] };
  };
  const members = await Promise.all(["a", "b", "c"].map(plan));
  await cluster.form(...members);
  const client = closing.adopt(connect({ endpoints: [members.at(0)!.url], discovery: false }), (each) => each.close());
  await expectSent(6, wires, async () => {
    for (const key of ["x", "y", "z"]) await client.put(key, randomBytes(megabyte));
  });
});

it("at 1 Mbit/s, a backup, a list, a watch, a repair and a replacement finish together beside puts", async () => {
  await using closing = new AsyncDisposableStack();
  const cluster = closing.adopt(await createCluster({ flags: [] }), (started) => started.close());
  const wires: Wire[] = [];
  const plan = async (name: string) => {
    const url = `http://127.0.0.1:${await freePort()}`;
    const peerUrl = await openSlowLink(url, wires, closing, { ...bandwidth, bytesPerSecond: 125_000 });
    return { name, url, peerUrl, flags: ["--listen-url", url, "--advertise-url", peerUrl] };
  };
  const [a, b, c, d] = await Promise.all([plan("a"), plan("b"), plan("c"), plan("d")]);
  await Promise.all([cluster.form(a, b, c), cluster.start("d", ["--standby", ...d.flags])]);
  const open = (url: string, ms?: number) =>
    closing.adopt(connect({ endpoints: [url], discovery: false, ...(ms && { timeoutMs: ms }) }), (each) =>
      each.close(),
    );
  const [patient, writer] = [open(a.url, timeoutMs), open(a.url)];
  const [count, valueBytes] = [30, 20_000];
  await cluster.node("c").kill();
  for (let index = 0; index < count; index++) await patient.put(`k${index}`, randomBytes(valueBytes));
  const { httpUrl } = await cluster.spawn("c", c.flags).ready;
  // A restarted voter does not vote until the others have confirmed that its disk is current.
  await open(c.url, timeoutMs).put("returned", "");
  await cluster.node("b").kill();

  const cli = async (...args: string[]): Promise<void> => {
    const { code, stderr } = await quorate([...args, "--endpoints", a.url, "--no-discovery"], { timeoutMs });
    expect(code, stderr).toBe(0);
  };
  const sentBytes = (): number => wires.reduce((sum, wire) => sum + wire.sentBytes, 0);
  const sentBefore = sentBytes();
  const work = Promise.all([
    Array.fromAsync(patient.list({ prefix: "k" })),
    countUntilSynced({ far: patient, prefix: "k" }),
    cli("backup", "save", join(cluster.directory, "backup")),
    cli("member", "replace", "b", "d", "--peer-urls", d.peerUrl, "--allow-degraded"),
    eventually(async () => expect((await httpRequest(`${httpUrl}/healthz`, {})).status).toBe(200)),
  ]);
  let isOver = false;
  void Promise.allSettled([work]).then(() => (isOver = true));
  for (let index = 0; !isOver; index++) await writer.put(`a${index}`, "v");
  const [listed, watched] = await work;
  expect([listed.length, watched]).toEqual([count, count]);
  // Once to c and once to d, and at most once back from c. The wires also carry the puts and the framing.
  expect(sentBytes() - sentBefore).toBeLessThan(1.2 * 3 * count * valueBytes);
});

it("a client of quorate-etcd on a slow link completes a put and a get", async () => {
  await using closing = new AsyncDisposableStack();
  const cluster = closing.adopt(await createCluster({ flags: [] }), (started) => started.close());
  const member = await cluster.adopt(spawnMember(await planMember(cluster.directory, "m"))).ready();
  const wires: Wire[] = [];
  const etcd = connectTo(await openSlowLink(member.url, wires, closing));
  // About the largest value that etcd accepts.
  const [key, value] = [Buffer.from("k"), randomBytes(1.5 * megabyte)];
  await expectSent(1.5, wires, () => etcd.call("put", { key, value }));
  await expectSent(1.5, wires, async () => {
    expect(value.equals((await etcd.call("range", { key })).kvs.at(0)!.value)).toBe(true);
  });
});
