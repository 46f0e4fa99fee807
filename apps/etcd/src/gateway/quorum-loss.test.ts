import { sleep } from "@quorate/primitives";
import { expect, it, vi } from "vitest";
import { settle } from "../log/logs.test-support.ts";
import { timers } from "../log/timing.ts";
import { submit, withDestination } from "../migration/destination.ts";
import type { CallContext, Gateway, GatewayOptions } from "./api.ts";
import { TestCluster, call, put, startCall } from "./gateways.test-support.ts";

const { signal } = new AbortController();
const userNamed = (commonName: string): CallContext => ({ signal, credentials: { commonName, receivedAt: 0 } });
const outageMs = 3_600_000;

/** Gateway b learns entries only from the registers, and each of its reads takes `link.delayMs`. */
async function openPair() {
  const [cluster, link, onError] = [new TestCluster(), { delayMs: 0 }, vi.fn<GatewayOptions["onError"]>()];
  const direct = cluster.createClient("b");
  const client: typeof direct = {
    ...direct,
    get: (key) => sleep(timers, link.delayMs).then(() => direct.get(key)),
    async *list(options?: unknown) {
      const entries: never[] = [];
      for await (const entry of direct.list(options as { prefix: string })) entries.push(entry as never);
      await sleep(timers, link.delayMs);
      yield* entries;
    },
  };
  const transport = () => Promise.reject(new Error("unreachable"));
  const a = await cluster.open("a", { sizes: undefined });
  return { cluster, link, onError, a, b: await cluster.open("b", { client, transport, onError, sizes: undefined }) };
}

async function snapshot({ streamingCalls }: Gateway, context: CallContext): Promise<Buffer> {
  const blobs: Uint8Array[] = [];
  for await (const { blob } of streamingCalls.snapshot({}, context)) blobs.push(blob);
  return Buffer.concat(blobs);
}

/** Resolves with the result, or the error's message, of each maintenance call. */
function maintain(gateway: Gateway, context: CallContext = { signal }): Promise<unknown[]> {
  const calls = [
    snapshot(gateway, context),
    startCall(gateway, "hash", {}, context).then(({ hash }) => hash),
    startCall(gateway, "hashKv", {}, context).then(({ hash }) => hash),
    startCall(gateway, "defragment", {}, context),
  ];
  return settle(Promise.all(calls.map((each) => each.catch((error: unknown) => (error as Error).message))));
}

const allFail = (text: string): unknown[] => Array.from({ length: 4 }, () => expect.stringContaining(text));

it("answers from the local state without a quorum, and logs that the snapshot may omit writes", async () => {
  const { link, onError, b } = await openPair();
  await put(b, "k");
  await call(b, "leaseGrant", { id: 1n, ttl: 60 });
  const expected = await maintain(b);
  expect(onError).not.toHaveBeenCalledWith("snapshot", expect.anything());
  link.delayMs = outageMs;
  for (const limitMs of [2_100, 600]) {
    const startedAt = timers.now();
    expect(await maintain(b)).toEqual(expected);
    expect(timers.now() - startedAt).toBeLessThan(limitMs);
  }
  expect(String(onError.mock.calls.find(([task]) => task === "snapshot"))).toContain("after revision 2");
  expect(await call(b, "leaseLeases", {})).toMatchObject({ leases: [{ id: 1n }] });
});

it("includes every acknowledged write while a slow quorum responds", async () => {
  const { link, a, b } = await openPair();
  link.delayMs = 1_000;
  await put(a, "k");
  expect(b.metrics.revision).toBe(1);
  expect(await maintain(b)).toEqual(await maintain(a));
});

it("requires the root role without a quorum", async () => {
  const { link, b } = await openPair();
  for (const name of ["root", "app"]) await call(b, "userAdd", { name, options: { noPassword: true } });
  await call(b, "userGrantRole", { user: "root", role: "root" });
  await call(b, "authEnable", {});
  link.delayMs = outageMs;
  expect(await maintain(b, userNamed("root"))).toEqual([
    expect.any(Buffer),
    expect.any(Number),
    expect.any(Number),
    {},
  ]);
  expect(await maintain(b, userNamed("app"))).toEqual(allFail("permission denied"));
  expect(await maintain(b)).toEqual(allFail("user name is empty"));
  expect(await maintain(b, { signal, credentials: { token: "x", receivedAt: 0 } })).toEqual(allFail("invalid auth"));
});

it("does not serve an unfinished migration without a quorum", async () => {
  const { cluster, link, b } = await openPair();
  const options = { client: cluster.createClient("copy"), namespace: "test", report() {}, warn() {} };
  await settle(withDestination(options, (copy) => submit(copy, { migrationBegin: { source: "old", revision: 5 } })));
  await vi.advanceTimersByTimeAsync(500);
  link.delayMs = outageMs;
  expect(await maintain(b)).toEqual(allFail("has not finished"));
});

it("a linearizable member list waits for a slow quorum, and fails without one", async () => {
  const { cluster, link, b } = await openPair();
  const count = async (linearizable: boolean) => (await call(b, "memberList", { linearizable })).members.length;
  link.delayMs = 2_000;
  // This read is still running when c joins.
  expect(await count(false)).toBe(2);
  await cluster.open("c", { sizes: undefined });
  expect(await count(true)).toBe(3);
  link.delayMs = outageMs;
  await expect(count(true)).rejects.toThrow("request timed out");
  expect(await count(false)).toBe(3);
});
