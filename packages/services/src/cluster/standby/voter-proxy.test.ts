import { services } from "@quorate/protos/codecs";
import { describe, expect, it } from "vitest";
import { noCredentials, system } from "../../store/auth/caller.ts";
import { StandbyCluster, connectionDropped } from "../../testing/standby-cluster.test-support.ts";
import { proxyMetadata, proxiedForKey } from "./identity.ts";
import { callUnary } from "./unary.ts";

const { KV, Lease, Lock, Watch, Standby } = services;
const put = { key: "k", value: Buffer.from("v") };
const identityMetadata = (presented: object) => ({
  [proxiedForKey]: Buffer.from(JSON.stringify(presented)).toString("base64url"),
});
const proxiedPut = { form: KV.Put.path, request: KV.Put.requestSerialize(put) };

async function startWithStandby(voters: readonly [string, ...string[]] = ["a", "b", "c"]): Promise<StandbyCluster> {
  const testbed = await StandbyCluster.of(voters);
  await testbed.startStandby("s", "a");
  return testbed;
}

describe("a write proxied by a standby", () => {
  it.each([
    ["a dropped connection", connectionDropped],
    ["an error", { ...connectionDropped, reason: "NO_QUORUM", outcome: "unknown" }],
  ])("is not repeated after %s that leaves its outcome unknown", async (_, ending) => {
    const testbed = await startWithStandby();
    testbed.replaceEnding = () => (testbed.proxiedTo.length === 1 ? ending : undefined);
    await expect(testbed.call("s", KV.Put, put)).rejects.toMatchObject({ outcome: "unknown" });
    expect(await testbed.call("a", KV.Get, put)).toMatchObject({ version: "1" });
  });

  it("is retried on another voter if one rejects it, as is a read whose response is lost", async () => {
    const testbed = await startWithStandby();
    await testbed.call("s", KV.Put, put);
    const [first = ""] = testbed.proxiedTo.splice(0);
    await testbed.node(first).replica().drain(0);
    expect(await testbed.call("s", KV.Put, put)).toMatchObject({ version: "2", header: { member: "s" } });
    expect(testbed.proxiedTo.splice(0)).toEqual([first, expect.not.stringMatching(first)]);
    testbed.replaceEnding = () => (testbed.proxiedTo.length === 1 ? connectionDropped : undefined);
    expect(await testbed.call("s", KV.Get, put)).toMatchObject({ version: "2" });
  });

  it("fails as not applied while no voter is reachable, and the standby reports that it is not serving", async () => {
    const testbed = await startWithStandby(["a"]);
    testbed.downLinks.add("s a");
    await expect(testbed.call("s", KV.Put, put)).rejects.toMatchObject({ reason: "NO_QUORUM", outcome: "not-applied" });
    expect(testbed.node("s").role.isServing).toBe(false);
    testbed.downLinks.clear();
    expect(await testbed.call("s", KV.Put, put)).toMatchObject({ version: "1" });
  });

  it("follows the voters when all are replaced, and is served locally after a promotion", async () => {
    const testbed = await startWithStandby(["a"]);
    for (const [old, next] of [
      ["a", "b"],
      ["b", "c"],
    ] as const) {
      await testbed.cluster.start(next);
      await testbed.cluster.reconfigure(old, [next]);
      await testbed.call("s", KV.Put, put);
      await testbed.cluster.stop(old);
    }
    expect(testbed.proxiedTo.splice(0).at(-1)).toBe("c");
    await testbed.cluster.reconfigure("c", ["c", "s"]);
    await testbed.cluster.waitUntil(() => testbed.node("s").role.current === "voter");
    expect(await testbed.call("s", KV.Put, put)).toMatchObject({ version: "3" });
    expect(testbed.proxiedTo).toEqual([]);
  });

  it("is never proxied a second time", async () => {
    const testbed = await startWithStandby(["a"]);
    const metadata = proxyMetadata({ pass: undefined }, system);
    await expect(testbed.call("s", Standby.Call, proxiedPut, undefined, metadata)).rejects.toThrow("s is not a voter");
    expect(testbed.proxiedTo).toEqual([]);
  });
});

describe("a session proxied by a standby", () => {
  it("retries a read whose response is lost but not a write, and moves away from a draining voter", async () => {
    const testbed = await startWithStandby();
    const { relay, clock } = testbed.node("s");
    const runOperation = (kind: "put" | "get") =>
      relay.operate(system, { kind, ...put }, { deadline: clock.now() + 5_000, isClosed: () => false });
    testbed.dropsSessionResponse = true;
    await expect(runOperation("put")).rejects.toMatchObject({ outcome: "unknown" });
    testbed.dropsSessionResponse = true;
    expect(await runOperation("get")).toMatchObject({ version: 1 });
    const writes = Array.from({ length: 50 }, () => runOperation("put"));
    await Promise.all(writes);
    for (const name of ["a", "b"]) await testbed.node(name).replica().drain(0);
    expect(await runOperation("put")).toMatchObject({ version: 52 });
  });

  it("rejects an operation that exceeds a voter's message limit, and sends the others", async () => {
    const testbed = await startWithStandby(["a"]);
    const { relay, clock } = testbed.node("s");
    const call = { deadline: clock.now() + 5_000, isClosed: () => false };
    const write = (bytes: number) => relay.operate(system, { kind: "put", key: "k", value: Buffer.alloc(bytes) }, call);
    const message = expect.stringContaining("a relayed request must be at most");
    const rejected = { reason: { reason: "VALUE_TOO_LARGE", outcome: "not-applied", message } };
    expect(await Promise.allSettled([5_000_000, 1, 5_000_000, 1].map(write))).toMatchObject([
      rejected,
      { value: { version: 1 } },
      rejected,
      { value: { version: 2 } },
    ]);
  });
});

describe("a call proxied by a standby", () => {
  it.each([false, true])(
    "has the rights of its client, not of the standby (node certificate: %s)",
    async (hasCertificates) => {
      const testbed = await StandbyCluster.of(["a"]);
      testbed.hasCertificates = hasCertificates;
      await testbed.startStandby("s", "a");
      // The standby does not know yet that authentication is enabled.
      const guest = await testbed.enableAuthentication("a");
      await expect(testbed.call("s", KV.Put, put)).rejects.toMatchObject({ reason: "UNAUTHENTICATED" });
      await expect(testbed.call("s", KV.Put, put, guest)).rejects.toMatchObject({ reason: "PERMISSION_DENIED" });
      expect(await testbed.call("s", KV.Put, put, testbed.token)).toMatchObject({ version: "1" });
    },
  );

  it("may assert a client certificate's identity only if it comes from an authenticated node", async () => {
    const testbed = await startWithStandby(["a"]);
    const guest = await testbed.enableAuthentication("a");
    const root = identityMetadata({ certified: "root", from: "here" });
    for (const token of [undefined, guest]) {
      await expect(testbed.call("a", Standby.Call, proxiedPut, token, root)).rejects.toMatchObject({
        outcome: "not-applied",
      });
    }
    const { pass } = testbed.node("s").access;
    await expect(testbed.call("a", Standby.Call, proxiedPut, pass, identityMetadata({ from: 1 }))).rejects.toThrow(
      "malformed",
    );
    await testbed.call("a", Standby.Call, proxiedPut, pass, root);
    expect(await testbed.call("a", KV.Get, put, testbed.token)).toMatchObject({ version: "1" });
  });

  it("loses its identity when its proxy is no longer an authenticated node, even on an open stream", async () => {
    const testbed = await StandbyCluster.of(["a"]);
    const responses: ReturnType<typeof Watch.Watch.responseDeserialize>[] = [];
    const events = {
      message: (bytes: Buffer) => void responses.push(Watch.Watch.responseDeserialize(bytes)),
      ended() {},
    };
    const call = testbed
      .connectionTo("a")
      .connection.call(Watch.Watch.path, undefined, events, identityMetadata({ isNode: true, from: "" }));
    call.write(Watch.Watch.requestSerialize({ create: { key: "k" } }));
    await testbed.enableAuthentication("a");
    await testbed.call("a", KV.Put, put, testbed.token);
    await testbed.cluster.sleep(1_000);
    const updates = responses.flatMap(({ watches }) => watches);
    expect(updates.flatMap((watch) => watch.events).filter(({ kind }) => kind === "PUT")).toEqual([]);
    expect(updates.at(-1)?.error).toMatchObject({ reason: "NOT_READY" });
  });

  it("has bounded metadata, whatever token its client sends", async () => {
    const testbed = await startWithStandby(["a"]);
    const token = "x".repeat(55_000);
    const { access } = testbed.node("s");
    const caller = access.callerWith({ ...noCredentials, authorization: `Bearer ${token}` });
    expect(JSON.stringify(proxyMetadata(access, caller)).length).toBeLessThan(16_384);
    await testbed.call("s", KV.Put, put, token);
    await testbed.enableAuthentication("a");
    await expect(testbed.call("s", KV.Put, put, token)).rejects.toMatchObject({ reason: "UNAUTHENTICATED" });
  });

  it("passes its deadline and its cancellation on to the voter", async () => {
    const testbed = await startWithStandby(["a"]);
    const [held = "", lease = ""] = await Promise.all(
      [1, 2].map(async () => (await testbed.call("s", Lease.Grant, { ttlMs: 600_000 })).id),
    );
    await testbed.call("s", Lock.Acquire, { name: "l", lease: held });
    const waitForLock = (timeoutMs: number) =>
      callUnary(testbed.connectionTo("s"), Lock.Acquire, { name: "l", lease, waitMs: 30_000 }, timeoutMs, {});
    expect(await waitForLock(2_000).response).toMatchObject({ acquired: false });
    const waiting = waitForLock(60_000);
    await testbed.cluster.sleep(1_000);
    const pending = testbed.node("s").relay.pending;
    waiting.cancel();
    await expect(waiting.response).rejects.toMatchObject({ outcome: "unknown" });
    const cancelledAt = testbed.cluster.now();
    const idleAt = await testbed.cluster.waitUntil(
      () => testbed.node("a").inFlight.count + testbed.node("s").relay.pending === 0,
    );
    expect([pending, idleAt - cancelledAt < 1_000]).toEqual([1, true]);
  });

  it("reads the voter's stream only as fast as the client reads", async () => {
    const testbed = await startWithStandby(["a"]);
    let [received, isEnded] = [0, false];
    const events = {
      message(bytes: Buffer) {
        received += Watch.Watch.responseDeserialize(bytes).watches.flatMap((watch) => watch.events).length;
      },
      ended: () => void (isEnded = true),
    };
    const call = testbed.connectionTo("s").connection.call(Watch.Watch.path, undefined, events);
    call.write(Watch.Watch.requestSerialize({ create: { key: "k" } }));
    await testbed.cluster.waitUntil(() => received > 0);
    call.pause();
    for (let index = 0; index < 40; index++) {
      await testbed.call("a", KV.Put, { key: "k", value: Buffer.alloc(1_000_000, index) });
      await testbed.cluster.sleep(100);
    }
    // The voter skips the intermediate values of a watch that is not read.
    expect(testbed.node("a").watchers.events).toBeLessThan(15);
    call.cancel();
    await testbed.cluster.waitUntil(
      () => isEnded && testbed.node("a").watchers.streams + testbed.node("s").relay.pending === 0,
    );
  });
});
