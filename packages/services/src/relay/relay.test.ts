import { services } from "@quorate/protos/codecs";
import { describe, expect, it } from "vitest";
import { noCredentials, system } from "../auth/caller.ts";
import { StandbyCluster, connectionDropped } from "../testing/standby-cluster.test-support.ts";
import { relayMetadata, relayedForKey } from "./identity.ts";
import { callUnary } from "./unary.ts";

const { KV, Lease, Lock, Watch, Standby } = services;
const put = { key: "k", value: Buffer.from("v") };
const claim = (presented: object) => ({
  [relayedForKey]: Buffer.from(JSON.stringify(presented)).toString("base64url"),
});
const relayedPut = { form: KV.Put.path, request: KV.Put.requestSerialize(put) };

async function withStandby(voters: readonly [string, ...string[]] = ["a", "b", "c"]): Promise<StandbyCluster> {
  const bed = await StandbyCluster.of(voters);
  await bed.standby("s", "a");
  return bed;
}

describe("a write proxied by a standby", () => {
  it.each([
    ["a dropped connection", connectionDropped],
    ["an error", { ...connectionDropped, reason: "NO_QUORUM", outcome: "unknown" }],
  ])("is not repeated after %s that leaves its outcome unknown", async (_, ending) => {
    const bed = await withStandby();
    bed.replaceEnding = () => (bed.relayedTo.length === 1 ? ending : undefined);
    await expect(bed.call("s", KV.Put, put)).rejects.toMatchObject({ outcome: "unknown" });
    expect(await bed.call("a", KV.Get, put)).toMatchObject({ version: "1" });
  });

  it("is retried on another voter if one rejects it, as is a read whose response is lost", async () => {
    const bed = await withStandby();
    await bed.call("s", KV.Put, put);
    const [first = ""] = bed.relayedTo.splice(0);
    await bed.node(first).replica().drain(0);
    expect(await bed.call("s", KV.Put, put)).toMatchObject({ version: "2", header: { member: "s" } });
    expect(bed.relayedTo.splice(0)).toEqual([first, expect.not.stringMatching(first)]);
    bed.replaceEnding = () => (bed.relayedTo.length === 1 ? connectionDropped : undefined);
    expect(await bed.call("s", KV.Get, put)).toMatchObject({ version: "2" });
  });

  it("fails as not applied while no voter is reachable, and the standby reports that it is not serving", async () => {
    const bed = await withStandby(["a"]);
    bed.cut.add("s a");
    await expect(bed.call("s", KV.Put, put)).rejects.toMatchObject({ reason: "NO_QUORUM", outcome: "not-applied" });
    expect(bed.node("s").role.isServing).toBe(false);
    bed.cut.clear();
    expect(await bed.call("s", KV.Put, put)).toMatchObject({ version: "1" });
  });

  it("follows the voters when all are replaced, and is served locally after a promotion", async () => {
    const bed = await withStandby(["a"]);
    for (const [old, next] of [
      ["a", "b"],
      ["b", "c"],
    ] as const) {
      await bed.cluster.start(next);
      await bed.cluster.reconfigure(old, [next]);
      await bed.call("s", KV.Put, put);
      await bed.cluster.stop(old);
    }
    expect(bed.relayedTo.splice(0).at(-1)).toBe("c");
    await bed.cluster.reconfigure("c", ["c", "s"]);
    await bed.cluster.until(() => bed.node("s").role.current === "voter");
    expect(await bed.call("s", KV.Put, put)).toMatchObject({ version: "3" });
    expect(bed.relayedTo).toEqual([]);
  });

  it("is never proxied a second time", async () => {
    const bed = await withStandby(["a"]);
    const metadata = relayMetadata({ pass: undefined }, system);
    await expect(bed.call("s", Standby.Call, relayedPut, undefined, metadata)).rejects.toThrow("s is not a voter");
    expect(bed.relayedTo).toEqual([]);
  });
});

describe("a session proxied by a standby", () => {
  it("retries a read whose response is lost but not a write, and moves away from a draining voter", async () => {
    const bed = await withStandby();
    const { relay, clock } = bed.node("s");
    const operate = (kind: "put" | "get") =>
      relay.operate(system, { kind, ...put }, { deadline: clock.now() + 5_000, isClosed: () => false });
    bed.dropsSessionResponse = true;
    await expect(operate("put")).rejects.toMatchObject({ outcome: "unknown" });
    bed.dropsSessionResponse = true;
    expect(await operate("get")).toMatchObject({ version: 1 });
    const writes = Array.from({ length: 50 }, () => operate("put"));
    await Promise.all(writes);
    for (const name of ["a", "b"]) await bed.node(name).replica().drain(0);
    expect(await operate("put")).toMatchObject({ version: 52 });
  });

  it("rejects an operation that exceeds a voter's message limit, and sends the others", async () => {
    const bed = await withStandby(["a"]);
    const { relay, clock } = bed.node("s");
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
      const bed = await StandbyCluster.of(["a"]);
      bed.hasCertificates = hasCertificates;
      await bed.standby("s", "a");
      // The standby has not learned of it yet.
      const guest = await bed.enableAuthentication("a");
      await expect(bed.call("s", KV.Put, put)).rejects.toMatchObject({ reason: "UNAUTHENTICATED" });
      await expect(bed.call("s", KV.Put, put, guest)).rejects.toMatchObject({ reason: "PERMISSION_DENIED" });
      expect(await bed.call("s", KV.Put, put, bed.token)).toMatchObject({ version: "1" });
    },
  );

  it("is trusted to state a client certificate only if it comes from a node", async () => {
    const bed = await withStandby(["a"]);
    const guest = await bed.enableAuthentication("a");
    const root = claim({ certified: "root", from: "here" });
    for (const token of [undefined, guest]) {
      await expect(bed.call("a", Standby.Call, relayedPut, token, root)).rejects.toMatchObject({
        outcome: "not-applied",
      });
    }
    const { pass } = bed.node("s").access;
    await expect(bed.call("a", Standby.Call, relayedPut, pass, claim({ from: 1 }))).rejects.toThrow("malformed");
    await bed.call("a", Standby.Call, relayedPut, pass, root);
    expect(await bed.call("a", KV.Get, put, bed.token)).toMatchObject({ version: "1" });
  });

  it("loses its identity when its proxy is no longer an authenticated node, even on an open stream", async () => {
    const bed = await StandbyCluster.of(["a"]);
    const responses: ReturnType<typeof Watch.Watch.responseDeserialize>[] = [];
    const events = {
      message: (bytes: Buffer) => void responses.push(Watch.Watch.responseDeserialize(bytes)),
      ended() {},
    };
    const call = bed
      .callee("a")
      .connection.call(Watch.Watch.path, undefined, events, claim({ isNode: true, from: "" }));
    call.write(Watch.Watch.requestSerialize({ create: { key: "k" } }));
    await bed.enableAuthentication("a");
    await bed.call("a", KV.Put, put, bed.token);
    await bed.cluster.sleep(1_000);
    const told = responses.flatMap(({ watches }) => watches);
    expect(told.flatMap((watch) => watch.events).filter(({ kind }) => kind === "PUT")).toEqual([]);
    expect(told.at(-1)?.error).toMatchObject({ reason: "NOT_READY" });
  });

  it("has bounded metadata, whatever token its client sends", async () => {
    const bed = await withStandby(["a"]);
    const token = "x".repeat(55_000);
    const { access } = bed.node("s");
    const caller = access.callerWith({ ...noCredentials, authorization: `Bearer ${token}` });
    expect(JSON.stringify(relayMetadata(access, caller)).length).toBeLessThan(16_384);
    await bed.call("s", KV.Put, put, token);
    await bed.enableAuthentication("a");
    await expect(bed.call("s", KV.Put, put, token)).rejects.toMatchObject({ reason: "UNAUTHENTICATED" });
  });

  it("passes its deadline and its cancellation on to the voter", async () => {
    const bed = await withStandby(["a"]);
    const [held = "", lease = ""] = await Promise.all(
      [1, 2].map(async () => (await bed.call("s", Lease.Grant, { ttlMs: 600_000 })).id),
    );
    await bed.call("s", Lock.Acquire, { name: "l", lease: held });
    const wait = (timeoutMs: number) =>
      callUnary(bed.callee("s"), Lock.Acquire, { name: "l", lease, waitMs: 30_000 }, timeoutMs, {});
    expect(await wait(2_000).response).toMatchObject({ acquired: false });
    const waiting = wait(60_000);
    await bed.cluster.sleep(1_000);
    const pending = bed.node("s").relay.pending;
    waiting.cancel();
    await expect(waiting.response).rejects.toMatchObject({ outcome: "unknown" });
    const cancelledAt = bed.cluster.now();
    const idleAt = await bed.cluster.until(() => bed.node("a").inFlight.count + bed.node("s").relay.pending === 0);
    expect([pending, idleAt - cancelledAt < 1_000]).toEqual([1, true]);
  });

  it("reads the voter's stream only as fast as the client reads", async () => {
    const bed = await withStandby(["a"]);
    let [received, isEnded] = [0, false];
    const events = {
      message(bytes: Buffer) {
        received += Watch.Watch.responseDeserialize(bytes).watches.flatMap((watch) => watch.events).length;
      },
      ended: () => void (isEnded = true),
    };
    const call = bed.callee("s").connection.call(Watch.Watch.path, undefined, events);
    call.write(Watch.Watch.requestSerialize({ create: { key: "k" } }));
    await bed.cluster.until(() => received > 0);
    call.pause();
    for (let index = 0; index < 40; index++) {
      await bed.call("a", KV.Put, { key: "k", value: Buffer.alloc(1_000_000, index) });
      await bed.cluster.sleep(100);
    }
    // The voter skips the intermediate values of a watch that is not read.
    expect(bed.node("a").watchers.events).toBeLessThan(15);
    call.cancel();
    await bed.cluster.until(() => isEnded && bed.node("a").watchers.streams + bed.node("s").relay.pending === 0);
  });
});
