import { randomBytes } from "node:crypto";
import type { ClientHttp2Session } from "node:http2";
import { setTimeout as sleep } from "node:timers/promises";
import { gzipSync } from "node:zlib";
import { frame } from "@quorate/client/frames";
import type { ManagedProcess } from "@quorate/harness";
import { eventually, hangMs } from "@quorate/harness/wait";
import { mapConcurrently } from "@quorate/primitives";
import type { Field, Type } from "protobufjs";
import { expect } from "vitest";
import {
  type Encoding,
  type Http2Call,
  callHttp2,
  connectHttp2,
  encodeBody,
} from "../../../cluster/support/http2-calls.ts";
import { type RequestLimits, largestRequests, widestRequests } from "./requests.ts";

/** The servers under a load. */
export interface Target {
  /** The gRPC URLs of those that serve. */
  readonly urls: readonly [string, ...string[]];
  readonly httpUrl: string;
  readonly servers: readonly ManagedProcess[];
  /** More connections than one server admits. */
  readonly connections: number;
  /** Counts how a call ended. */
  readonly count: (label: string) => void;
}

/** Resolves when its last call has ended. */
export type Load = (target: Target) => Promise<unknown>;

/** What the loads need to know of quorate's API or etcd's. */
export interface Api extends RequestLimits {
  readonly methods: readonly { readonly path: string; readonly type: Type }[];
  put(key: string, value: Uint8Array, encoding?: Encoding): Http2Call;
  get(key: string): Http2Call;
}

export const mebibyte: number = 2 ** 20;
/** Random, so that a store cannot compress it. */
export const largeValue: Buffer = randomBytes(mebibyte);
/** Longer than the timeout of either server. */
export const callMs = 8_000;
const floodMs = 4_000;

/** Repeats a call for a few seconds. Only a success is followed at once by the next call. */
export async function repeatCall({ count }: Target, call: () => Promise<string>): Promise<void> {
  for (const endMs = performance.now() + floodMs; performance.now() < endMs;) {
    const label = await call();
    count(label);
    if (label !== "ok") await sleep(500);
  }
}

/** Repeats calls on each of several streams of each connection. By default, all connections go to the first server. */
export async function flood(
  target: Target,
  { connections = 1, streams = 1, urls = target.urls.slice(0, 1) as readonly string[] },
  callOf: (caller: number) => Http2Call,
): Promise<void> {
  using stack = new DisposableStack();
  const sessions = urls.flatMap((url) => Array.from({ length: connections }, () => open(stack, url)));
  const length = sessions.length * streams;
  // This process opens all streams before it sends any, which takes seconds.
  const timeoutMs = callMs + length / 5;
  const callers = Array.from({ length }, (_, index) => {
    const [session, call] = [sessions.at(index % sessions.length)!, callOf(index)];
    return repeatCall(target, () => callHttp2(session, call, call.stall === undefined ? timeoutMs : floodMs));
  });
  await Promise.all(callers);
}

/** Makes calls that prepare or check a load, and repeats each until it succeeds. */
export async function callAll(url: string, calls: readonly Http2Call[]): Promise<void> {
  await mapConcurrently(calls, 2, (call) =>
    eventually(
      `${call.path} to succeed at ${url}`,
      async () => {
        using stack = new DisposableStack();
        expect(await callHttp2(open(stack, url), call, hangMs)).toBe("ok");
        return true;
      },
      hangMs / 3,
    ),
  );
}

/** Opens a connection that ends with the stack. */
export function open(stack: DisposableStack, url: string): ClientHttp2Session {
  return stack.adopt(connectHttp2(url), (session) => session.destroy());
}

/** Sends the extreme requests of every RPC, several at a time. If the server ends, the error names the latest. */
function everyRpc(api: Api, requestsOf: typeof largestRequests, encoding: Encoding): Load {
  return async ({ urls: [url], servers, count }) => {
    const covered = new Set<Field | undefined>();
    const requests = api.methods.flatMap(({ path, type }) =>
      requestsOf(type, api, covered).map((one) => ({ path, ...one })),
    );
    const pending = new Set<string>();
    await mapConcurrently(requests, 4, async ({ path, name, encode }) => {
      using stack = new DisposableStack();
      pending.add(`${path} with ${name}`);
      // A watch would stay open.
      const timeoutMs = /Watch|Observe/.test(path) ? 1_000 : callMs;
      const [session, call] = [open(stack, url), { path, body: encodeBody(encode(), encoding) }];
      // A small node refuses most of these while it runs one, but each must reach its handler.
      const isOverloaded = (label: string): boolean => /^OVERLOADED not-applied|too many requests/.test(label);
      count(
        await eventually(`${path} with ${name} to be admitted`, async () => {
          const label = await callHttp2(session, call, timeoutMs);
          return isOverloaded(label) ? undefined : label;
        }),
      );
      if (!servers.every((server) => server.running())) throw new Error(`a server ended:\n${[...pending].join("\n")}`);
      pending.delete(`${path} with ${name}`);
    });
  };
}

/** The loads that apply to both APIs. A name that begins with `refused` marks a load of which no call need succeed. */
export function commonLoads(api: Api): Readonly<Record<string, Load>> {
  const put = api.put("large", largeValue);
  const keys = Array.from({ length: 16 }, (_, index) => `large-${index}`);
  const putsOf = (value: Uint8Array, encoding?: Encoding) => {
    const calls: Http2Call[] = [];
    return (caller: number) =>
      (calls[caller % keys.length] ??= api.put(keys[caller % keys.length] ?? "", value, encoding));
  };
  const busy =
    (streams: number, callOf: (caller: number) => Http2Call): Load =>
    async (target) => {
      await callAll(target.urls[0], [put]);
      await flood(target, { connections: target.connections, streams }, callOf);
    };
  const inflating = (bytes: number): Load => {
    const call = api.put("large", Buffer.alloc(bytes), "gzip");
    return (target) => flood(target, { streams: 100 }, () => call);
  };
  const bomb = frame(Buffer.concat(Array.from<Buffer>({ length: 1_000 }).fill(gzipSync(Buffer.alloc(mebibyte)))), 1);
  const small = Buffer.alloc(128);
  return {
    "every RPC at its largest, plain": everyRpc(api, largestRequests, "plain"),
    "every RPC at its largest, gzip": everyRpc(api, largestRequests, "gzip"),
    "every RPC at its widest, plain": everyRpc(api, widestRequests, "plain"),
    "every RPC at its widest, gzip": everyRpc(api, widestRequests, "gzip"),
    "small puts on 10,000 streams per server": (target) =>
      flood(target, { connections: 4, streams: 2_500, urls: target.urls }, (caller) =>
        api.put(`small-${caller}`, small),
      ),
    "large puts on 100 streams per server": (target) =>
      flood(target, { streams: 100, urls: target.urls }, putsOf(largeValue)),
    "gzip puts that inflate to a value": inflating(api.valueBytes),
    "refused gzip puts that inflate to a message": inflating(api.messageBytes - 4_096),
    "refused gzip puts that inflate to 1 GB": (target) =>
      flood(target, { streams: 100 }, () => ({ ...put, body: bomb })),
    "all connections with small puts": busy(100, (caller) => api.put(`small-${caller}`, small)),
    "all connections with large puts": busy(2, putsOf(largeValue)),
    "all connections with gzip puts": busy(2, putsOf(Buffer.alloc(mebibyte), "gzip")),
    "all connections with large gets": busy(2, () => api.get("large")),
    "refused: all connections with unfinished puts": busy(2, () => ({ ...put, stall: "unfinished" })),
    "refused: all connections with unread gets": busy(2, () => ({ ...api.get("large"), stall: "unread" })),
  };
}

/** Repeats an HTTP request on each of several connections. */
export function floodHttp(connections: number, method: string, path: string, body: () => string | Buffer): Load {
  return async (target) => {
    const request = { method, body: new Blob([body() as string]), headers: { "content-type": "application/json" } };
    const call = async (): Promise<string> => {
      const response = await fetch(target.httpUrl + path, { ...request, signal: AbortSignal.timeout(callMs) });
      await response.body?.pipeTo(new WritableStream());
      return response.ok ? "ok" : `HTTP ${response.status}`;
    };
    await Promise.all(
      Array.from({ length: connections }, () => repeatCall(target, () => call().catch(() => "no status"))),
    );
  };
}
