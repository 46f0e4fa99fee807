import { services } from "@quorate/protos/calls";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { pingAfterMs, pingTimeoutMs, readAttemptMs, silenceMs, sweepMs } from "../limits.ts";
import { nodeTimeoutMs } from "./call.ts";
import { Endpoint } from "./endpoint.ts";
import type { Connection } from "./transport.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const timeoutMs = 20_000;
const { signal } = new AbortController();

/** An endpoint whose connection is busy with a transfer, so that neither responses nor replies to pings arrive. */
async function openBusyEndpoint() {
  const connection = {
    isOpen: true,
    isProxied: false,
    isTransferring: true as boolean,
    call: () => ({ write: () => true, end() {}, pause() {}, resume() {}, cancel() {} }),
    ping() {},
    destroy() {},
    retire() {},
  } satisfies Connection;
  const connect = vi.fn<() => { ready: Promise<Connection>; cancel(): void }>(() => ({
    ready: Promise.resolve(connection),
    cancel() {},
  }));
  const endpoint = new Endpoint("http://node:2380", { connect, diagnose: async () => "" });
  await endpoint.waitForConnection(1_000, signal);
  return { endpoint, connection, connect };
}

const attempts: Readonly<Record<string, (endpoint: Endpoint) => Promise<unknown>>> = {
  "an operation of a session": (endpoint) =>
    endpoint.runOperation({ kind: "get", key: "k" }, "read", readAttemptMs, signal, timeoutMs),
  "a unary call": (endpoint) => endpoint.unary(services.KV.Get, { key: "k" }, readAttemptMs, signal, timeoutMs),
  "the start of a stream": (endpoint) =>
    endpoint.waitUntilOpen({ close() {} }, readAttemptMs, signal, timeoutMs, () => {}),
};

describe.each(Object.entries(attempts))("R87: %s", (_, attempt) => {
  async function start() {
    const busy = await openBusyEndpoint();
    const ended = vi.fn<(result: unknown) => void>();
    void attempt(busy.endpoint).then(ended);
    return { ...busy, ended };
  }

  it("waits for a transfer on one connection, but not beyond its timeout", async () => {
    const { ended, connect } = await start();
    await vi.advanceTimersByTimeAsync(timeoutMs - 1);
    expect(ended).not.toHaveBeenCalled();
    expect(connect).toHaveBeenCalledOnce();
    await vi.advanceTimersByTimeAsync(1 + sweepMs);
    expect(ended).toHaveBeenCalledExactlyOnceWith({ kind: "late" });
  });

  it("times out once the transfer stops", async () => {
    const { ended, connection } = await start();
    await vi.advanceTimersByTimeAsync(5_000);
    connection.isTransferring = false;
    await vi.advanceTimersByTimeAsync(silenceMs + sweepMs);
    expect(ended).toHaveBeenCalledExactlyOnceWith({ kind: "late" });
  });
});

it.each([
  { bytes: 1_000, limitMs: readAttemptMs },
  { bytes: 1_000_000, limitMs: timeoutMs },
])("R87: the node's timeout allows for the upload of $bytes bytes", async ({ bytes, limitMs }) => {
  const { endpoint, connection } = await openBusyEndpoint();
  const call = vi.spyOn(connection as Connection, "call");
  void endpoint.unary(services.KV.Put, { key: "k", value: new Uint8Array(bytes) }, readAttemptMs, signal, timeoutMs);
  expect(call.mock.lastCall?.[1]).toBe(nodeTimeoutMs(limitMs));
});

it("R87: a node is avoided for a pending write only after its transfer has stopped", async () => {
  const { endpoint, connection } = await openBusyEndpoint();
  void endpoint.runOperation({ kind: "delete", key: "k", ifRevision: undefined }, "write", timeoutMs, signal);
  await vi.advanceTimersByTimeAsync(5_000);
  expect(endpoint.avoidUntil).toBeLessThan(performance.now());
  connection.isTransferring = false;
  // An unanswered ping would replace the connection, and with it what is known about the node.
  connection.ping = ((onAlive: () => void) => onAlive()) as () => void;
  await vi.advanceTimersByTimeAsync(silenceMs + sweepMs);
  expect(endpoint.avoidUntil).toBeGreaterThan(performance.now());
});

it.each([
  { hasWrite: false, closes: 1 },
  { hasWrite: true, closes: 0 },
])("R87: a read's copy on a new connection ends when the first response arrives: %j", async ({ hasWrite, closes }) => {
  const { endpoint, connection, connect } = await openBusyEndpoint();
  const [cancel, retire] = [vi.fn<() => void>(), vi.fn<() => void>()];
  const stream = connection.call();
  const next = { ...connection, isTransferring: false, call: () => ({ ...stream, cancel }), retire };
  connect.mockReturnValue({ ready: Promise.resolve(next), cancel() {} });
  connection.isTransferring = false;
  const call = vi.spyOn(connection as Connection, "call");
  void endpoint.runOperation({ kind: "get", key: "k" }, "read", readAttemptMs, signal, timeoutMs);
  await vi.advanceTimersByTimeAsync(pingAfterMs + pingTimeoutMs + 1);
  expect(connect).toHaveBeenCalledTimes(2);
  const write = { kind: "delete", key: "k", ifRevision: undefined } as const;
  if (hasWrite) void endpoint.runOperation(write, "write", timeoutMs, signal);
  call.mock.lastCall![2].arriving?.(16_384);
  expect([cancel.mock.calls.length, retire.mock.calls.length]).toEqual([closes, closes]);
});
