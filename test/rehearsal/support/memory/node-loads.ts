import { once } from "node:events";
import { Agent, type IncomingMessage, request as requestHttp } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import { type Client, QuorateError, connect } from "@quorate/client";
import { hangMs } from "@quorate/harness/wait";
import { services } from "@quorate/protos";
import protobuf from "protobufjs";
import { expect } from "vitest";
import { schema } from "../../../../protos/src/gen/schema.ts";
import { withClient } from "../../../cluster/support/cluster-fixture.ts";
import { type Encoding, type Http2Call, callHttp2, encodeBody } from "../../../cluster/support/http2-calls.ts";
import type { RawMethod } from "../../../cluster/support/raw.ts";
import {
  type Api,
  type Load,
  type Target,
  callAll,
  callMs,
  commonLoads,
  flood,
  floodHttp,
  largeValue,
  mebibyte,
  open,
  repeatCall,
} from "./loads.ts";

const { KV, Lease, Maintenance, Session } = services;
const root = protobuf.Root.fromJSON(schema).resolveAll();

function callOf<Request>(
  method: RawMethod<Request, unknown>,
  request: Request,
  encoding: Encoding = "plain",
): Http2Call {
  return { path: method.path, body: encodeBody(method.requestSerialize(request), encoding) };
}

export const nodeApi: Api = {
  messageBytes: 4 * mebibyte,
  valueBytes: mebibyte,
  elements: 4_096,
  // A node reads no frame of a caller that is not a peer.
  methods: Object.keys(services)
    .filter((service) => service !== "Peer")
    .flatMap((service) =>
      root.lookupService(`quorate.v1.${service}`).methodsArray.map(({ name, resolvedRequestType }) => ({
        path: `/quorate.v1.${service}/${name}`,
        type: resolvedRequestType as protobuf.Type,
      })),
    ),
  put: (key, value, encoding) => callOf(KV.Put, { key, value }, encoding),
  get: (key) => callOf(KV.Get, { key }),
};

/** Each client has its own connection to the first node. */
async function floodWithClients(
  target: Target,
  length: number,
  call: (client: Client, key: string) => Promise<unknown>,
) {
  using stack = new DisposableStack();
  const describe = (error: unknown): string =>
    error instanceof QuorateError ? `${error.reason} ${error.outcome}` : String(error);
  const callers = Array.from({ length }, (_, index) => {
    const options = { endpoints: target.urls.slice(0, 1), discovery: false, timeoutMs: 2 * callMs };
    const client = stack.adopt(connect(options), (own) => own.close());
    return repeatCall(target, () => call(client, `client-${index}`).then(() => "ok", describe));
  });
  await Promise.all(callers);
}

/** The puts cannot finish during the pause, so those that wait for memory are refused. */
const putsWithoutQuorum: Load = async ({ urls: [url], servers, count }) => {
  using stack = new DisposableStack();
  const [session, prefix] = [open(stack, url), `paused-${Date.now()}-`];
  const keys = Array.from({ length: 100 }, (_, index) => prefix + index);
  await withClient({ endpoints: [url], discovery: false, timeoutMs: hangMs }, async (client) => {
    await Promise.all(keys.map((key) => client.put(key, "old")));
    for (const server of servers.slice(1)) server.pause();
    const puts = keys.map((key) => callHttp2(session, nodeApi.put(key, Buffer.from("new"), "gzip"), hangMs));
    await sleep(callMs);
    for (const server of servers.slice(1)) server.resume();
    const labels = await Promise.all(puts);
    labels.forEach(count);
    const refused = keys.filter((_, index) => labels[index]?.endsWith("not-applied"));
    const entries = await Promise.all(refused.map((key) => client.get(key)));
    const stored = entries.filter((entry) => Buffer.from(entry?.value ?? []).toString() !== "old");
    expect(stored.length, "the refused puts that were stored").toBe(0);
  });
};

/** The requests are small, and their results far exceed the limit. */
const readsOfLargeKeys: Load = async (target) => {
  const keys = Array.from({ length: 128 }, (_, index) => `read-${index}`);
  await callAll(
    target.urls[0],
    keys.map((key) => nodeApi.put(key, largeValue)),
  );
  const calls = [
    callOf(KV.Txn, { success: keys.map((key) => ({ get: { key } })) }),
    callOf(KV.Txn, { compare: keys.map((key) => ({ key, version: 1 })) }),
    callOf(KV.List, { keys }),
    callOf(KV.List, { prefix: "read-", snapshot: true }),
    callOf(Session.Operate, { requests: keys.map((key, id) => ({ id, get: { key } })) }),
  ];
  await flood(target, { streams: 2 * calls.length }, (caller) => calls.at(caller % calls.length)!);
};

function transactionOf(valueBytes: number, caller: number): Http2Call {
  const value = largeValue.subarray(0, valueBytes);
  return callOf(KV.Txn, {
    success: Array.from({ length: 128 }, (_, index) => ({ put: { key: `txn-${caller}-${index}`, value } })),
  });
}

const floodTransactions = (target: Target, valueBytes: number): Promise<void> =>
  flood(target, { streams: 16, urls: target.urls }, (caller) => transactionOf(valueBytes, caller));

/** Whether one finishes during the flood depends on the host's speed, so one follows alone. */
const largeTransactions =
  (valueBytes: number): Load =>
  async (target) => {
    await floodTransactions(target, valueBytes);
    await callAll(target.urls[0], [transactionOf(valueBytes, -1)]);
    target.count("ok");
  };

const unreadSessions: Load = async (target) => {
  await callAll(target.urls[0], [nodeApi.put("large", largeValue)]);
  const requests = Array.from({ length: 64 }, (_, id) => ({ id, get: { key: "large" } }));
  const call = { ...callOf(Session.Operate, { requests }), stall: "unread" } as const;
  await flood(target, { connections: target.connections }, () => call);
};

/** The file exceeds the memory of the smallest node. Half of the callers read none of it. One follows alone. */
const backupsOfLargeKeys: Load = async (target) => {
  const puts = Array.from({ length: 128 }, (_, index) => nodeApi.put(`read-${index}`, largeValue));
  await callAll(target.urls[0], puts);
  const call = callOf(Maintenance.SaveBackup, {});
  await flood(target, { connections: 32, urls: target.urls }, (caller) =>
    caller % 2 ? call : { ...call, stall: "unread" },
  );
  await callAll(target.urls[0], [call]);
  target.count("ok");
};

/** Each connection makes one call, and then stays open. */
const idleRestConnections: Load = async ({ httpUrl, count }) => {
  using stack = new DisposableStack();
  for (let index = 0; index < 120; index++) {
    const agent = stack.adopt(new Agent({ keepAlive: true }), (own) => own.destroy());
    const body = index % 2 === 0 ? largeValue : undefined;
    const call = requestHttp(`${httpUrl}/v1/kv/large`, { agent, method: body === undefined ? "GET" : "PUT" }).end(body);
    const [response] = (await once(call, "response", { signal: AbortSignal.timeout(hangMs) })) as [IncomingMessage];
    await once(response.resume(), "end");
    count((response.statusCode ?? 0) < 300 ? "ok" : `HTTP ${response.statusCode}`);
  }
};

/** Each client ends with a request or a response that is large, and then stays connected. */
const idleSessions: Load = async ({ urls: [url], count }) => {
  using stack = new DisposableStack();
  await callAll(url, [nodeApi.put("medium", largeValue.subarray(0, 190_000))]);
  for (let index = 0; index < 100; index++) {
    const client = stack.adopt(connect({ endpoints: [url], discovery: false, timeoutMs: hangMs }), (own) =>
      own.close(),
    );
    await Promise.all([client.get("medium"), client.get("none")]);
    await Promise.all([client.put("large", largeValue), client.get("none")]);
    count("ok");
  }
};

/** Opens a watch of a key, and resolves with a function that reads it up to the next large value. */
type OpenWatch = (target: Target, client: Client, key: string, signal: AbortSignal) => Promise<() => Promise<void>>;

/** Each watch has its own key, receives a large value at its start and one later, and then stays open. */
const idleWatches =
  (openWatch: OpenWatch): Load =>
  (target) =>
    withClient({ endpoints: target.urls.slice(0, 1), discovery: false, timeoutMs: hangMs }, async (client) => {
      using stack = new DisposableStack();
      const { signal } = stack.adopt(new AbortController(), (own) => own.abort());
      for (let index = 0; index < 80; index++) {
        const key = `watched-${index}`;
        await client.put(key, largeValue);
        const readValue = await openWatch(target, client, key, signal);
        await readValue();
        await Promise.all([client.put(key, largeValue), readValue()]);
        target.count("ok");
      }
    });

const openClientWatch: OpenWatch = async (_, client, key, signal) => {
  const events = client.watch({ key }, { signal })[Symbol.asyncIterator]();
  return async () => {
    for (let next = await events.next(); next.done !== true && next.value.type !== "put";) next = await events.next();
  };
};

const openRestWatch: OpenWatch = async ({ httpUrl }, _, key, signal) => {
  const { body } = await fetch(`${httpUrl}/v1/watch?key=${key}`, { signal });
  const chunks = (body as ReadableStream<Uint8Array>).values();
  // A binary value is sent in base64.
  return async () => {
    for (let bytes = 0; bytes < (4 / 3) * mebibyte - 65_536;) bytes += (await chunks.next()).value?.length ?? Infinity;
  };
};

/** What a node sends to a peer that does not read stays in its queues. */
const putsBesidePausedVoter: Load = async (target) => {
  using stack = new DisposableStack();
  stack.adopt(target.servers.at(-1), (server) => server?.resume())?.pause();
  await floodWithClients(target, 16, (client, key) => client.put(key, largeValue));
};

export const fewLargePuts: Readonly<Record<string, Load>> = {
  "four npm clients with large puts": (target) =>
    floodWithClients(target, 4, (client, key) => client.put(key, largeValue)),
};

/** Grants leases until a node refuses one for lack of memory. They stay for the loads that follow. */
export const grantAllLeases: Load = async ({ urls: [url], count }) => {
  using stack = new DisposableStack();
  const [session, grant] = [open(stack, url), callOf(Lease.Grant, { ttlMs: 3_600_000 })];
  const grantUntilRefused = async (): Promise<void> => {
    for (let refusals = 0; refusals < 5;) {
      const label = await callHttp2(session, grant, hangMs);
      count(label);
      refusals = label === "ok" ? 0 : await sleep(500, refusals + 1);
    }
  };
  await Promise.all(Array.from({ length: 64 }, grantUntilRefused));
};

/** The loads that need a third voter to pause. */
export const pausingLoads: Readonly<Record<string, Load>> = {
  "refused gzip puts while two voters pause": putsWithoutQuorum,
  "large puts while a voter pauses": putsBesidePausedVoter,
};

export const nodeLoads: Readonly<Record<string, Load>> = {
  ...commonLoads(nodeApi),
  ...fewLargePuts,
  "all connections with npm clients that put 100 kB": (target) =>
    floodWithClients(target, target.connections, (client, key) => client.put(key, largeValue.subarray(0, 100_000))),
  "500 npm clients with large puts": (target) =>
    floodWithClients(target, 500, (client, key) => client.put(key, largeValue)),
  "refused: all connections with unread sessions": unreadSessions,
  // With the values that they overwrite, these are the largest that commit without locks.
  "transactions of 1 MB": largeTransactions(7_800),
  "transactions of 1.3 MB, the most of the smallest node": largeTransactions(10_500),
  "refused on the smallest node: transactions of 2.7 MB": (target) => floodTransactions(target, 21_500),
  "idle REST connections after large puts and gets": idleRestConnections,
  "idle npm clients after large puts and gets": idleSessions,
  "idle watches of the npm client after large values": idleWatches(openClientWatch),
  "idle REST watches after large values": idleWatches(openRestWatch),
  "REST puts of large values": floodHttp(200, "PUT", "/v1/kv/large", () => largeValue),
  "refused REST transactions at their widest": floodHttp(
    16,
    "POST",
    "/v1/txn",
    () => `{"then":[${"{},".repeat(240_000)}{}]}`,
  ),
  "refused reads of 128 large keys": readsOfLargeKeys,
  "backups, read and unread": backupsOfLargeKeys,
};
