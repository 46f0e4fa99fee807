import { type Entry, QuorateError } from "@quorate/client";
import { sleep } from "@quorate/primitives";
import { onTestFinished, vi } from "vitest";
import { clientError, settle } from "../log/logs.test-support.ts";
import { timers } from "../log/timing.ts";
import type { Sparse } from "../wire/codec.ts";
import type { WatchRequest, WatchResponse } from "../wire/messages.ts";
import { type Method, methods } from "../wire/methods.ts";
import type { CallContext, Calls, Gateway, GatewayOptions } from "./api.ts";
import { openGateway } from "./gateway.ts";

export const bytes = (text: string): Uint8Array => Buffer.from(text);
export const unreachable: QuorateError = new QuorateError("unreachable", {
  reason: "UNREACHABLE",
  outcome: "not-applied",
  retryable: true,
  code: 14,
});

/** Makes a call, and advances the fake timers until it ends. */
export function call<Name extends keyof Calls>(
  gateway: Gateway,
  name: Name,
  request: Sparse<Parameters<Calls[Name]>[0]>,
  context?: CallContext,
): ReturnType<Calls[Name]> {
  return settle<unknown>(startCall(gateway, name, request, context)) as ReturnType<Calls[Name]>;
}

export function startCall<Name extends keyof Calls>(
  { calls }: Gateway,
  name: Name,
  request: Sparse<Parameters<Calls[Name]>[0]>,
  context?: CallContext,
): ReturnType<Calls[Name]> {
  const { encode, decode } = (methods[name] as Method<object, object>).request;
  return calls[name](decode(encode(request as object)) as never, context) as ReturnType<Calls[Name]>;
}

/** Resolves with the new revision. */
export async function put(gateway: Gateway, key: string, valueBytes = 1): Promise<number> {
  return (await call(gateway, "put", { key: bytes(key), value: new Uint8Array(valueBytes) })).header.revision;
}

/** Gateways on in-memory registers, with fake timers until the test ends. */
export class TestCluster {
  readonly entries: Map<string, Entry>;
  readonly fatalErrors: Error[] = [];
  /** Returns the error of a call, which is named like `a read`, `a write` or `a peer`. */
  failure: (call: string) => Error | undefined = () => undefined;
  /** Whether the disks are full, so that only deletes are written. */
  areDisksFull: boolean = false;
  /** The speed of each write. */
  bytesPerMs: number = Number.POSITIVE_INFINITY;
  /** Returns the extra time that a write of a register takes. */
  writeDelayMs: (key: string) => number = () => 0;
  readonly #id = crypto.randomUUID();
  readonly #gateways: Map<string, Gateway>;

  /** A cluster that is restored from another shares its network. */
  constructor(original?: TestCluster) {
    this.entries = new Map(original?.entries);
    this.#gateways = original ? original.#gateways : new Map<string, Gateway>();
    if (original) return;
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
  }

  async open(name: string, options: Partial<GatewayOptions> = {}): Promise<Gateway> {
    const gateway = await settle(
      openGateway({
        client: this.createClient(name),
        namespace: "test",
        name,
        clientUrls: [name],
        peerUrl: name,
        transport: (url, request) =>
          this.#call(`${name} peer`, () => (this.#gateways.get(url) as Gateway).servePeer(request)),
        onError: () => {},
        onFatal: (error) => this.fatalErrors.push(error),
        sizes: { ringSize: 8, chunkBytes: 2 ** 20, segmentBytes: 1_000 },
        ...options,
      }),
    );
    this.#gateways.set(name, gateway);
    return gateway;
  }

  createClient(name: string): GatewayOptions["client"] {
    const { entries } = this;
    const read = <Result>(act: () => Result) => this.#call(`${name} read`, act);
    const list = (prefix = "") => read(() => [...entries].filter(([key]) => key.startsWith(prefix)));
    const write = (key: string, value: string | Uint8Array, isAllowed = () => true) =>
      this.#call(
        `${name} write`,
        () => {
          if (this.areDisksFull) throw clientError("NOSPACE");
          if (!isAllowed()) throw clientError("REVISION_MISMATCH");
          const entry = { value: Buffer.from(value), revision: crypto.randomUUID(), version: 1, created: true };
          entries.set(key, entry);
          return entry;
        },
        value.length / this.bytesPerMs + this.writeDelayMs(key),
      );
    return {
      get: (key) => read(() => entries.get(key)),
      put: (key, value) => write(key, value),
      compareAndSet: (key, { revision }, value) => write(key, value, () => entries.get(key)?.revision === revision),
      delete: (key) => this.#call(`${name} write`, () => ({ deleted: Number(entries.delete(key)) })),
      members: () => read(() => ({ clusterId: this.#id }) as never),
      async *listKeys(options) {
        for (const [key] of await list(options?.prefix)) yield key;
      },
      async *list(options?: unknown) {
        for (const [key, entry] of await list((options as { prefix: string }).prefix)) yield { key, ...entry } as never;
      },
    };
  }

  async #call<Result>(name: string, act: () => Result | Promise<Result>, delayMs = 0): Promise<Result> {
    await sleep(timers, 1 + delayMs);
    const error = this.failure(name);
    if (error !== undefined) throw error;
    return await act();
  }
}

export interface TestWatch {
  send(...requests: readonly Sparse<WatchRequest>[]): Promise<unknown>;
  /** Describes the responses since the last call. */
  take(): string[];
  /** Makes the connection full after the next response, or resumes it. */
  setFull(isFull: boolean): void;
}

export function openWatch(gateway: Gateway, context?: CallContext): TestWatch {
  const { encode, decode } = methods.watch.request;
  const responses: string[] = [];
  let hasRoom = true;
  const stream = gateway.watch(
    {
      send: (response) => responses.push(`${response.watchId}: ${summarize(response)}`) > 0 && hasRoom,
      fail: ({ message }) => responses.push(message),
    },
    context,
  );
  return {
    send: (...requests) => settle(Promise.all(requests.map((request) => stream.handle(decode(encode(request)))))),
    take: () => responses.splice(0),
    setFull(isFull) {
      hasRoom = !isFull;
      if (hasRoom) stream.resume();
    },
  };
}

function summarize({
  header,
  created,
  canceled,
  cancelReason,
  compactRevision,
  events,
  fragment,
}: WatchResponse): string {
  if (compactRevision !== undefined) return `compacted at ${compactRevision}`;
  if (canceled === true) return cancelReason ?? "canceled";
  if (events === undefined) return `${created === true ? "created" : "progress"} at ${header.revision}`;
  const texts = events.map(
    ({ kv, prevKv }) => `${String(kv.key)}@${kv.modRevision}${prevKv ? ` after ${prevKv.modRevision}` : ""}`,
  );
  return texts.join(" ") + (fragment === true ? " ..." : "");
}
