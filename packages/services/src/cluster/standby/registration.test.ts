import type { NodeId } from "@quorate/membership";
import { findMember } from "@quorate/membership/internal";
import { services } from "@quorate/protos/codecs";
import { describe, expect, it } from "vitest";
import { StandbyCluster } from "../../testing/standby-cluster.test-support.ts";

const { KV, Standby, Watch } = services;
const put = { key: "k", value: Buffer.from("v") };

describe("a token that a client registers for the store of a voter", () => {
  const token = "the-token-of-a-client";
  const register = (testbed: StandbyCluster, name: string) => {
    const node = { name, peerUrl: `http://${name}:1`, storeId: testbed.node(name).replica().status().store };
    return testbed.call("a", Standby.Register, { node, token });
  };

  it("is rejected", async () => {
    const testbed = await StandbyCluster.of(["a", "b"]);
    await expect(register(testbed, "b")).rejects.toMatchObject({ reason: "MEMBER_EXISTS" });
  });

  it("is revoked by the voter if it was registered before the voter joined", async () => {
    const testbed = await StandbyCluster.of(["a"]);
    await testbed.cluster.start("b");
    await register(testbed, "b");
    await testbed.cluster.reconfigure("a", ["a", "b"]);
    await testbed.cluster.sleep(3_000);
    await testbed.enableAuthentication("a");
    expect(testbed.listedStandbys("a")).toEqual([]);
    await expect(testbed.call("a", KV.Put, put, token)).rejects.toMatchObject({ reason: "UNAUTHENTICATED" });
  });
});

it("a proxying member that has not learned of its removal does not overwrite the entry that lets it return as a standby", async () => {
  const testbed = await StandbyCluster.of(["a", "b"]);
  await testbed.cluster.start("w");
  testbed.node("w").access.pass = "the-own-token-of-w";
  const target = ["a", "b", "w"].map((name) => ({
    node: name as NodeId,
    address: name,
    role: name === "w" ? ("witness" as const) : undefined,
  }));
  await testbed.cluster.reconfigure("a", ["a", "b", "w"], { target });
  // A registration requires a URL, which the addresses in this cluster are not.
  const { relay, replica } = testbed.node("w");
  const ask = relay.registration.ask.bind(relay.registration);
  relay.registration.ask = (url, method, request) => {
    const { node } = request as { node: object };
    return ask(url, method, { ...request, node: { ...node, peerUrl: "http://w:1" } });
  };
  const { directory } = testbed.node("a");
  await testbed.cluster.waitUntil(() => directory.entries.length > 0);
  const { configuration, store } = replica().status();
  await directory.invite(findMember(configuration!, store)!, Number.POSITIVE_INFINITY);
  testbed.cluster.network.filter((_, from, to) => (from === "w" || to === "w" ? "drop" : "deliver"));
  await testbed.cluster.reconfigure("a", ["a", "b"], { allowDegraded: true });
  await testbed.cluster.sleep(7_000);
  expect(testbed.node("w").role.current).toBe("witness");
  expect(directory.entries).toMatchObject([{ name: "w", kind: "absent" }]);
});

describe("a client of a standby that was removed", () => {
  async function setUp() {
    const testbed = await StandbyCluster.of(["a"]);
    await testbed.startStandby("s", "a");
    await testbed.enableAuthentication("a");
    await testbed.cluster.sleep(2_000);
    return { bed: testbed, remove: () => testbed.node("a").directory.remove("s", Number.POSITIVE_INFINITY) };
  }

  it("gets NOT_READY rather than an authentication error", async () => {
    const { bed: testbed, remove } = await setUp();
    const { relay, clock, access } = testbed.node("s");
    const caller = access.callerWith({
      authorization: `Bearer ${testbed.token}`,
      certified: () => undefined,
      from: () => "",
    });
    const putViaProxy = () =>
      relay.operate(caller, { kind: "put", ...put }, { deadline: clock.now() + 500, isClosed: () => false });
    await putViaProxy();
    await remove();
    await expect(putViaProxy()).rejects.toMatchObject({ reason: "NOT_READY", outcome: "not-applied" });
  });

  it("has its watch ended with NOT_READY and no position, so that it can resume without missing a change", async () => {
    const { bed: testbed, remove } = await setUp();
    const watches: ReturnType<typeof Watch.Watch.responseDeserialize>["watches"][number][] = [];
    const events = {
      message: (bytes: Buffer) => void watches.push(...Watch.Watch.responseDeserialize(bytes).watches),
      ended() {},
    };
    const call = testbed
      .connectionTo("s")
      .connection.call(Watch.Watch.path, undefined, events, { authorization: `Bearer ${testbed.token}` });
    call.write(Watch.Watch.requestSerialize({ create: { key: "k" } }));
    await testbed.cluster.waitUntil(() => watches.some((watch) => watch.events.some(({ kind }) => kind === "SYNCED")));
    watches.length = 0;
    await remove();
    // A position must not be reported either, because it may lie beyond a change that was withheld.
    call.write(Watch.Watch.requestSerialize({ progress: 0 }));
    await testbed.cluster.waitUntil(() => watches.some(({ error }) => error !== null));
    expect(watches).toMatchObject([{ events: [], error: { reason: "NOT_READY" } }]);
  });
});
