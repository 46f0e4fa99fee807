import type { Client } from "@quorate/client";
import { type Transport, connectWith } from "@quorate/client/local";
import { hangMs } from "@quorate/harness/wait";
import { defineMachine } from "@quorate/machine";
import { RpcServer, inProcessConnection } from "@quorate/services/internal";
import { MemoryReplica, memoryNode } from "@quorate/services/testing/memory-node.test-support";
import { describe, expect, it, onTestFinished } from "vitest";

const job = defineMachine({ name: "job", initial: 0, transitions: { start: { apply: (state) => ({ state }) } } });
const broken = { kind: "error", code: 14, message: "reset", reason: "", outcome: "", metadata: {} } as const;
const denied = { ...broken, code: 7, reason: "PERMISSION_DENIED", outcome: "not-applied" } as const;

/** Connects to a node that runs the first call of `method`, whose response is lost, and rejects all later calls. */
function connectLosing(method: string, onLoss = (): void => {}): Client {
  const node = memoryNode(new MemoryReplica(), { machines: new Map([["job", job]]) });
  const connection = inProcessConnection(new RpcServer(node));
  let isLost = false;
  const call: typeof connection.call = (path, timeoutMs, events) => {
    if (!isLost && !path.endsWith(method)) return connection.call(path, timeoutMs, events);
    const ending = isLost ? denied : broken;
    const ended = (): void => {
      onLoss();
      events.ended(ending);
    };
    isLost = true;
    // The short timeout ends a poll.
    return connection.call(ending === denied ? "/none" : path, method === "Poll" ? 1 : timeoutMs, {
      ...events,
      message: () => {},
      ended,
    });
  };
  const transport: Transport = {
    connect: () => ({ ready: Promise.resolve({ ...connection, call }), cancel: () => {} }),
    diagnose: async () => "",
  };
  const { client } = connectWith(transport, { endpoints: ["http://n1:1"], discovery: false, timeoutMs: hangMs });
  onTestFinished(() => client.close());
  return client;
}

const calls = {
  lease: (client: Client, signal?: AbortSignal) => client.lease({ signal }),
  lock: (client: Client, signal?: AbortSignal) => client.lock("a", { signal }),
  campaign: (client: Client, signal?: AbortSignal) => client.election("a").campaign("me", { signal }),
};

describe.each([
  ["lease", "a lease", "Grant"],
  ["lock", "a lease", "Grant"],
  ["lock", "a queue entry", "Acquire"],
  ["campaign", "a queue entry", "Acquire"],
] as const)("R16: %s() that may have left %s behind", (name, _, method) => {
  it("has an unknown outcome if its retry is rejected", async () => {
    await expect(calls[name](connectLosing(method))).rejects.toMatchObject({
      reason: "PERMISSION_DENIED",
      outcome: "unknown",
    });
  });

  it("has an unknown outcome if it is cancelled", async () => {
    const stop = new AbortController();
    await expect(
      calls[name](
        connectLosing(method, () => stop.abort()),
        stop.signal,
      ),
    ).rejects.toMatchObject({
      reason: "CANCELLED",
      outcome: "unknown",
      message: expect.not.stringContaining("was applied"),
    });
  });
});

it("R16: a poll that may have left a claim behind has an unknown outcome", async () => {
  const { promise, resolve } = Promise.withResolvers<unknown>();
  await using _ = connectLosing("Poll").work("job", { mail: () => {} }, { onError: resolve });
  expect(await promise).toMatchObject({ outcome: "unknown" });
});

it("R16: calls that are cancelled before they start, or have left the queue, are not applied", async () => {
  const client = connectLosing("none");
  for (const call of Object.values(calls))
    await expect(call(client, AbortSignal.abort())).rejects.toMatchObject({ outcome: "not-applied" });
  expect(await client.leases.list()[Symbol.asyncIterator]().next()).toMatchObject({ done: true });
  await using _ = await client.lock("a");
  await expect(client.lock("a", { timeoutMs: 0 })).rejects.toMatchObject({ reason: "LOCKED", outcome: "not-applied" });
});
