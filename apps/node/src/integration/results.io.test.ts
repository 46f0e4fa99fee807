import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import type { IncomingMessage } from "node:http";
import { get } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { connect } from "@quorate/client";
import { eventually, hangMs } from "@quorate/harness/wait";
import { defineMachine } from "@quorate/machine";
import { afterAll, beforeAll, expect, it } from "vitest";
import { runCli } from "../cli/fake-cluster.test-support.ts";
import { type EmbeddedNode, type OpenOptions } from "../index.ts";
import { writeCertificates } from "../net/tls/issuing.ts";
import { startTestServers } from "./interfaces.test-support.ts";
import { openEmbeddedNode } from "../embedded/cluster.test-support.ts";

const job = defineMachine({
  name: "job",
  initial: { status: "new" },
  transitions: {
    start: { apply: () => ({ state: { status: "open" } }) },
    finish: { apply: () => ({ state: { status: "done" }, output: 7, delete: true, keepResultMs: 600_000 }) },
  },
});
const final = { state: { status: "done" }, isFinal: true, output: 7, version: 0 };
const matchOpen = '{"status":"open"}';

const folder = mkdtempSync(join(tmpdir(), "quorate-results-"));
const caFile = join(folder, "ca.pem");
const nodes = new Map<string, EmbeddedNode>();
const tokens = { root: "", guest: "" };

async function start(name: string, options: OpenOptions = {}): Promise<EmbeddedNode> {
  const listen = "https://127.0.0.1:0";
  const tls = { certFile: join(folder, `${name}.pem`), keyFile: join(folder, `${name}.key`), trustedCaFile: caFile };
  const common = { listen, http: listen, machines: [job], tls, log: () => {} };
  const node = await openEmbeddedNode({ name, dir: join(folder, name), ...common, ...options });
  nodes.set(name, node);
  return node;
}

async function rest({ httpUrl }: EmbeddedNode, id: string, query: Record<string, string> = {}, token = tokens.root) {
  const url = `${httpUrl}/v1/machines/job/${id}/wait?${new URLSearchParams(query).toString()}`;
  const options = { ca: readFileSync(caFile), headers: { authorization: `Bearer ${token}` }, agent: false };
  const response = await new Promise<IncomingMessage>((resolve, reject) =>
    get(url, options, resolve).on("error", reject),
  );
  return { ...((await json(response)) as object), status: response.statusCode };
}

function cli({ url }: EmbeddedNode, ...words: string[]) {
  const flags = ["--endpoints", url, "--no-discovery", "--cacert", caFile, "--token", tokens.root];
  return runCli(["wait", "job", ...flags, "--timeout", `${hangMs}ms`, ...words], { connect });
}

beforeAll(async () => {
  await writeCertificates({
    folder,
    nodes: ["voter", "standby"].map((name) => ({ name, hosts: [] })),
    clients: [],
    days: 2,
  });
  const { url, auth } = await start("voter");
  await start("standby", { join: [url], role: "standby" });
  for (const user of ["root", "guest"] as const) {
    await auth.change({ addUser: user });
    tokens[user] = (await auth.change({ addToken: user })).token!;
  }
  await auth.change({ giveRole: { user: "root", role: "admin" } });
  await auth.change({ enabled: true });
});

afterAll(async () => {
  for (const node of [...nodes.values()].toReversed()) await node.close();
  rmSync(folder, { recursive: true });
});

it.each(["voter", "standby"])("every interface of a %s waits, with TLS and authentication", async (id) => {
  const node = nodes.get(id)!;
  const one = node.machine(job, id);
  const early = Promise.all([one.waitFor((_, { isFinal }) => isFinal), rest(node, id), cli(node, id, "-w", "json")]);
  const { revision } = await one.execute("start");
  expect(await rest(node, id, { match: matchOpen, timeout: "1ms" })).toMatchObject({ isFinal: false, revision });
  expect(JSON.parse((await cli(node, id, "--match", "1", "--match", matchOpen)).stdout)).toEqual({ status: "open" });
  expect(await rest(node, id, { timeout: "20ms" })).toMatchObject({ status: 408, reason: "WAIT_TIMEOUT" });
  expect(await rest(node, id, { timeout: "2m" })).toMatchObject({ status: 400 });
  expect(await rest(node, id, { match: "open" })).toMatchObject({ status: 400 });
  expect(await rest(node, id, {}, tokens.guest)).toMatchObject({ status: 403 });
  expect(await cli(node, id, "--match", "open")).toMatchObject({ code: 3 });

  const [, again] = await Promise.allSettled([one.execute("finish"), one.execute("start")]);
  expect(again).toMatchObject({ reason: { refusal: { code: "INSTANCE_FINISHED" } } });
  const [embedded, response, { stdout }] = await early;
  expect([embedded, response, JSON.parse(stdout), await rest(node, id)]).toMatchObject([final, final, final, final]);
  expect(await rest(node, id, { match: matchOpen })).toMatchObject({ status: 410, reason: "INSTANCE_DELETED" });
  expect(await cli(node, id, "--match", matchOpen)).toMatchObject({ code: 4 });
});

it("a REST wait ends when its permission is lost, and when its node shuts down", async () => {
  const { node, http, enable } = await startTestServers({}, { machines: new Map([["job", job]]) });
  const interrupt = async (action: () => unknown, headers = {}): Promise<number> => {
    const status = http.inject({ url: "/v1/machines/job/1/wait", headers }).then(({ statusCode }) => statusCode);
    await eventually(() => expect(node.watchers.watches).toBe(1));
    await action();
    return await status;
  };
  expect(await interrupt(enable)).toBe(401);
  expect(await interrupt(() => node.watchers.drain(), { authorization: "Bearer token-of-root" })).toBe(503);
  expect([node.watchers.watches, node.watchers.streams]).toEqual([0, 0]);
});
