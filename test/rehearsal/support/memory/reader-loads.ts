import { get } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import { type Client, connect } from "@quorate/client";
import { Wire, noImpairment, startProxy } from "@quorate/harness/network";
import { eventually, hangMs } from "@quorate/harness/wait";
import { services } from "@quorate/protos";
import { expect } from "vitest";
import { withClient } from "../../../cluster/support/cluster-fixture.ts";
import { type Http2Call, callHttp2, encodeBody } from "../../../cluster/support/http2-calls.ts";
import { type Load, type Target, callAll, largeValue, open, repeatCall } from "./loads.ts";
import { nodeApi } from "./node-loads.ts";

// Clients that receive large values through the first server, and read them or do not.

const { KV, Maintenance, Session, Watch } = services;
const value = largeValue.subarray(0, 1e6);
/** JSON escapes each of these bytes as six. */
const controlCharacters = Buffer.alloc(1e6, 1);
/** Each client that does not read keeps its memory for up to 18 s. */
const stalledMs = 120_000;

/** One client on its own connection, which stays open with the stack. Resolves with how its call ended. */
type Caller = (target: Target, stack: DisposableStack, prefix: string, index: number) => Promise<string>;

/** The kernel buffers several values for a client that does not read. A crowd that does read needs only a few. */
const keyCountOf = (prefix: string): number => (prefix.includes("few") ? 2 : 10);
const keyOf = (prefix: string, index: number): string => `${prefix}${index % keyCountOf(prefix)}`;

function clientOf({ urls: [url] }: Pick<Target, "urls">, stack: DisposableStack): Client {
  return stack.adopt(connect({ endpoints: [url], discovery: false, timeoutMs: stalledMs }), (own) => own.close());
}

const watchWithClient: Caller = async (target, stack, prefix) => {
  const keys = new Set<string>();
  for await (const event of clientOf(target, stack).watch({ prefix })) {
    if (event.type === "synced") break;
    keys.add(event.key);
  }
  return keys.size === keyCountOf(prefix) ? "ok" : `${keys.size} values`;
};

const listWithClient: Caller = async (target, stack, prefix) => {
  let values = 0;
  for await (const _ of clientOf(target, stack).list({ prefix })) values++;
  return values === keyCountOf(prefix) ? "ok" : `${values} values`;
};

const getWithClient: Caller = async (target, stack, prefix, index) => {
  const entry = await clientOf(target, stack).get(keyOf(prefix, index));
  return entry?.value.length === 1e6 ? "ok" : "no value";
};

/** A reader of a watch ends at its `synced` event. */
const rest =
  (pathOf: (prefix: string, index: number) => string, isRead: boolean): Caller =>
  ({ httpUrl }, stack, prefix, index) =>
    new Promise((resolve) => {
      const request = get(httpUrl + pathOf(prefix, index), { agent: false }, (response) => {
        let tail = "";
        const isWatch = response.headers["content-type"] === "text/event-stream";
        response.on("error", () => resolve("no status"));
        response.on("end", () =>
          resolve(response.statusCode === 200 && !isWatch ? "ok" : `HTTP ${response.statusCode}`),
        );
        if (!isRead) return resolve("unread");
        response.on("data", (chunk: Buffer) => {
          tail = tail.slice(-32) + chunk.subarray(-200).toString("latin1");
          if (!tail.includes("event: synced")) return;
          resolve("ok");
          request.destroy();
        });
      });
      stack.adopt(request, () => request.destroy()).on("error", () => resolve("no status"));
    });

const grpc =
  (callOf: (prefix: string, index: number) => Http2Call, streams: number, isRead: boolean): Caller =>
  async ({ urls: [url] }, stack, prefix, index) => {
    const session = open(stack, url);
    const calls = Array.from({ length: streams }, (_, stream) =>
      callHttp2(session, { ...callOf(prefix, index + stream), ...(!isRead && { stall: "unread" }) }, stalledMs),
    );
    if (!isRead) return "unread";
    const labels = await Promise.all(calls);
    session.destroy();
    return ["no status", "ok"].find((label) => labels.includes(label)) ?? labels.at(0)!;
  };

const callOf = (path: string, message: Uint8Array): Http2Call => ({ path, body: encodeBody(message, "plain") });
const getCall = (prefix: string, index: number): Http2Call => nodeApi.get(keyOf(prefix, index));
const listCall = (prefix: string): Http2Call =>
  callOf(KV.List.path, KV.List.requestSerialize({ prefix, snapshot: true }));
const watchCall = (prefix: string): Http2Call =>
  callOf(Watch.Watch.path, Watch.Watch.requestSerialize({ create: { prefix } }));
const sessionCall = (prefix: string): Http2Call => {
  const requests = Array.from({ length: 600 }, (_, id) => ({ id, get: { key: keyOf(prefix, id) } }));
  return callOf(Session.Operate.path, Session.Operate.requestSerialize({ requests }));
};
const backupCall = (): Http2Call => callOf(Maintenance.SaveBackup.path, new Uint8Array());
const watchPath = (prefix: string): string => `/v1/watch?prefix=${prefix}`;
const listPath = (prefix: string): string => `/v1/kv?prefix=${prefix}`;
const getPath = (prefix: string, index: number): string => `/v1/kv/${keyOf(prefix, index)}`;

const readers = {
  "client watches": watchWithClient,
  "SSE watches": rest(watchPath, true),
  "client lists": listWithClient,
  "REST lists": rest(listPath, true),
  "session gets": getWithClient,
  "gRPC gets": grpc(getCall, 6, true),
  "REST gets": rest(getPath, true),
};

const nonReaders = {
  "gRPC watches": grpc(watchCall, 1, false),
  "SSE watches": rest(watchPath, false),
  "gRPC lists": grpc(listCall, 6, false),
  "REST lists": rest(listPath, false),
  "session gets": grpc(sessionCall, 1, false),
  "gRPC gets": grpc(getCall, 6, false),
  "REST gets": rest(getPath, false),
};

/** A watcher holds back a change that a transaction wrote until it knows whether another follows. */
async function writeValues({ urls: [url] }: Target, prefix: string, content: Buffer): Promise<void> {
  const keys = Array.from({ length: keyCountOf(prefix) }, (_, index) => keyOf(prefix, index));
  if (!prefix.startsWith("transacted"))
    return await callAll(
      url,
      keys.map((key) => nodeApi.put(key, content)),
    );
  const transactionOf = (key: string) => ({ success: [{ put: { key, value: content } }, { put: { key: "other" } }] });
  await callAll(
    url,
    keys.map((key) => callOf(KV.Txn.path, KV.Txn.requestSerialize(transactionOf(key)))),
  );
}

/** The connections that a server admits, less a few for the checks. */
const crowdOf = ({ connections }: Target): number => Math.floor((connections - 32) / 4) - 12;

async function callUntilOk(target: Target, caller: Caller, prefix: string, index: number): Promise<void> {
  await eventually(
    "a client that reads to finish",
    async () => {
      using stack = new DisposableStack();
      const label = await caller(target, stack, prefix, index).catch(String);
      target.count(label);
      if (label !== "ok") await sleep(250);
      return label === "ok" || !target.servers.every((server) => server.running()) || undefined;
    },
    stalledMs,
  );
}

/** Every client reads, and must finish. */
const allRead =
  (callers: readonly Caller[], prefix = "few/"): Load =>
  async (target) => {
    await writeValues(target, prefix, value);
    const length = crowdOf(target);
    await Promise.all(
      Array.from({ length }, (_, index) => callUntilOk(target, callers.at(index % callers.length)!, prefix, index)),
    );
  };

/** Small puts succeed throughout, and a watch and a get of large values finish while the others stay connected. */
const noneRead =
  (callers: readonly Caller[], prefix = "plain/", content: Buffer = value): Load =>
  async (target) => {
    await writeValues(target, prefix, content);
    using stack = new DisposableStack();
    for (let index = 0; index < crowdOf(target); index++)
      void callers.at(index % callers.length)!(target, stack, prefix, index);
    await withClient({ endpoints: [target.urls[0]], discovery: false, timeoutMs: hangMs }, (client) =>
      repeatCall({ ...target, count: () => {} }, () => client.put("small", "").then(() => sleep(100, "ok"))),
    );
    await Promise.all([watchWithClient, getWithClient].map((caller) => callUntilOk(target, caller, prefix, 0)));
  };

/** Each reader has a link of 2 Mbit/s, and must not lose its call while the others use up the memory and lose theirs. */
const slowLinks: Load = async (target) => {
  await writeValues(target, "plain/", value);
  await using stack = new AsyncDisposableStack();
  const slowUrlOf = async (url: string): Promise<string> => {
    const proxy = stack.adopt(await startProxy(url), (own) => own.close());
    const back = { kind: "wire", wire: new Wire({ bytesPerSecond: 250_000, delayMs: 10 }) } as const;
    proxy.link.set({ kind: "impair", there: noImpairment, back });
    return proxy.url;
  };
  const slow = {
    ...target,
    urls: [await slowUrlOf(target.urls[0])],
    httpUrl: await slowUrlOf(target.httpUrl),
  } as const;
  const calls = stack.use(new DisposableStack());
  const labels = [readers["SSE watches"], readers["gRPC gets"]].map((caller) => caller(slow, calls, "plain/", 0));
  await noneRead(Object.values(nonReaders))(target);
  expect(await Promise.all(labels)).toEqual(["ok", "ok"]);
};

const [watchers, stalledWatchers] = [
  [readers["client watches"], readers["SSE watches"]],
  [nonReaders["gRPC watches"], nonReaders["SSE watches"]],
];

export const readerLoads: Readonly<Record<string, Load>> = {
  ...Object.fromEntries(Object.entries(readers).map(([name, caller]) => [`read ${name}`, allRead([caller])])),
  ...Object.fromEntries(Object.entries(nonReaders).map(([name, caller]) => [`unread ${name}`, noneRead([caller])])),
  "read calls of all kinds": allRead(Object.values(readers)),
  "unread calls of all kinds": noneRead(Object.values(nonReaders)),
  "slow links beside unread calls": slowLinks,
  "read and unread calls of all kinds, with backups": noneRead([
    grpc(backupCall, 1, true),
    ...Object.values(nonReaders),
    ...Object.values(readers).map(quietly),
  ]),
  "read watches of transactions": allRead(watchers, "transacted-few/"),
  "unread watches of transactions": noneRead(stalledWatchers, "transacted/"),
  "unread REST calls whose JSON is six times as large": noneRead(
    [nonReaders["SSE watches"], nonReaders["REST lists"]],
    "escaped/",
    controlCharacters,
  ),
};

/** The load closes its clients when it ends, which fails the calls that are still running. */
function quietly(caller: Caller): Caller {
  return (...args) => caller(...args).catch(String);
}
