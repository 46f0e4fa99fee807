import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { pingAfterMs, pingTimeoutMs } from "../limits.ts";
import { type CallEvents, createFailure } from "./call.ts";
import { Endpoint } from "./endpoint.ts";
import type { Connection, Transport } from "./transport.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** A connection to a frozen node: nothing is ever answered. */
class SilentConnection implements Connection {
  readonly isProxied = false;
  readonly calls: CallEvents[] = [];
  isOpen = true;

  call(_: string, __: number | undefined, events: CallEvents) {
    this.calls.push(events);
    return { write: () => true, end() {}, pause() {}, resume() {}, cancel() {} };
  }

  ping(): void {}

  destroy(): void {
    this.isOpen = false;
  }

  retire(): void {
    this.isOpen = false;
  }
}

it("an Endpoint closes every connection when a reconnect overlaps the replacement of an unresponsive connection", async () => {
  const attempts: ((connection: Connection) => void)[] = [];
  const transport: Transport = {
    connect: () => ({ ready: new Promise((resolve) => attempts.push(resolve)), cancel() {} }),
    diagnose: async () => "",
  };
  const connections = [new SilentConnection(), new SilentConnection(), new SilentConnection()] as const;
  const [first, replacement, reconnect] = connections;
  const endpoint = new Endpoint("http://node:2380", transport);
  const { signal } = new AbortController();

  const connecting = endpoint.waitForConnection(1_000, signal);
  attempts.at(0)!(first);
  await connecting;
  void endpoint.runOperation({ kind: "get", key: "k" }, "read", 10_000, signal);
  await vi.advanceTimersByTimeAsync(pingAfterMs + pingTimeoutMs);
  first.destroy();
  first.calls.at(0)!.ended(createFailure(14, "Connection dropped"));
  const reconnecting = endpoint.waitForConnection(1_000, signal);
  attempts.at(1)!(replacement);
  attempts.at(2)!(reconnect);
  await reconnecting;
  endpoint.stop();

  expect(connections.map(({ isOpen }) => isOpen)).toEqual([false, false, false]);
});
